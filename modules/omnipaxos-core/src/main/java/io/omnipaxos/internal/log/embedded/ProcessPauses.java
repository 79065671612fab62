package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.internal.support.timing.Timings;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the pauses of this process by its late ticks, and derives a lease from the longest recent one. Followers watch too, so that a
 * failover does not move the problem to the next node. Used on the loop.
 */
final class ProcessPauses {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessPauses.class);

    private static final long AFTER_ONE = TimeUnit.MINUTES.toNanos(1);
    private static final long AFTER_SEVERAL = TimeUnit.MINUTES.toNanos(10);

    private final long pid;
    private final Timings timings;

    /** Until when each duration of the lease is needed. */
    private final TreeMap<Long, Long> neededUntilNanos = new TreeMap<>();

    private long tickNanos = Long.MAX_VALUE;
    private boolean excusedOne;
    private long warmAtNanos = Long.MAX_VALUE;
    private long repeatedUntilNanos = Long.MIN_VALUE;
    private long reportedLeaseNanos;

    ProcessPauses(long pid, Timings timings) {
        this.pid = pid;
        this.timings = timings;
    }

    /**
     * Ignores the first pause of the warm-up, because a healthy process can have one. The others count only until its end, because they
     * do not predict the pauses of a warm process.
     */
    void tick(long nowNanos, boolean started) {
        long previous = tickNanos;
        tickNanos = nowNanos;
        if (started && warmAtNanos == Long.MAX_VALUE) {
            warmAtNanos = nowNanos + timings.warmUp();
        }
        if (previous < warmAtNanos && nowNanos >= warmAtNanos) {
            neededUntilNanos.clear();
            repeatedUntilNanos = Long.MIN_VALUE;
            reportedLeaseNanos = 0;
        }
        long gap = nowNanos - Math.min(previous, nowNanos);
        if (gap <= timings.harmlessPause() || gap >= timings.grace()) {
            return;
        }
        if (nowNanos < warmAtNanos && !excusedOne) {
            excusedOne = true;
        } else {
            paused(nowNanos, gap);
        }
    }

    private void paused(long nowNanos, long gap) {
        long lease = timings.leaseAfter(gap);
        if (lease > reportedLeaseNanos) {
            reportedLeaseNanos = lease;
            LOG.warn(
                    "Node {} was paused for about {} ms, and its lease is {} ms. While pauses recur, it leads with a lease of {} ms, so"
                            + " a failover takes longer. Give the process more CPU or memory, select a collector with shorter pauses,"
                            + " or raise omnipaxos.election-tick-timeout",
                    pid,
                    TimeUnit.NANOSECONDS.toMillis(gap),
                    TimeUnit.NANOSECONDS.toMillis(timings.lease()),
                    TimeUnit.NANOSECONDS.toMillis(lease));
        }
        neededUntilNanos.put(lease, nowNanos + (nowNanos < repeatedUntilNanos ? AFTER_SEVERAL : AFTER_ONE));
        repeatedUntilNanos = nowNanos + AFTER_SEVERAL;
    }

    /** Returns the extended lease that the recent pauses need, or 0. */
    long leaseNanos(long nowNanos) {
        neededUntilNanos.values().removeIf(until -> until <= nowNanos);
        return neededUntilNanos.isEmpty() ? 0 : neededUntilNanos.lastKey();
    }
}
