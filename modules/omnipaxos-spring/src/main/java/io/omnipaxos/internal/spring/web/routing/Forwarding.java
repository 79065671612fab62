package io.omnipaxos.internal.spring.web.routing;

import io.omnipaxos.internal.http.client.StreamingExchange;
import io.omnipaxos.internal.support.concurrent.RequestThreads;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way to the leader, with a limit for each wait for the leader, as a blocked write has none of its own.
 * Used by one thread.
 */
final class Forwarding {

    private final ScheduledExecutorService watch;
    private final Duration limit;
    private @Nullable StreamingExchange connection;
    private @Nullable ScheduledFuture<?> end;
    private @Nullable ScheduledFuture<?> threadCheck;
    private volatile boolean late;
    private volatile boolean abandoned;

    Forwarding(ScheduledExecutorService watch, Duration limit) {
        this.watch = watch;
        this.limit = limit;
    }

    /** There is a connection, and the request goes out now. */
    synchronized void begin(StreamingExchange open) {
        connection = open;
        awaitLeader();
        RequestThreads.Request request = RequestThreads.current();
        if (request != null) {
            threadCheck = watch.scheduleWithFixedDelay(
                    () -> abortIfExhausted(request), request.pollNanos(), request.pollNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void abortIfExhausted(RequestThreads.Request request) {
        if (threadCheck != null && request.isServerExhausted()) {
            abandoned = true;
            abort();
        }
    }

    /** Must precede the next use of the connection. */
    synchronized void finish() {
        if (threadCheck != null) {
            threadCheck.cancel(false);
            threadCheck = null;
        }
    }

    /** Returns whether the exchange was aborted to free its thread for the peers. */
    boolean isAbandoned() {
        return abandoned;
    }

    /** From now on it is up to the leader, within the limit. */
    void awaitLeader() {
        stopWaiting();
        StreamingExchange waitedFor = connection;
        if (waitedFor != null) {
            end = watch.schedule(
                    () -> {
                        late = true;
                        waitedFor.abort();
                    },
                    limit.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    /** Nothing is expected of the leader. */
    void stopWaiting() {
        if (end != null) {
            end.cancel(false);
            end = null;
        }
    }

    /** The rest will never come. Without this the connection would be closed in order, which ends a chunked body as a whole one. */
    void abort() {
        if (connection != null) {
            connection.abort();
        }
    }

    /** Whether the leader let it wait for too long. */
    boolean isLate() {
        return late;
    }
}
