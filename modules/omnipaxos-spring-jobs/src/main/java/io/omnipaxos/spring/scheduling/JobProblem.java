package io.omnipaxos.spring.scheduling;

import java.time.Duration;
import java.time.Instant;

/**
 * Why a job does not run on time, or why its latest scheduled time had no successful run, as far as one node can tell.
 *
 * @param since the oldest time that has not run, the time from which a run is hung, the start of an awaited run, or the scheduled time
 *     of the run that did not succeed
 * @param duration how long ago that was
 * @param message the cause and its fix
 */
public record JobProblem(Reason reason, Instant since, Duration duration, String message) {

    /** The cause of a problem. Later releases may add constants. */
    public enum Reason {
        /** The cluster has no leader, or the job's name has no holder. */
        NO_LEADER,
        /** The leader lacks the job or its schedule. */
        NOT_DECLARED,
        /** Another node leads and has the job. Only that node knows the cause. */
        NOT_STARTED,
        /** The scheduler has no free thread. Only the leader reports this. */
        SCHEDULER_BUSY,
        /** The scheduler refuses tasks. Only the leader reports this. */
        SCHEDULER_REJECTS,
        /** The executor of {@code @Async} has not started a run. Only the leader reports this. */
        ASYNC_QUEUED,
        /** The leader cannot commit a claim or a result. Only the leader reports this. */
        WRITE_FAILED,
        /**
         * A run is hung: it has lasted beyond the next scheduled time, or ten times as long as the longest recent success (an hour
         * without one).
         */
        STILL_RUNNING,
        /** Too many abandoned runs are still at work on the leader. Only the leader reports this. */
        ABANDONED_RUNS,
        /** The latest time had no leader that could run it. */
        MISSED,
        /** The latest run threw an exception. */
        FAILED,
        /** The latest run was stopped at its timeout. */
        TIMED_OUT,
        /** The latest run lost its node or its leadership. */
        INTERRUPTED,
        /** Other advice or the scheduler did not call the method in the latest run. */
        SKIPPED,
        /** A key of a keyed job has an invalid text or schedule. */
        INVALID_KEY,
        /** This node cannot list the keys of a keyed job. */
        KEYS_NOT_LISTED,
        /** The job {@linkplain JobWait waits} for the run of a node that does not respond. */
        WAITING_FOR_NODE
    }
}
