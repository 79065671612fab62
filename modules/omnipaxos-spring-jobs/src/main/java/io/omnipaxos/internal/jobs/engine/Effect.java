package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;

/** What a job wants done. Effects are carried out in their order, and none blocks. */
public sealed interface Effect
        permits Effect.WakeAt,
                Effect.Append,
                Effect.Announce,
                Effect.ReadLog,
                Effect.PadLog,
                Effect.RenewToken,
                Effect.PreferName,
                Effect.RequestThread,
                Effect.WithdrawRequest,
                Effect.ClaimWaited,
                Effect.Decline,
                Effect.Admit,
                Effect.Begin,
                Effect.Stop,
                Effect.ChangeRun,
                Effect.Answer,
                Effect.TryLate,
                JobNotice {

    /** Asks for an {@link JobInput.Tick}. */
    record WakeAt(long time) implements Effect {
        public static final WakeAt NOW = new WakeAt(Long.MIN_VALUE);
        public static final WakeAt NEXT_TICK = new WakeAt(Schedule.LONG_AGO);
    }

    // The log and the leadership

    /**
     * Answered with {@link JobInput.Written}. A job has one at a time.
     *
     * @param hasEvents false if they do not wait for the log
     */
    record Append(JobCommand command, boolean hasEvents) implements Effect {}

    /** Appends a command whose result does not matter. */
    record Announce(JobCommand command) implements Effect {}

    /** Finds out whether the log is available, so that a sign of life could have followed the given one. Answered with {@link JobInput.LogRead}. */
    record ReadLog(Turn run, long signedAt) implements Effect {}

    /** Appends commands that change nothing. Answered with {@link JobInput.Padded}. */
    record PadLog(long entries) implements Effect {}

    /**
     * Ends a token, and asks for a higher one. Answered with {@link JobInput.Renewed}.
     *
     * @param elsewhere whether to offer the leadership to another node
     */
    record RenewToken(long token, boolean elsewhere) implements Effect {}

    /** Makes this node a preferred one for the job's name. */
    record PreferName() implements Effect {}

    // Threads

    /**
     * Answered with {@link JobInput.ThreadReady} or {@link JobInput.ThreadGone}. The timer keeps its place in the queue until it withdraws.
     *
     * @param due decides the order of the queue
     */
    record RequestThread(int timer, long due, boolean mayClaimAhead) implements Effect {}

    /** Leaves the queue. A thread that is on its way still arrives. */
    record WithdrawRequest(int timer) implements Effect {}

    /** A committed claim has found a thread after this time, or is returned. */
    record ClaimWaited(int timer, long millis) implements Effect {}

    /** The thread has nothing to run. */
    record Decline(int timer, long thread) implements Effect {}

    // Runs

    /** Makes handovers wait for the run, if the leadership still has the run's token. Answered with {@link JobInput.Admitted}. */
    record Admit(RunRef run) implements Effect {}

    /** The thread calls the method. */
    record Begin(RunRef run, long thread) implements Effect {}

    /** Interrupts the run. The reason becomes its outcome. */
    record Stop(RunRef run, Outcome reason) implements Effect {}

    /** Tells a run with an external lock what became of its start. It is refused if another run has had its time. */
    record Answer(RunRef run, JobInput.Written start) implements Effect {}

    /** Tries an external lock for a past time, if there is a thread by the deadline. Answered with {@link JobInput.LockTried}. */
    record TryLate(int timer, long time, long deadline) implements Effect {}

    record ChangeRun(RunRef run, Action action) implements Effect {}

    enum Action {
        /** Ends the admission, so that a handover can continue. */
        RELEASE,
        /** Lets handovers also continue without the work that the run has admitted in turn. */
        RELEASE_NESTED,
        /** Ends a stopped run although its work continues. */
        ABANDON,
        /** Keeps the calls that wait for the executor of {@code @Async} from beginning. */
        WITHDRAW_QUEUED,
        /** Fails those calls, because their executor seems to have discarded them. */
        FAIL_QUEUED,
        /** Makes up for the thread that an abandoned run holds. */
        ADD_SPARE_THREAD,
        REMOVE_SPARE_THREAD
    }
}
