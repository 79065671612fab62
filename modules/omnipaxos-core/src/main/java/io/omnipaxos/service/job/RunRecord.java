package io.omnipaxos.service.job;

import org.jspecify.annotations.Nullable;

/**
 * One run of a job.
 *
 * @param id the command that claimed it
 * @param claim what was claimed
 * @param outcome how it ended
 * @param durationMillis measured by the node that ran it; -1 while unknown
 * @param error what it threw. Further lines can have its first stack frames and its trace id
 * @param rerunPending whether it was interrupted and waits to be run again
 * @param cancelRequested whether an operator has asked to stop it
 */
public record RunRecord(
        Turn id,
        Claim claim,
        Outcome outcome,
        long durationMillis,
        @Nullable String error,
        boolean rerunPending,
        boolean cancelRequested) {

    /** A run that takes its node down must not do so to every leader in turn. */
    static final int MAX_ATTEMPTS = 3;

    /** Why a run started. The order is part of the format. */
    public enum Trigger {
        SCHEDULE,
        CATCH_UP,
        RERUN,
        MANUAL,
        /** An operator has asked to run a failed or passed time. From feature level 3. */
        MANUAL_RERUN
    }

    /** How a run ended. The order is part of the format. */
    public enum Outcome {
        RUNNING,
        SUCCEEDED,
        FAILED,
        INTERRUPTED,
        /** It was stopped at its timeout. Recorded as {@link #FAILED} below feature level 3. */
        TIMED_OUT,
        /** An operator has stopped it. Recorded as {@link #FAILED} below feature level 3. */
        CANCELLED,
        /** Other advice did not call the method. Recorded as {@link #SUCCEEDED} below feature level 3. */
        SKIPPED;

        /** Whether the run has ended, and may have left its work incomplete. */
        public boolean isFailure() {
            return this != RUNNING && this != SUCCEEDED && this != SKIPPED;
        }
    }

    /**
     * What a node is about to run.
     *
     * @param schedule the key of the schedule
     * @param attempt 1, or more for the rerun of an interrupted run
     * @param host the name of the node's machine; null if the run was claimed below feature level 3
     */
    public record Claim(
            String schedule,
            Trigger trigger,
            long scheduledAt,
            long startedAt,
            long node,
            int attempt,
            @Nullable String host) {

        public Claim {
            host = host == null || host.isEmpty() ? null : host;
        }

        /** Creates a claim without a host. */
        public Claim(String schedule, Trigger trigger, long scheduledAt, long startedAt, long node, int attempt) {
            this(schedule, trigger, scheduledAt, startedAt, node, attempt, null);
        }

        /**
         * For the library only.
         *
         * @hidden
         */
        public Claim onHost(@Nullable String name) {
            return new Claim(schedule, trigger, scheduledAt, startedAt, node, attempt, name);
        }

        /** Whether it takes the next time of its schedule. */
        public boolean isScheduled() {
            return trigger == Trigger.SCHEDULE || trigger == Trigger.CATCH_UP;
        }
    }

    /** Creates a run that no operator has asked to stop. */
    public RunRecord(
            Turn id, Claim claim, Outcome outcome, long durationMillis, @Nullable String error, boolean rerunPending) {
        this(id, claim, outcome, durationMillis, error, rerunPending, false);
    }

    /** A run that has just been claimed. */
    public static RunRecord running(Turn id, Claim claim) {
        return new RunRecord(id, claim, Outcome.RUNNING, -1, null, false);
    }

    /** The name of the machine that ran it, or null if that was not recorded. */
    public @Nullable String host() {
        return claim.host();
    }

    public boolean isRunning() {
        return outcome == Outcome.RUNNING;
    }

    /** A run that outlives its leadership can report its result after the next leader has recorded an interruption. */
    public RunRecord ended(Outcome result, long duration, @Nullable String thrown, boolean rerunInterrupted) {
        boolean pending = result == Outcome.INTERRUPTED
                && !cancelRequested
                && (isRunning() ? rerunInterrupted && claim.attempt() < MAX_ATTEMPTS : rerunPending);
        return new RunRecord(id, claim, result, duration, thrown, pending, cancelRequested);
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public RunRecord withRerunPending(boolean pending) {
        return new RunRecord(id, claim, outcome, durationMillis, error, pending, cancelRequested);
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public RunRecord withCancelRequested() {
        return new RunRecord(id, claim, outcome, durationMillis, error, rerunPending, true);
    }
}
