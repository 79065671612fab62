package io.omnipaxos.spring.scheduling;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tells a scheduler thread for how long to wait for its claim: only while the log commits at its usual pace. Shared by the jobs of
 * a node, so that a stalled log costs the scheduler one short wait, and not one for each job. Thread-safe.
 */
final class AppendPace {

    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** When the pending appends began, the oldest first. */
    private final List<Long> pending = new ArrayList<>();

    private long limit = MIN_WAIT_NANOS;

    /** Returns the argument for {@link #ended}. */
    synchronized long began() {
        long now = System.nanoTime();
        pending.add(now);
        return now;
    }

    synchronized void ended(long began, boolean committed) {
        pending.remove(Long.valueOf(began));
        long took = System.nanoTime() - began;
        limit = committed ? Math.max(MIN_WAIT_NANOS, Math.min(MAX_WAIT_NANOS, 3 * took)) : 0;
    }

    synchronized long patienceNanos() {
        return pending.isEmpty() ? limit : Math.max(0, limit - (System.nanoTime() - pending.get(0)));
    }
}
