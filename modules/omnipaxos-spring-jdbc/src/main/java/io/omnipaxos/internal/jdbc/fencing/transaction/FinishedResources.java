package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.spring.call.Continuation;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Lends the connection or entity manager of a finished transaction to work that its callbacks start. Callers that each took a second
 * connection would exhaust the pool.
 */
final class FinishedResources {

    private FinishedResources() {}

    /**
     * Returns the work with the resource bound, or as it is if the resource cannot be used again. The result must run while the
     * transaction is suspended.
     *
     * @param outcome the status of the transaction's completion
     */
    static Continuation lendTo(Continuation work, ManagerListener manager, BoundConnection bound, int outcome) {
        Object factory = manager.entityManagerFactory();
        if (factory != null) {
            // After a rollback, the entities may still have their changes, which the next commit would write.
            Object holder = TransactionSynchronizationManager.getResource(factory);
            return outcome == TransactionSynchronization.STATUS_COMMITTED && holder != null
                    ? () -> proceedWith(factory, holderOfSameEntityManager(holder), work)
                    : work;
        }
        if (outcome == TransactionSynchronization.STATUS_UNKNOWN
                || manager.defersWrites()
                || bound.database().routesLate()
                || bound.isClosed()) {
            return work;
        }
        return () -> {
            Connection connection = bound.connection();
            try {
                connection.setAutoCommit(true);
            } catch (SQLException unusable) {
                return work.proceed();
            }
            try {
                return proceedWith(bound.database().dataSource(), new ConnectionHolder(connection), work);
            } finally {
                Pools.restoreAutoCommit(connection, false);
            }
        };
    }

    /** Reflective, because JPA is optional. The new holder is not marked as having a transaction. */
    private static Object holderOfSameEntityManager(Object holder) throws ReflectiveOperationException {
        Method getter = holder.getClass().getMethod("getEntityManager");
        return getter.getDeclaringClass().getConstructor(getter.getReturnType()).newInstance(getter.invoke(holder));
    }

    private static @Nullable Object proceedWith(Object key, Object holder, Continuation work) throws Throwable {
        TransactionSynchronizationManager.bindResource(key, holder);
        try {
            return work.proceed();
        } finally {
            TransactionSynchronizationManager.unbindResourceIfPossible(key);
        }
    }
}
