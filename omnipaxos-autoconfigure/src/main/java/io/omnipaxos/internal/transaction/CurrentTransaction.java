package io.omnipaxos.internal.transaction;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The transaction of the calling thread. Safe to use in an application without Spring's transaction support. */
public final class CurrentTransaction {

    public static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CurrentTransaction.class.getClassLoader());

    private CurrentTransaction() {}

    /** Runs the action before the commit of a writing transaction. Does nothing if there is none, or if it has committed. */
    public static void beforeCommit(Runnable action) {
        if (SUPPORTED) {
            BeforeCommit.register(action);
        }
    }

    private record BeforeCommit(Runnable action) implements TransactionSynchronization {

        static void register(Runnable action) {
            if (TransactionSynchronizationManager.isSynchronizationActive()
                    && TransactionSynchronizationManager.isActualTransactionActive()) {
                TransactionSynchronizationManager.registerSynchronization(new BeforeCommit(action));
            }
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (!readOnly) {
                action.run();
            }
        }
    }
}
