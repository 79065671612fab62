package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.leadership.admission.Nesting;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.spring.timers.AsyncCalls;
import io.omnipaxos.internal.spring.transaction.ManagerListeners;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import io.omnipaxos.internal.support.concurrent.Confinement;
import io.omnipaxos.leadership.WorkContext;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Separates the tasks that a transaction's callbacks submit after its completion from the call around that transaction. They react
 * to a result that is final, and the call does not wait for them. Refusing one would lose its effect without preventing a repetition.
 *
 * <p>Such a task inherits no lock, no grant and no part in a job's run. It keeps the token of a leadership, which outlasts the call.
 * The callbacks themselves keep everything.
 */
public final class AfterCommitTasks implements TransactionExecutionListener, OwnCallback {

    private AfterCommitTasks() {}

    /** Does nothing unless the bean is a transaction manager. */
    public static void addTo(Object bean) {
        ManagerListeners.ensure(
                bean,
                AfterCommitTasks.class,
                manager -> manager instanceof PlatformTransactionManager ? new AfterCommitTasks() : null);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        WorkContext context = WorkContext.current();
        if (context.isEmpty()
                || failure != null
                || !transaction.isNewTransaction()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        List<Object> ofCall = context.values(Object.class).stream()
                .filter(AfterCommitTasks::isOfCall)
                .toList();
        if (!ofCall.isEmpty()) {
            TransactionSynchronizationManager.registerSynchronization(new FirstCallback(transaction, ofCall));
        }
    }

    private static boolean isOfCall(Object value) {
        return Nesting.lockKey(value) != null
                || value instanceof Grant
                || value instanceof Grant.OfCreator
                || value instanceof FencedCall
                || value instanceof JobRun
                || value instanceof RunProgress
                || value instanceof AsyncCalls;
    }

    /** A synchronization, because no listener precedes the callbacks of a commit that fails. */
    private record FirstCallback(TransactionExecution transaction, List<Object> ofCall)
            implements TransactionSynchronization, OwnCallback {

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            confine();
        }

        @Override
        public void afterCompletion(int status) {
            // The successor repeats the work of a former holder, whose reaction to the rollback must not overwrite
            // that.
            if (status != STATUS_COMMITTED
                    && ofCall.stream().allMatch(value -> !(value instanceof Grant grant) || grant.isHeld())) {
                confine();
            }
        }

        /** Spring marks the transaction as completed after its last callback. */
        private void confine() {
            Confinement.begin(ofCall, transaction::isCompleted);
        }
    }
}
