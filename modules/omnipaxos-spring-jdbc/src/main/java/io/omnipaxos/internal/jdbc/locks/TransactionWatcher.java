package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.jdbc.fencing.transaction.ThreadTransactions;
import io.omnipaxos.internal.spring.transaction.ManagerListeners;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import io.omnipaxos.internal.spring.transaction.PersistenceContexts;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;

/**
 * Listens to a transaction manager, for what a synchronization cannot do: to know a transaction that is suspended when a lock is
 * closed, to verify locks after all synchronizations and the flush, and to notice reactive transactions.
 */
public final class TransactionWatcher implements TransactionExecutionListener, OwnCallback {

    private final Object manager;
    private final boolean flushesOnCommit;

    private TransactionWatcher(Object manager) {
        this.manager = manager;
        this.flushesOnCommit = PersistenceContexts.flushesOnCommit(manager);
    }

    /** Does nothing unless the bean is a transaction manager. */
    public static void addTo(Object bean) {
        ManagerListeners.ensure(bean, TransactionWatcher.class, TransactionWatcher::new);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null && transaction instanceof ReactiveTransaction) {
            EarlyReleaseWarning.began();
        } else if (beginFailure == null && LockingTransaction.areLocksInUse()) {
            LockingTransaction locking = LockingTransaction.current();
            if (locking != null
                    && transaction.isNewTransaction()
                    && manager instanceof ResourceTransactionManager local) {
                locking.runsOn(local.getResourceFactory());
            }
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        ended(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        ended(transaction);
    }

    private static void ended(TransactionExecution transaction) {
        if (transaction instanceof ReactiveTransaction) {
            EarlyReleaseWarning.ended();
            ReactiveCommits.ended(transaction);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction instanceof ReactiveTransaction) {
            ReactiveCommits.began(transaction);
        } else if (transaction instanceof TransactionStatus status && status.isNewTransaction()) {
            LockingTransaction locking = LockingTransaction.registered();
            if (locking != null && !locking.grants().isEmpty() && !status.isRollbackOnly()) {
                // The flush can take long. Other managers would pass it to synchronizations that have already closed
                // their resources.
                if (flushesOnCommit && !status.isReadOnly()) {
                    ThreadTransactions.rollBackOnFailure(status::flush);
                }
                locking.verify();
            }
        }
    }
}
