package io.omnipaxos.internal.support.concurrent;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a web server that also serves the peers. If all of them waited for the cluster, no peer would be served, and the
 * cluster could not recover. So while the node is cut off, requests must not wait on the last quarter of the threads. Thread-safe.
 */
public final class RequestThreads {

    /** Long enough to refuse a backlog, and shorter than a default session. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A shortage that no request has seen for this long is over. */
    private static final long RELIEF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

    private final Semaphore permits;
    private final int nearlyAll;
    private final BooleanSupplier isCutOff;
    private final LongSupplier nanoTime;
    private final AtomicInteger busy = new AtomicInteger();
    private long shortageBeganNanos;
    private long shortageSeenNanos;

    /** @param isCutOff whether the node lacks both a leader and a peer; called only while threads are scarce */
    public RequestThreads(int maxThreads, BooleanSupplier isCutOff, LongSupplier nanoTime) {
        int reserve = Math.min(maxThreads, Math.max(2, maxThreads / 4));
        this.permits = new Semaphore(maxThreads - reserve);
        this.nearlyAll = maxThreads - reserve / 2;
        this.isCutOff = isCutOff;
        this.nanoTime = nanoTime;
        this.shortageSeenNanos = nanoTime.getAsLong() - RELIEF_NANOS;
    }

    /** Returns the request of the calling thread, or null if the peers do not depend on that thread. */
    public static @Nullable Request current() {
        return CURRENT.get();
    }

    /** Begins a request on the calling thread, which must have none. */
    public Request enter() {
        Request request = new Request();
        busy.incrementAndGet();
        CURRENT.set(request);
        return request;
    }

    private synchronized boolean noteShortage() {
        long now = nanoTime.getAsLong();
        if (now - shortageSeenNanos >= RELIEF_NANOS) {
            shortageBeganNanos = now;
        }
        shortageSeenNanos = now;
        return now - shortageBeganNanos >= PATIENCE_NANOS;
    }

    /** One request, while it occupies its thread. Used by that thread. */
    public final class Request implements AutoCloseable {

        private boolean hasPermit = permits.tryAcquire();
        int abortedWaits;

        private Request() {}

        /** Returns how long the request may wait between two checks. */
        public long pollNanos() {
            return TimeUnit.MILLISECONDS.toNanos(hasPermit ? 250 : 50);
        }

        /** Returns whether the request has one of the threads that must remain available to the peers. */
        public boolean isOnReservedThread() {
            hasPermit = hasPermit || permits.tryAcquire();
            return !hasPermit;
        }

        boolean isExcess() {
            boolean reserved = isOnReservedThread();
            return isServerExhausted() || (reserved && isCutOff.getAsBoolean());
        }

        /**
         * Returns whether refusing the excess has not freed the reserve, so that every wait must end. The other threads may be
         * blocked by what a waiting request holds, such as a database connection. Any thread.
         */
        public boolean isServerExhausted() {
            return busy.get() >= nearlyAll && isCutOff.getAsBoolean() && noteShortage();
        }

        @Override
        public void close() {
            CURRENT.remove();
            busy.decrementAndGet();
            if (hasPermit) {
                permits.release();
            }
        }
    }
}
