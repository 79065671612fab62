package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.spring.names.ReservedNames;
import io.omnipaxos.service.job.RunRecord;
import java.util.function.LongSupplier;

/**
 * The lock of another library, which alone keeps the runs of a job apart. Every node tries such a job on its own timer, without a token.
 *
 * @param atLeastMillis for how long the lock stays taken after a run has begun, however soon that ends
 * @param atMostMillis after how long the lock expires although the run continues, or {@link Schedule#NEVER}
 * @param maxDelayMillis the delay up to which a late run cannot repeat one that is not recorded, or {@link Schedule#NEVER}
 * @param takenAt when the lock was last taken before this node declared the job, or {@link Schedule#LONG_AGO}
 * @param nextTime the next cron time of any job that shares the lock, or {@link Schedule#NEVER}
 */
public record ExternalLock(
        long atLeastMillis, long atMostMillis, long maxDelayMillis, long takenAt, LongSupplier nextTime) {

    /** Of the named leaderships of these jobs. */
    public static final String NAME_PREFIX = ReservedNames.SHEDLOCK;

    /**
     * The key of a schedule without times, and so part of the stored format. With it, the job's leader lets all nodes write to the record.
     * It also takes the runs that are not the next one of a declared schedule.
     */
    public static final String ANY_TIMER = "any node's timer";

    /** Whether a run that continues keeps no other one from starting. */
    public boolean hasExpired(RunRecord run, long now) {
        return now - run.claim().startedAt() >= atMostMillis;
    }

    /** Until when a run is known to hold the lock. */
    long heldUntil(RunRecord run, long now) {
        long start = run.claim().startedAt();
        return start
                + Math.max(atLeastMillis, Math.min(atMostMillis, run.isRunning() ? now - start : run.durationMillis()));
    }
}
