package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import java.util.function.BooleanSupplier;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Rolls a fenced transaction back where Spring would commit it unverified. After a {@code TransactionException} from a callback before the
 * commit, Spring skips the remaining listeners and the rollback. It then restores auto-commit, which commits.
 *
 * <p>It also records the completion of any transaction, for the calls that its callbacks make. Confined to one thread.
 */
final class CommitGuard implements TransactionSynchronization, OwnCallback {

    /** How far Spring has come with the guarded transaction itself, as its listeners report. */
    enum Phase {
        RUNNING,
        /** The listeners before the verification are being called. */
        COMMIT_ANNOUNCED,
        /** The verification or a rollback has begun. Spring rolls back if the verification fails. */
        ENDING,
        VERIFIED
    }

    private final BoundConnection bound;
    private final TransactionAbort session;
    private final BooleanSupplier isFenced;

    private Phase phase = Phase.RUNNING;

    /** Spring skips {@link #beforeCompletion} only together with the rollback. */
    private boolean hasSeenBeforeCompletion;

    private int outcome = STATUS_UNKNOWN;
    private boolean hasCompleted;

    CommitGuard(BoundConnection bound, TransactionAbort session, BooleanSupplier isFenced) {
        this.isFenced = isFenced;
        this.bound = bound;
        this.session = session;
    }

    void enter(Phase next) {
        phase = next;
    }

    boolean isVerified() {
        return phase == Phase.VERIFIED;
    }

    /** After a failed commit, Spring tells no listener of the rollback until all callbacks have run. */
    boolean hasCompleted() {
        return hasCompleted;
    }

    /** Returns the status of the completion, which is unknown until then. */
    int outcome() {
        return outcome;
    }

    void rollBack() {
        BestEffort.run("roll back a transaction", bound::rollBack);
    }

    @Override
    public void beforeCompletion() {
        hasSeenBeforeCompletion = true;
        session.forbidAbort();
    }

    @Override
    public void afterCommit() {
        outcome = STATUS_COMMITTED;
    }

    @Override
    public void afterCompletion(int status) {
        session.forbidAbort();
        outcome = status;
        hasCompleted = true;
        boolean mayBeOpen = switch (phase) {
            case RUNNING -> !hasSeenBeforeCompletion && status != STATUS_COMMITTED;
            case COMMIT_ANNOUNCED -> true;
            case ENDING -> status == STATUS_UNKNOWN;
            case VERIFIED -> false;
        };
        if (mayBeOpen && isFenced.getAsBoolean()) {
            rollBack();
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
