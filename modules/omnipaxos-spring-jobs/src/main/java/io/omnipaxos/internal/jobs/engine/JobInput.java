package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.Turn;
import java.time.Instant;
import java.util.List;

/** What has happened to a job. A timer is one of its schedules on this node. Timers and threads have numbers, which begin with 1. */
public sealed interface JobInput {

    /** In place of the number of a thread. */
    long NO_THREAD = 0;

    /** The job's {@link Effect.WakeAt} has come, or its record or its leadership has changed. */
    record Tick() implements JobInput {}

    // From the application

    record Declared(int timer, TimerSpec spec) implements JobInput {}

    /** The application or a shutdown of its scheduler has cancelled the timer. Its delays are still reported. */
    record Cancelled(int timer) implements JobInput {}

    /** The application has cancelled the timer on purpose, so it has no delays. */
    record Removed(int timer) implements JobInput {}

    /** Whether the method has a cron expression that is {@code -} on this node. */
    record SwitchedOff(boolean off) implements JobInput {}

    /** An operator stops the runs that have no record, and that started by a time. */
    record CancelUnrecorded(Instant startedBy) implements JobInput {}

    // From threads

    /**
     * Spring's own timer has fired.
     *
     * @param thread waits for {@link Effect.Begin} or {@link Effect.Decline}, if the period is too short for a record
     */
    record TimerFired(int timer, long thread) implements JobInput {}

    /** A requested thread waits for {@link Effect.Begin} or {@link Effect.Decline}. */
    record ThreadReady(int timer, long thread) implements JobInput {}

    /** A requested thread will not come, or does not want to wait any longer. */
    record ThreadGone(int timer, long thread) implements JobInput {}

    /** So many runs are due that this one may be claimed before it has its thread. */
    record ClaimAhead(int timer) implements JobInput {}

    record RunChanged(RunRef run, RunStatus status) implements JobInput {}

    // From the timers of a job with an external lock

    /**
     * An attempt has got the lock, and is a run now.
     *
     * @param claim its attempt is the number of the call that has got the lock
     * @param awaitsAnswer whether it waits for an {@link Effect.Answer} before it enters the method
     */
    record LockTaken(RunRef run, Schedule schedule, RunRecord.Claim claim, boolean awaitsAnswer) implements JobInput {}

    /**
     * An attempt has ended.
     *
     * @param late whether it has followed an {@link Effect.TryLate}
     */
    record LockTried(int timer, long time, boolean late, Result result) implements JobInput {

        public enum Result {
            RAN,
            /** Another caller has the lock. */
            REFUSED,
            /** The job is paused, or the time has run already. */
            LEFT_OUT,
            /** The time has neither run nor been refused, as when the lock's store is unavailable. */
            UNDECIDED
        }

        boolean decided() {
            return result != Result.UNDECIDED;
        }
    }

    // Results of effects

    record Admitted(RunRef run, boolean granted) implements JobInput {}

    /** What became of the {@link Effect.Append}. */
    enum Written implements JobInput {
        ACCEPTED,
        REFUSED,
        /** It may be applied later, unless a command with a later turn precedes it. */
        UNKNOWN
    }

    record LogRead(Effect.ReadLog request, boolean available) implements JobInput {}

    /** The {@link Effect.RenewToken} has ended, with any result. */
    record Renewed() implements JobInput {}

    /** The {@link Effect.PadLog} has ended, with any result. */
    record Padded() implements JobInput {}

    // From the log, which reports these commands even if the record refuses them

    record SignOfLife(RunRecord run, long at) implements JobInput {}

    record CancelRequested(List<Turn> runs) implements JobInput {}

    record Recalled(JobCommand.Recall recall) implements JobInput {}
}
