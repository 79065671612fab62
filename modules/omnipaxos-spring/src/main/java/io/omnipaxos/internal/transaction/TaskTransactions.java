package io.omnipaxos.internal.transaction;

import io.omnipaxos.internal.concurrent.WorkUnits;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/** Makes each transaction of a leader task one of its {@link WorkUnits}. */
public final class TaskTransactions implements TransactionExecutionListener, OwnCallback {

    private TaskTransactions() {}

    /** Does nothing unless the bean is a transaction manager. */
    public static void addTo(Object bean) {
        Listeners.ensure(bean, TaskTransactions.class, manager -> new TaskTransactions());
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        // A reactive transaction ends on another thread.
        if (transaction instanceof TransactionStatus && transaction.isNewTransaction()) {
            WorkUnits.begin(transaction, transaction::isCompleted);
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure != null) {
            WorkUnits.end(transaction);
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        WorkUnits.end(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        WorkUnits.end(transaction);
    }
}
