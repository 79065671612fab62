package io.omnipaxos.internal.spring.call;

import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.service.job.RunRecord.Outcome;

/** A run of a scheduled job, whose own transaction commits once for its time. */
public interface JobRun {

    String jobName();

    /** Returns the scheduled time in epoch milliseconds. */
    long scheduledAt();

    /** Whether the run is claimed in the log. Only then is its time stored. */
    boolean isRecorded();

    /** Whether the job's record still mentions a time, which may therefore be repeated. */
    boolean isOnRecord(long time);

    /** Returns when the run was claimed, in epoch milliseconds. */
    default long startedAt() {
        return scheduledAt();
    }

    /** Whether the log is known to have the claim of an earlier run. It has not if it was restored to a point before that run. */
    default boolean followsRun(long token, long startedAt) {
        return false;
    }

    /** Whether the run is started again after this outcome. Its own transaction then keeps none of its incomplete work. */
    boolean isRepeatedAfter(Outcome outcome);

    /** Whether a successor waits for this run until it {@linkplain #isStopped is stopped}, even if its node is silent. */
    default boolean isAwaited() {
        return false;
    }

    /** Whether the run has timed out or was cancelled. Its strictly fenced transactions then neither begin nor commit, and are aborted. */
    default boolean isStopped() {
        return false;
    }

    /**
     * Decides whether the method is called in its own transaction. A stored time usually prevents that, but not if a scheduler
     * calls the method several times in one run, as for several tenants, and an earlier call has stored it.
     */
    default boolean entersMethod(boolean timeIsStored) {
        return !timeIsStored;
    }

    /** Decides whether the method is called for a time that may have committed before a restore. */
    default boolean entersForgottenTime() {
        return true;
    }

    /** Whether another call of the same run may store the time at the same moment. */
    default boolean sharesTime() {
        return false;
    }

    RunProgress progress();
}
