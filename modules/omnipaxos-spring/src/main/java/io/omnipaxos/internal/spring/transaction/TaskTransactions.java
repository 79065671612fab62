package io.omnipaxos.internal.spring.transaction;

import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.leadership.work.WorkUnits.Kind;
import io.omnipaxos.internal.spring.async.AsyncUnits;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.reactive.GenericReactiveTransaction;

/** Makes each transaction of a leader task one of its {@link WorkUnits}. */
public final class TaskTransactions implements TransactionExecutionListener, OwnCallback {

    /** The ends of the open units of suspending and reactive tasks. A transaction that is cancelled as it begins reports no end. */
    private final Map<TransactionExecution, Runnable> delegated = Collections.synchronizedMap(new WeakHashMap<>());

    private final ConfigurableTransactionManager manager;
    private volatile boolean hasDelegated;

    private TaskTransactions(ConfigurableTransactionManager manager) {
        this.manager = manager;
    }

    /** Does nothing unless the bean is a transaction manager. */
    public static void addTo(Object bean) {
        ManagerListeners.ensure(bean, TaskTransactions.class, TaskTransactions::new);
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (!transaction.isNewTransaction()) {
            return;
        }
        AsyncUnits task = AsyncUnits.current();
        if (task != null) {
            hasDelegated = true;
            delegated.put(transaction, begin(task, transaction));
        } else if (transaction instanceof TransactionStatus) {
            // A reactive transaction ends on another thread, so it is no unit of a blocking task.
            WorkUnits.begin(transaction, Kind.TRANSACTION, transaction::isCompleted);
        }
    }

    private Runnable begin(AsyncUnits task, TransactionExecution transaction) {
        try {
            return transaction instanceof GenericReactiveTransaction reactive
                    ? task.begin(
                            Kind.REACTIVE_TRANSACTION,
                            reactive.getSuspendedResources() != null || CurrentTransaction.isActive())
                    : task.begin(Kind.TRANSACTION);
        } catch (CancellationException cancelled) {
            ManagerListeners.reportRefusal(manager, this, transaction, cancelled);
            throw cancelled;
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        AsyncUnits task = AsyncUnits.current();
        if (beginFailure != null) {
            end(transaction);
        } else if (task != null && transaction instanceof TransactionStatus) {
            // Not before the begin, because Spring reports no end if another listener throws there.
            delegated.computeIfPresent(transaction, (same, end) -> task.enterTransaction(end));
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
