package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.transaction.Listeners;
import io.omnipaxos.internal.transaction.OwnCallback;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Checks the leases of the calling thread before each commit of a reactive manager, and of any other without Spring JDBC. */
record LeaseCheck(boolean mayWait) implements TransactionExecutionListener, OwnCallback {

    static void addTo(Object bean) {
        Listeners.ensure(bean, LeaseCheck.class, manager -> {
            boolean isReactive = manager instanceof ReactiveTransactionManager;
            return isReactive || !SpringJdbc.IS_PRESENT ? new LeaseCheck(!isReactive) : null;
        });
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (transaction.isNewTransaction() && !transaction.isReadOnly()) {
            Grant.current().forEach(mayWait ? Grant::requireLease : Grant::requireLeaseNow);
        }
    }
}
