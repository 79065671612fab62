package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.transaction.ManagerListeners;
import io.omnipaxos.internal.spring.transaction.OwnCallback;
import io.omnipaxos.internal.spring.transaction.PersistenceContexts;
import io.omnipaxos.internal.support.prose.Sentences;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Fences the transactions of one transaction manager with the grants of their thread. It also tracks transactions without grants,
 * because a fenced method may be called within them. It belongs to no context: each grant brings its settings.
 */
public final class ManagerListener implements TransactionExecutionListener, OwnCallback {

    private static final Logger LOGGER = LoggerFactory.getLogger(ManagerListener.class);

    private static final ThreadLocal<@Nullable List<FencedTransaction>> OPEN = new ThreadLocal<>();

    private final String name;
    private final PlatformTransactionManager manager;
    private final SingletonSupplier<@Nullable FencedDatabase> database;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final SingletonSupplier<Boolean> selectsTenantLate;

    /** Precedes the application's listeners, which can fail a commit before the verification. */
    private static final class First implements TransactionExecutionListener, OwnCallback {

        @Override
        public void beforeCommit(TransactionExecution execution) {
            FencedTransaction transaction = find(execution);
            if (transaction != null) {
                transaction.commitAnnounced();
            }
        }
    }

    private ManagerListener(String name, PlatformTransactionManager manager) {
        this.name = name;
        this.manager = manager;
        this.database = SingletonSupplier.of(() -> databaseOf(name, manager));
        this.selectsTenantLate = SingletonSupplier.of(() -> TenantSelection.mayBeLate(manager, database()));
    }

    /** Returns the listener of a bean, and adds it if necessary. Returns null if the bean is no manager that accepts one. */
    public static @Nullable ManagerListener of(String name, Object bean) {
        ManagerListener listener = ManagerListeners.ensure(
                bean,
                ManagerListener.class,
                manager -> manager instanceof PlatformTransactionManager platform
                        ? new ManagerListener(name, platform)
                        : null);
        if (listener != null) {
            listener.precedeApplicationListeners();
        }
        return listener;
    }

    private void precedeApplicationListeners() {
        if (!listeners()
                .takeWhile(other -> other != this && !(other instanceof First))
                .allMatch(OwnCallback.class::isInstance)) {
            List<TransactionExecutionListener> all = new ArrayList<>(listeners().toList());
            all.add(0, new First());
            ((ConfigurableTransactionManager) manager).setTransactionExecutionListeners(all);
        }
    }

    /** The managers for JPA and Hibernate have the same getter, but no common type. */
    private static @Nullable FencedDatabase databaseOf(String name, Object manager) {
        Object dataSource;
        if (manager instanceof DataSourceTransactionManager jdbc) {
            dataSource = jdbc.getDataSource();
        } else {
            Method getter = NonPublicMember.methodOf(manager, "getDataSource");

            dataSource = getter == null ? null : ReflectionUtils.invokeMethod(getter, manager);
        }
        return dataSource instanceof DataSource found ? new FencedDatabase(name, found) : null;
    }

    /** Returns the transactions of the calling thread, the innermost last. */
    public static List<FencedTransaction> open() {
        List<FencedTransaction> open = OPEN.get();
        // Spring calls no listener if a synchronization fails the commit with a TransactionException.
        if (open == null) {
            return List.of();
        }
        return open.size() == 1 && !open.getFirst().isCompleted()
                ? open
                : open.stream().filter(other -> !other.isCompleted()).toList();
    }

    /** Returns the transactions of the calling thread that its statements can reach. */
    public static List<FencedTransaction> current() {
        List<FencedTransaction> open = open();
        return open.isEmpty()
                ? open
                : open.stream().filter(FencedTransaction::isCurrent).toList();
    }

    /** Whether a transaction is the thread's innermost one. Otherwise the thread's synchronizations belong to another manager's. */
    static boolean isInnermost(TransactionExecution execution) {
        List<FencedTransaction> open = open();
        return open.isEmpty() || open.getLast().is(execution);
    }

