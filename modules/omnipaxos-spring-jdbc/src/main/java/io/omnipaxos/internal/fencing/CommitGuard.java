package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.transaction.OwnCallback;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Rolls a fenced transaction back where Spring would commit it unverified. After a {@code TransactionException} from a callback before the
 * commit, Spring skips the remaining listeners and the rollback. It then restores auto-commit, which commits.
 *
 * <p>If a fenced method joins the transaction, this synchronization can end up in an inner scope that no listener has seen, such as the
 * transaction of a manager that is not a bean. The status of a completion alone therefore never causes a rollback. Confined to one thread.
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
    private final SessionWatch session;

    private Phase phase = Phase.RUNNING;

    /** Spring skips {@link #beforeCompletion} only together with the rollback. */
    private boolean hasSeenBeforeCompletion;

    private boolean hasSeenRollback;
    private boolean hasRolledBack;

    CommitGuard(BoundConnection bound, SessionWatch session) {
        this.bound = bound;
        this.session = session;
    }

    void enter(Phase next) {
        phase = next;
    }

    boolean isVerified() {
        return phase == Phase.VERIFIED;
    }

    /** Whether Spring has reported a rollback to this synchronization. It does not if the rollback preceded the registration. */
    boolean hasSeenRollback() {
        return hasSeenRollback;
    }

    /** Fails the commit of a transaction that has continued after its rollback, and would store only its later writes. */
    void requireNotRolledBack() {
        if (hasRolledBack) {
            throw new IllegalStateException(
                    "A fenced transaction was rolled back, because a callback of an inner transaction threw a TransactionException."
                            + " Declare its manager as a bean, with transaction synchronization");
        }
    }

    void rollBack() {
        hasRolledBack = true;
        BestEffort.run("roll back a transaction", bound::rollBack);
    }

    @Override
    public void beforeCompletion() {
        hasSeenBeforeCompletion = true;
        session.forbidAbort();
    }

    @Override
    public void afterCompletion(int status) {
        session.forbidAbort();
        hasSeenRollback = status == STATUS_ROLLED_BACK;
        boolean mayBeOpen =
                switch (phase) {
                    case RUNNING -> !hasSeenBeforeCompletion && status != STATUS_COMMITTED;
                    case COMMIT_ANNOUNCED -> true;
                    case ENDING -> status == STATUS_UNKNOWN;
                    case VERIFIED -> false;
                };
        if (mayBeOpen) {
            rollBack();
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
