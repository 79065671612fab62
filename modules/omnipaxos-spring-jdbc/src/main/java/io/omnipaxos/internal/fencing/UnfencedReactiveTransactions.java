package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.guard.FencedMethod;
import io.omnipaxos.internal.transaction.Listeners;
import io.omnipaxos.leadership.WorkContext;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Warns of reactive transactions in fenced methods. They are not refused, because their statements may compare the token. */
final class UnfencedReactiveTransactions implements TransactionExecutionListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private final Set<FencedMethod> reported = ConcurrentHashMap.newKeySet();

    static void listenTo(Object bean) {
        if (bean instanceof ReactiveTransactionManager) {
            Listeners.ensure(bean, UnfencedReactiveTransactions.class, manager -> new UnfencedReactiveTransactions());
        }
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        for (FencedCall call : WorkContext.current().values(FencedCall.class)) {
            if (!transaction.isReadOnly() && reported.add(call.method())) {
                warn(call.method(), "has begun a reactive transaction");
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
