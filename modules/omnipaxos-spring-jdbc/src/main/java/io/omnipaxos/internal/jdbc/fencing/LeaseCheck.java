package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.spring.transaction.ManagerListeners;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Checks the leases of the calling thread before each commit of a reactive manager, and of any other without Spring JDBC. */
record LeaseCheck(boolean mayWait) implements TransactionExecutionListener, OwnCallback {

    static void addTo(Object bean) {
        ManagerListeners.ensure(bean, LeaseCheck.class, manager -> {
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
