package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job as one node sees it.
 *
 * @param schedules the keys of those that this node declares
 * @param recorded whether any of them has recorded runs
 * @param runs those of the record, and those that only this node knows; the oldest first
 * @param next when the next run is expected, or {@link Schedule#NEVER}
 * @param delay null if the job is on time
 */
public record Assessment(
        long now,
        JobRecord record,
        List<String> schedules,
        boolean recorded,
        List<RunRecord> runs,
        long next,
        @Nullable Delay delay,
        @Nullable Wait waitingFor) {

    /** Assesses a key from its record alone. Returns null unless it waits for a future time, and all its runs have reported their end. */
    public static @Nullable Assessment ofIdleKey(long now, JobRecord record, Schedule schedule) {
        ScheduleRecord known = record.schedule(schedule.key());
        if (known == null || record.runs().stream().anyMatch(AwaitedRuns::isUnreported)) {
            return null;
        }
        long next = schedule.expectedTime(record, known);
        return next > now
                ? new Assessment(now, record, List.of(schedule.key()), true, record.runs(), next, null, null)
                : null;
    }

    /** Returns from when the oldest of these runs that is in progress takes unusually long, or {@link Schedule#NEVER}. */
    public static long unusuallyLongFrom(List<RunRecord> runs) {
        return OverdueRule.unusuallyLongFrom(runs);
    }

    /** Why a due time has not run, or a run has not ended. */
    public enum Cause {
        NO_LEADER,
        NOT_DECLARED,
        NOT_STARTED,
        SCHEDULER_BUSY,
        ASYNC_QUEUED,
        WRITE_FAILED,
        STILL_RUNNING,
        ABANDONED_RUNS,
        WAITING_FOR_NODE;

        /** Whether the job is not overdue in the strict sense, because a run is in progress, or may be. */
        public boolean isRun() {
            return this == STILL_RUNNING || this == WAITING_FOR_NODE;
        }
    }

    /**
     * A due time that has not run, or a run that has not ended in time.
     *
     * @param timer one that is affected
     * @param cancelled whether that timer is cancelled
     * @param leader the pid of the job's leader, or 0
     */
    public record Delay(Cause cause, long since, int timer, boolean cancelled, long leader) {}

    /**
     * The run of a former leadership that keeps the next one from starting.
     *
     * @param alive whether its node reports that it is still at work
     * @param until when its timeout ends the wait, or {@link Schedule#NEVER}
     */
    public record Wait(Claim claim, boolean alive, long until) {}
}
