package io.omnipaxos.internal.transaction;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.concurrent.WorkUnits;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/** Makes each transaction of a leader task one of its {@link WorkUnits}. */
public final class TaskTransactions implements TransactionExecutionListener, OwnCallback {

    /** The ends of the open units of suspending and reactive tasks. A transaction that is cancelled as it begins reports no end. */
    private final Map<TransactionExecution, Runnable> delegated = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile boolean hasDelegated;

    private TaskTransactions() {}

    /** Does nothing unless the bean is a transaction manager. */
    public static void addTo(Object bean) {
        Listeners.ensure(bean, TaskTransactions.class, manager -> new TaskTransactions());
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (!transaction.isNewTransaction()) {
            return;
        }
        Runnable end = AsyncUnits.begin();
        if (end != null) {
            hasDelegated = true;
            delegated.put(transaction, end);
        } else if (transaction instanceof TransactionStatus) {
            // A reactive transaction ends on another thread, so it is no unit of a blocking task.
            WorkUnits.begin(transaction, transaction::isCompleted);
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure != null) {
            end(transaction);
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        end(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        end(transaction);
    }

    private void end(TransactionExecution transaction) {
        WorkUnits.end(transaction);
        Runnable end = hasDelegated ? delegated.remove(transaction) : null;
        if (end != null) {
            end.run();
        }
    }
}
