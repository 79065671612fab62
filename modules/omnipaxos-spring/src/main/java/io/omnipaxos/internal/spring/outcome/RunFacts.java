package io.omnipaxos.internal.spring.outcome;

import io.omnipaxos.service.job.RunRecord.Outcome;

/** What happened in a run. The constants of each type are in the order in which they take precedence. */
public record RunFacts(Ending ending, Stop stop, Transactions transactions) {

    /** A run without any call. */
    public static final RunFacts NONE = new RunFacts(Ending.NOT_ENTERED, Stop.NONE, Transactions.INTACT);

    /** How the latest attempt of the method ended. */
    public enum Ending {
        NOT_ENTERED,
        RETURNED,
        /** The method or the advice around it threw, even if other advice has caught the exception. */
        THREW
    }

    /** Whether the work was told to stop. */
    public enum Stop {
        NONE,
        /** Its leadership or lock has ended, but the work was left to continue. */
        GRANT_ENDED,
        /** It was interrupted, or has learned that its leadership is ending. It may return normally with its work incomplete. */
        INTERRUPTED,
        TIMED_OUT,
        CANCELLED
    }

    /** What became of the writes of the latest attempt. */
    public enum Transactions {
        /** Nothing is known to be missing. */
        INTACT,
        /** The method's own transaction did not commit. */
        ROLLED_BACK,
        /** A fenced transaction lost its connection or timed out on a lock, or its commit was not confirmed. */
        DISRUPTED,
        /** A write was refused, because its leadership or lock has ended. */
        REFUSED
    }

    /** Returns the outcome. Only {@code SUCCEEDED} means that the work was done. */
    public Outcome outcome() {
        return switch (stop) {
            case TIMED_OUT -> Outcome.TIMED_OUT;
            case CANCELLED -> Outcome.CANCELLED;
            case INTERRUPTED -> Outcome.INTERRUPTED;
            case GRANT_ENDED -> outcomeOfWork(Outcome.INTERRUPTED);
            case NONE -> outcomeOfWork(Outcome.FAILED);
        };
    }

    private Outcome outcomeOfWork(Outcome ofFailure) {
        return switch (transactions) {
            case REFUSED, DISRUPTED -> Outcome.INTERRUPTED;
            case ROLLED_BACK -> ofFailure;
            case INTACT ->
                switch (ending) {
                    case THREW -> ofFailure;
                    case RETURNED -> Outcome.SUCCEEDED;
                    case NOT_ENTERED -> Outcome.SKIPPED;
                };
        };
    }

    /** Returns the facts of a run that consists of this call and another one. */
    public RunFacts and(RunFacts other) {
        return new RunFacts(max(ending, other.ending), max(stop, other.stop), max(transactions, other.transactions));
    }

    public RunFacts and(Ending other) {
        return new RunFacts(max(ending, other), stop, transactions);
    }

    public RunFacts and(Stop other) {
        return new RunFacts(ending, max(stop, other), transactions);
    }

    RunFacts and(Transactions other) {
        return new RunFacts(ending, stop, max(transactions, other));
    }

    private static <T extends Enum<T>> T max(T one, T other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