    public static boolean isOutsideTransactions() {
        return open().isEmpty() && !TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Whether a transaction that the grant has joined, or one of the calling thread, has yet to verify the grant's row. */
    public static boolean isNeeded(Grant grant, Grant.Database database) {
        return grant.joined.stream().anyMatch(other -> other.isPendingIn(database))
                || open().stream().anyMatch(other -> other.willVerify(grant, database));
    }

    String name() {
        return name;
    }

    /** Whether the manager uses JTA, whose class cannot be loaded without that. */
    boolean isGlobal() {
        return PersistenceContexts.hasType(manager, "org.springframework.transaction.jta.JtaTransactionManager");
    }

    /** Whether the manager may hold writes back until the commit, as JPA does. */
    boolean defersWrites() {
        return !(manager instanceof DataSourceTransactionManager);
    }

    /** Only a JPA provider does so. Spring itself commits a transaction that a synchronization has marked as rollback-only. */
    boolean rollsBackInsteadOfCommit(TransactionExecution execution) {
        return execution instanceof AbstractTransactionStatus status
                && status.isGlobalRollbackOnly()
                && PersistenceContexts.isJpaManager(manager);
    }

    /** Returns the Hibernate session of the current transaction, or null if it has none. */
    @Nullable
    Object session() {
        return defersWrites() ? PersistenceContexts.sessionOf(manager) : null;
    }

    /** Whether only the library is called after the current transaction's commit. JPA providers have callbacks of their own. */
    boolean hasOnlyOwnCallbacks() {
        return manager instanceof DataSourceTransactionManager jdbc
                && (jdbc.getClass() == DataSourceTransactionManager.class
                        || jdbc.getClass() == JdbcTransactionManager.class)
                && TransactionSynchronizationManager.isSynchronizationActive()
                && Stream.concat(listeners(), TransactionSynchronizationManager.getSynchronizations().stream())
                        .allMatch(OwnCallback.class::isInstance);
    }

    /** Returns what one of the managers of {@link #hasOnlyOwnCallbacks} throws if its own commit fails. */
    RuntimeException commitFailed(SQLException failure) {
        RuntimeException translated = manager instanceof JdbcTransactionManager jdbc
                ? jdbc.getExceptionTranslator().translate("JDBC commit", null, failure)
                : null;
        return translated != null ? translated : new TransactionSystemException("JDBC commit failed", failure);
    }

    public @Nullable FencedDatabase database() {
        return database.get();
    }

    /** Whether a grant is verified by its row. By default, that must not keep the application from selecting its tenant. */
    public boolean hasRowFor(Grant grant) {
        FencedDatabase known = database();
        return known != null && (grant.isStrict || !(selectsTenantLate.obtain() || known.lacksTable()));
    }

    /** Returns null unless this is the manager for JPA. */
    @Nullable
    Object entityManagerFactory() {
        return PersistenceContexts.isJpaManager(manager)
                ? ((ResourceTransactionManager) manager).getResourceFactory()
                : null;
    }

    @Nullable
    Object proceedWithoutTransaction(Continuation work) throws Throwable {
        TransactionStatus none = manager.getTransaction(
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED));
        try {
            return work.proceed();
        } finally {
            manager.commit(none);
        }
    }

    void warnUnfenced(String reason) {
        if (hasWarned.compareAndSet(false, true)) {
            LOGGER.warn(
                    "A transaction of the manager '{}' is not fenced, although it runs in a fenced method: {}. Only the lease is checked before its commit. If it writes, use a JDBC or"
                            + " JPA transaction manager on a supported database, or pass the fencing token to the resource yourself",
                    name,
                    Sentences.clause(reason));
        }
    }

    RuntimeException lateTenant() {
        return new IllegalStateException("A strictly fenced transaction of the manager '" + name
                + "' had taken its connection before the routing data source selected another target. Select the tenant"
                + " before the transaction begins, or remove fenced = true and omnipaxos.fencing.all-methods");
    }

    @Override
    public void beforeBegin(TransactionExecution execution) {
        if (execution.isNewTransaction()) {
            FencedTransaction transaction = new FencedTransaction(this, execution);
            try {
                // The hidden transaction of a connection adopts its grants.
                transaction.beforeBegin(manager instanceof LoanManager ? List.of() : Grant.current());
            } catch (RuntimeException refused) {
                ManagerListeners.reportRefusal((ConfigurableTransactionManager) manager, this, execution, refused);
                throw refused;
            }
            List<FencedTransaction> open = new ArrayList<>(open());
            open.add(transaction);
            OPEN.set(List.copyOf(open));
        }
    }

    @Override
    public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
        FencedTransaction transaction = find(execution);
        if (transaction != null && failure == null) {
            transaction.afterBegin();
        } else {
            end(execution, failure, false);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution execution) {
        FencedTransaction transaction = find(execution);
        if (transaction != null) {
            transaction.beforeCommit();
        }
    }

    @Override
    public void beforeRollback(TransactionExecution execution) {
        FencedTransaction transaction = find(execution);
        if (transaction != null) {
            transaction.beforeRollback();
        }
    }

    @Override
    public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
        end(execution, failure, false);
    }

    @Override
    public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
        try {
            end(execution, failure, true);
        } catch (RuntimeException reason) {
            // Spring would skip the remaining listeners.
            listeners()
                    .dropWhile(other -> other != this)
                    .skip(1)
                    .forEach(other -> other.afterRollback(execution, failure));
            throw reason;
        }
    }

    private Stream<TransactionExecutionListener> listeners() {
        return ((ConfigurableTransactionManager) manager).getTransactionExecutionListeners().stream();
    }

    private static void end(TransactionExecution execution, @Nullable Throwable failure, boolean isRollback) {
        FencedTransaction transaction = find(execution);
        if (transaction == null) {
            return;
        }
        List<FencedTransaction> rest =
                open().stream().filter(other -> other != transaction).toList();
        if (rest.isEmpty()) {
            OPEN.remove();
        } else {
            OPEN.set(rest);
        }
        transaction.ended(!isRollback && failure == null, failure, isRollback);
    }

    private static @Nullable FencedTransaction find(TransactionExecution execution) {
        return open().stream().filter(open -> open.is(execution)).findFirst().orElse(null);
    }
}
