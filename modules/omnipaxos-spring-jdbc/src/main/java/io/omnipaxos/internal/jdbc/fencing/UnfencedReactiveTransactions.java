package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.transaction.ManagerListeners;
import io.omnipaxos.leadership.WorkContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Refuses the writing reactive transactions of strictly fenced methods. */
final class UnfencedReactiveTransactions implements TransactionExecutionListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(UnfencedReactiveTransactions.class);

    static void listenTo(Object bean) {
        if (bean instanceof ReactiveTransactionManager) {
            ManagerListeners.ensure(
                    bean, UnfencedReactiveTransactions.class, manager -> new UnfencedReactiveTransactions());
        }
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        for (FencedCall call : WorkContext.current().values(FencedCall.class)) {
            FencedMethod method = call.strictMethod();
            if (method != null && !transaction.isReadOnly()) {
                throw new IllegalStateException("The fenced method " + method
                        + " cannot fence a reactive transaction. Write in a JDBC or JPA transaction, or remove "
                        + method.declaration()
                        + " and omnipaxos.fencing.all-methods, and compare the fencing token in your statements");
            }
        }
    }

    static void warn(FencedMethod method, String finding) {
        LOGGER.warn(
                "The fenced method {} {}. R2DBC and other reactive writes are not fenced, so a former holder can commit them after its"
                        + " successor. Write in a JDBC or JPA transaction, or compare the fencing token in your statements",
                method,
                finding);
    }
}
