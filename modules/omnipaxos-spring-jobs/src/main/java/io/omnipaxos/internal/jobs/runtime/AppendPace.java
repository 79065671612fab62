package io.omnipaxos.internal.jobs.runtime;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells a scheduler thread for how long to wait for its claim: only while the log commits at its usual pace. Shared by the jobs of
 * a node, so that a stalled log costs the scheduler one short wait, and not one for each job. Thread-safe.
 */
final class AppendPace {

    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The oldest first. */
    private final Set<Append> pending = new LinkedHashSet<>();

    private final LongSupplier nanos;
    private long limit = MIN_WAIT_NANOS;

    /** An append that has begun. */
    static final class Append {

        private final long began;

        private Append(long began) {
            this.began = began;
        }
    }

    AppendPace(LongSupplier nanos) {
        this.nanos = nanos;
    }

    synchronized Append began() {
        Append append = new Append(nanos.getAsLong());
        pending.add(append);
        return append;
    }

    synchronized void ended(Append append, boolean committed) {
        pending.remove(append);
        long took = nanos.getAsLong() - append.began;
        limit = committed ? Math.clamp(3 * took, MIN_WAIT_NANOS, MAX_WAIT_NANOS) : 0;
    }

    synchronized long patienceNanos() {
        return pending.isEmpty()
                ? limit
                : Math.max(0, limit - (nanos.getAsLong() - pending.iterator().next().began));
    }
}
