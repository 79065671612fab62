package io.omnipaxos.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The transaction of the calling thread. Safe to use in an application without Spring's transaction support. */
public final class CurrentTransaction {

    public static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CurrentTransaction.class.getClassLoader());

    private CurrentTransaction() {}

    public static boolean isActive() {
        return SUPPORTED && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /** As {@link #isActive()}, and also with a propagation such as {@code SUPPORTS}, which keeps its connection too. */
    public static boolean isInScope() {
        return isActive()
                || (SUPPORTED && TransactionSynchronizationManager.isSynchronizationActive() && hasResources());
    }

    /** Returns whether the thread may hold a connection, as in a transaction or with an open entity manager. */
    public static boolean hasResources() {
        return SUPPORTED && !TransactionSynchronizationManager.getResourceMap().isEmpty();
    }

    /** Makes the commit fail if the database would silently roll back instead. The message begins with {@code work}. */
    public static void failSilentRollback(String work) {
        CommitChecks.PRESENT.ifPresent(checks -> checks.failSilentRollback(work));
    }

    /** Runs the action before the commit of a writing transaction. Does nothing if there is none, or if it has committed. */
    public static void beforeCommit(Runnable action) {
        if (SUPPORTED) {
            BeforeCommit.register(action);
        }
    }

    /**
     * Tells the action whether what the thread has just done is committed, once its transaction has completed.
     *
     * @return false if there is no transaction
     */
    public static boolean afterCompletion(Consumer<Boolean> action) {
        return SUPPORTED && AfterCompletion.register(action);
    }

    private static final class AfterCompletion implements TransactionSynchronization {

        private final Consumer<Boolean> action;
        private final List<Object> laterSavepoints = new ArrayList<>();

        private boolean undone;

        private AfterCompletion(Consumer<Boolean> action) {
            this.action = action;
        }

        static boolean register(Consumer<Boolean> action) {
            boolean active = TransactionSynchronizationManager.isSynchronizationActive()
                    && TransactionSynchronizationManager.isActualTransactionActive();
            if (active) {
                TransactionSynchronizationManager.registerSynchronization(new AfterCompletion(action));
            }
            return active;
        }

        @Override
        public void savepoint(Object savepoint) {
            laterSavepoints.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            undone |= !laterSavepoints.contains(savepoint);
        }

        @Override
        public void afterCompletion(int status) {
            action.accept(status == STATUS_COMMITTED && !undone);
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
