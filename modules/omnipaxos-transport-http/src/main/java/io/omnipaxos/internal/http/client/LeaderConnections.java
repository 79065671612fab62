package io.omnipaxos.internal.http.client;

import io.omnipaxos.internal.http.connection.ClientTls;
import io.omnipaxos.internal.http.connection.HostLookup;
import io.omnipaxos.internal.http.connection.Origin;
import io.omnipaxos.internal.http.connection.OutgoingConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.MonitoringResponseOutOfOrderStrategy;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/** A bounded number of connections to the leader, kept for the next requests. Safe for use by any thread. */
public final class LeaderConnections implements AutoCloseable {

    /** A request on a connection that the leader has just closed has an unknown outcome. */
    private static final Duration CHECK_AFTER = Duration.ofMillis(100);

    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(64 * 1024)
            .setMaxHeaderCount(1_000)
            .build();

    /** How often a leader that answers early is listened to: each look costs a millisecond. */
    private static final int LOOK_AFTER_BYTES = 256 * 1024;

    private final Duration connectTimeout;
    private final Supplier<ClientTls> tls;
    private final ScheduledExecutorService watch;
    private final Semaphore free;
    private final Set<OutgoingConnection> busy = ConcurrentHashMap.newKeySet();
    private final Deque<OutgoingConnection> idle = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean closesIdle = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * Makes none yet.
     *
     * @param connectTimeout how long to wait for one of those that there may be, and then for a connect
     * @param watch closes what is not used any more
     */
    public LeaderConnections(
            int maxConnections, Duration connectTimeout, Supplier<ClientTls> tls, ScheduledExecutorService watch) {
        this.connectTimeout = connectTimeout;
        this.tls = tls;
        this.watch = watch;
        this.free = new Semaphore(maxConnections, true);
    }

    /** There are as many as there may be, and all are in use. */
    public static final class AllBusyException extends IOException {

        private static final long serialVersionUID = 1L;
    }

    /**
     * Lends an open connection, which must be given back.
     *
     * @throws AllBusyException if none became free in time
     */
    public StreamingExchange take(Origin origin) throws IOException {
        awaitFree();
        OutgoingConnection connection = null;
        try {
            connection = kept(origin);
            if (connection == null) {
                connection = new OutgoingConnection(
                        origin, LIMITS, new MonitoringResponseOutOfOrderStrategy(LOOK_AFTER_BYTES));
            }
            busy.add(connection);
            if (closed) {
                throw new IOException("this node is being stopped");
            }
            if (!connection.isOpen()) {
                // No fallback to an earlier address: it may belong to another application by now.
                connection.connect(HostLookup.SYSTEM, connectTimeout, tls);
            }
            return new StreamingExchange(connection);
        } catch (IOException | RuntimeException | Error failed) {
            if (connection != null) {
                connection.close(CloseMode.IMMEDIATE);
                busy.remove(connection);
            }
            free.release();
            throw failed;
        }
    }

    private void awaitFree() throws IOException {
        try {
            if (!free.tryAcquire(connectTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new AllBusyException();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while all connections were in use");
        }
    }

    /** Closes those that it passes over, so that there are never more than there may be. */
    private @Nullable OutgoingConnection kept(Origin origin) {
        for (OutgoingConnection next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            if (next.origin().equals(origin) && next.isReusable(CHECK_AFTER)) {
                return next;
            }
            next.close(CloseMode.GRACEFUL);
        }
        return null;
    }

    /** Takes a connection back, and keeps it if it is still open. */
    public void giveBack(StreamingExchange exchange) {
        OutgoingConnection connection = exchange.connection();
        if (connection.isOpen()) {
            idle.addFirst(connection);
            closeIdleLater();
        }
        busy.remove(connection);
        if (closed) {
            closeAll();
        }
        free.release();
    }

    /** Another node may lead by then, and nobody ask for what is kept. */
    private void closeIdleLater() {
        if (closesIdle.compareAndSet(false, true)) {
            var _ = watch.schedule(this::closeIdle, OutgoingConnection.KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void closeIdle() {
        closesIdle.set(false);
        for (OutgoingConnection kept : List.copyOf(idle)) {
            if (kept.isExpired() && idle.remove(kept)) {
                kept.close(CloseMode.GRACEFUL);
            }
        }
        if (!idle.isEmpty()) {
            closeIdleLater();
        }
    }

    @Override
    public void close() {
        closed = true;
        closeAll();
    }

    private void closeAll() {
        busy.forEach(connection -> connection.close(CloseMode.IMMEDIATE));
        idle.forEach(connection -> connection.close(CloseMode.IMMEDIATE));
    }
}
