package io.omnipaxos.internal.spring.call;

import io.omnipaxos.internal.spring.transaction.CommitChecks;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Lets running work wait until its suspended leadership or lock has resumed or ended. Loads without Spring JDBC. */
public final class Suspensions {

    /** Covers an outage of 30 s and the reconnection. A running holder that is cut off blocks its successor for no longer. */
    private static final Duration LIMIT = Duration.ofSeconds(45);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(POLL_NANOS, TimeUnit.NANOSECONDS);

    private Suspensions() {}

    /** Returns the state once it is decided, the limit has passed or the thread is interrupted or needed for the peers. */
    public static LeaseState await(Supplier<LeaseState> states) {
        Timer timer = new Timer(System.nanoTime());
        LeaseState state = states.get();
        while (mustWait(state, timer) && !Thread.currentThread().isInterrupted() && !ClusterWaits.mustAbort()) {
            LockSupport.parkNanos(POLL_NANOS);
            state = states.get();
        }
        return state;
    }

    /**
     * Returns whether the calling thread's work can rely on a lock. It waits for a suspended lock, unless the fence decides that at the
     * commit of the thread's transaction.
     */
    public static boolean confirm(FencedLock lock) {
        if (lock.leaseState() == LeaseState.SUSPENDED
                && CommitChecks.PRESENT
                        .map(checks -> checks.verifiesAtCommit(lock))
                        .orElse(false)) {
            return true;
        }
        return await(lock::leaseState) == LeaseState.HELD;
    }

    /** Completes with whether a lock is held, after the same wait as {@link #await}. */
    public static CompletableFuture<Boolean> decision(FencedLock lock) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        poll(lock, new Timer(System.nanoTime()), held);
        return held;
    }

    private static void poll(FencedLock lock, Timer timer, CompletableFuture<Boolean> held) {
        LeaseState state = lock.leaseState();
        if (mustWait(state, timer)) {
            NEXT_POLL.execute(() -> poll(lock, timer, held));
        } else {
            held.complete(state == LeaseState.HELD);
        }
    }

    private static boolean mustWait(LeaseState state, Timer timer) {
        return state == LeaseState.SUSPENDED && !timer.hasExpired(System.nanoTime());
    }

    /** Times one suspension. A paused process cannot renew its lease, so a pause counts only briefly. Thread-safe. */
    public static final class Timer {

        /** Not zero, so that a process which keeps pausing still reaches the limit. */
        private static final long MAX_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

        public final long startNanos;
        private long lastNanos;
        private long countedNanos;

        public Timer(long nowNanos) {
            startNanos = nowNanos;
            lastNanos = nowNanos;
        }

        /** Must be called at least twice a second, because a longer interval is taken for a pause. */
        public synchronized boolean hasExpired(long nowNanos) {
            countedNanos += Math.min(nowNanos - lastNanos, MAX_STEP_NANOS);
            lastNanos = nowNanos;
            return countedNanos >= LIMIT.toNanos();
        }
    }
}
