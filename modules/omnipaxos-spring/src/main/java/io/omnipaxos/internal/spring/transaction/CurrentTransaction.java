package io.omnipaxos.internal.spring.transaction;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The transaction of the calling thread. Safe to use in an application without Spring's transaction support. */
public final class CurrentTransaction {

    public static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CurrentTransaction.class.getClassLoader());

    private static final String TEST_TRANSACTION = "org.springframework.test.context.transaction.TestTransaction";
    private static final ClassLoader LOADER = CurrentTransaction.class.getClassLoader();
    private static final @Nullable Method IS_TEST_ACTIVE = SUPPORTED && ClassUtils.isPresent(TEST_TRANSACTION, LOADER)
            ? ClassUtils.getMethodIfAvailable(ClassUtils.resolveClassName(TEST_TRANSACTION, LOADER), "isActive")
            : null;

    private CurrentTransaction() {}

    public static boolean isActive() {
        return SUPPORTED && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /** Returns whether the thread's transaction belongs to a {@code @Transactional} test, which rolls it back. */
    public static boolean isOfTest() {
        return IS_TEST_ACTIVE != null && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(IS_TEST_ACTIVE, null));
    }

    /** Returns whether the thread has a transaction that may commit changes. */
    public static boolean mayCommit() {
        return isActive() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly() && !isOfTest();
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
