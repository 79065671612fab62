package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.DirectSource;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the connections of a replica. The first comes from the data source. A replacement bypasses the pool where possible:
 * after a failure, the pool may be exhausted by requests that wait for this replica, or hold connections to a former primary.
 * Used by one thread at a time.
 */
final class Connector {

    private final DataSource dataSource;
    private final Executor threads;
    private final Duration timeout;
    private final Duration networkTimeout;
    private final AttemptLimit pooledAttempts;
    private final AttemptLimit directAttempts;

    /**
     * Completed by the first attempt that succeeds; later ones return their connections. An attempt outlasts the timeout, so it
     * keeps its place in a pool's queue.
     */
    private volatile CompletableFuture<BorrowedConnection> next = new CompletableFuture<>();

    /** The URL of the latest connection from the data source. */
    private volatile @Nullable String url;

    private volatile boolean canBypassPool;

    /** The connection in {@link #next}, once a caller has taken it. */
    private @Nullable BorrowedConnection taken;

    private boolean prefersPool;

    Connector(DataSource dataSource, Executor threads, Duration timeout, Duration networkTimeout) {
        this.dataSource = dataSource;
        this.threads = threads;
        this.timeout = timeout;
        this.networkTimeout = networkTimeout;
        this.pooledAttempts = new AttemptLimit(timeout);
        this.directAttempts = new AttemptLimit(timeout);
    }

    /** Waits for the first connection as long as the data source does, and for a replacement until the timeout. */
    BorrowedConnection connect() throws SQLException, ExecutionException, InterruptedException {
        if (taken != null) {
            // A proxy around the pool may prepare its connections, for example with a role that has the permissions.
            prefersPool = taken.isDirect() && !taken.hasWritten();
            taken = null;
            next = new CompletableFuture<>();
        }
        if (url == null) {
            CompletableFuture.anyOf(next, start(pooledAttempts, this::openPooled))
                    .get();
        } else if (!next.isDone()) {
            replace();
        }
        taken = next.get(); // Done, because a successful attempt completes it first.
        return taken;
    }

    private void replace() throws SQLException, ExecutionException, InterruptedException {
        boolean bypass = canBypassPool && !prefersPool;
        prefersPool = false;
        CompletableFuture<?> attempt =
                bypass ? start(directAttempts, this::openDirect) : start(pooledAttempts, this::openPooled);
        try {
            CompletableFuture.anyOf(next, attempt).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new SQLTimeoutException("No connection to the database within " + timeout.toMillis() + " ms"
                    + (canBypassPool
                            ? ""
                            : ". If the application's pool is exhausted, add a data source with @OmniPaxosDataSource"));
        } finally {
            if (bypass && !next.isDone()) {
                // The server may admit no further connection, or the pool may obtain its credentials elsewhere.
                var _ = start(pooledAttempts, this::openPooled);
            }
        }
    }

    /** Returns a future that completes when the attempt has ended, or never if too many are pending. */
    private CompletableFuture<?> start(AttemptLimit limit, Callable<BorrowedConnection> open) {
        CompletableFuture<?> attempt = new CompletableFuture<>();
        if (limit.tryStart(System.nanoTime())) {
            threads.execute(() -> {
                try {
                    BorrowedConnection opened = open.call();
                    if (!next.complete(opened)) {
                        opened.giveBack();
                    }
                    attempt.complete(null);
                } catch (Throwable failure) {
                    attempt.completeExceptionally(failure);
                } finally {
                    limit.ended();
                }
            });
        }
        return attempt;
    }

    private BorrowedConnection openPooled() throws SQLException {
        BorrowedConnection connection = BorrowedConnection.of(dataSource.getConnection(), false, networkTimeout);
        canBypassPool = DirectSource.of(dataSource) != null;
        url = connection.url();
        return connection;
    }

    private BorrowedConnection openDirect() throws SQLException {
        // Looked up each time, because credentials may be rotated and a proxy may switch to another pool.
        DirectSource source = DirectSource.of(dataSource);
        if (source == null) {
            throw new SQLException("The pool behind the data source has changed");
        }
        BorrowedConnection connection = BorrowedConnection.of(source.connect(), true, networkTimeout);
        if (!connection.url().equals(url)) {
            connection.giveBack();
            throw new SQLException("The pool behind the data source connects to another database");
        }
        return connection;
    }

    /** Returns a connection that arrived after its caller had stopped waiting. Later ones return by themselves. */
    void close() {
        if (taken == null && !next.cancel(false)) {
            threads.execute(next.join()::giveBack);
        }
    }
}
