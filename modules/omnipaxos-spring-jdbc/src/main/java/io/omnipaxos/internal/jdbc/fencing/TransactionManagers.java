package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.ForeignRowsException;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.UnsupportedException;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase.UnusableTableException;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.jdbc.fencing.transaction.TenantSelection;
import io.omnipaxos.internal.spring.call.CallFencing.StoredTime;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.transaction.DeclaredTransactions;
import io.omnipaxos.internal.spring.transaction.DeclaredTransactions.Declared;
import io.omnipaxos.spring.StartupFault;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

/** The transaction managers of a context, and whether they can fence its methods. Thread-safe. */
final class TransactionManagers {

    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionManagers.class);

    @SuppressWarnings("InlineFormatString")
    private static final String ALTERNATIVE =
            "Use a JDBC or JPA transaction manager on PostgreSQL, MariaDB, MySQL or H2. Otherwise remove"
                    + " %s or omnipaxos.fencing.all-methods, and pass the fencing token to the resource yourself.";

    private final FencingSettings settings;
    private final ConfigurableListableBeanFactory beans;
    private final BooleanSupplier initialization;
    private final DeclaredTransactions transactions;
    private final Map<FencedDatabase, Optional<SQLException>> checked = new ConcurrentHashMap<>();

    /** For methods without a transaction of their own, the database of the default manager, unless it depends on the caller. */
    private final Map<FencedMethod, FencedDatabase> defaults = new ConcurrentHashMap<>();

    private final Map<FencedMethod, Boolean> databaseUsers = new ConcurrentHashMap<>();

    TransactionManagers(
            FencingSettings settings, ConfigurableListableBeanFactory beans, BooleanSupplier initialization) {
        this.settings = settings;
        this.beans = beans;
        this.initialization = initialization;
        this.transactions = new DeclaredTransactions(beans);
    }

    /** Raises the row for a method that has no transaction yet, so that what it reads until then is current. */
    void raiseAhead(FencedMethod method, Grant grant) {
        FencedDatabase database = defaults.get(method);
        if (database != null && !grant.databases.contains(database)) {
            try {
                database.raise(grant, null);
            } catch (SQLException failure) {
                throw FencedDatabase.translate(failure);
            }
        }
    }

    boolean beginsWritingTransaction(FencedMethod method) {
        TransactionAttribute attribute = transaction(method);
        return attribute != null && !attribute.isReadOnly();
    }

    /** Whether an explicit rule, such as {@code noRollbackFor}, commits the method's transaction after this exception. */
    boolean commitsDespite(FencedMethod method, Throwable failure) {
        return declared(method)
                .anyMatch(each -> each.attribute() instanceof RuleBasedTransactionAttribute attribute
                        && !attribute.rollbackOn(failure)
                        && attribute.getRollbackRules().stream()
                                .anyMatch(rule ->
                                        rule instanceof NoRollbackRuleAttribute && rule.getDepth(failure) >= 0));
    }

    /** Returns null unless an annotation or option always gives the method a transaction. */
    private @Nullable TransactionAttribute transaction(FencedMethod method) {
        if (method.keyedJob() != null) {
            return method.isTransactionalHandler() ? new DefaultTransactionAttribute() : null;
        }
        return transactions.annotated(method.type(), method.method());
    }

    private Stream<Declared> declared(FencedMethod method) {
        return method.keyedJob() != null ? Stream.empty() : transactions.all(method.type(), method.method()).stream();
    }

    /** Looks for a stored time in the database of a method's own transaction. Returns null if there is none, or it cannot tell. */
    @Nullable
    StoredTime storedTime(FencedMethod method, String job, long time) {
        FencedDatabase database =
                beginsWritingTransaction(method) && !TenantSelection.isInUse(beans) ? usableDatabaseOf(method) : null;
        if (database == null || database.lacksTable()) {
            return null;
        }
        Resource times = Resource.of(settings.timesId(), Resource.Kind.JOB, job);
        try {
            return new StoredTime(
                    settings.table() + " " + times.id(),
                    database.execute(settings, null, rows -> rows.hasTime(times, time)));
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("The fencing table cannot tell whether {} has committed", job, failure);
            return null;
        }
    }

    /** Waits until migrations have run, and returns whether this node can run guarded methods at all. */
    boolean canRun() {
        return initialization.getAsBoolean();
    }

    /** Returns the database of a method's manager, if {@link #check} has not found it unusable. */
    @Nullable
    FencedDatabase usableDatabaseOf(FencedMethod method) {
        TransactionManager manager = canRun() ? managerOf(method) : null;
        FencedDatabase database =
                manager == null ? null : database(manager.getClass().getSimpleName(), manager);
        SQLException failure = database == null
                ? null
                : checked.getOrDefault(database, Optional.empty()).orElse(null);
        return failure instanceof UnusableTableException || failure instanceof UnsupportedException ? null : database;
    }

    /** Whether a method is transactional, or its code shows a transaction or a write. A hint only: it decides what is prepared ahead. */
    boolean usesDatabase(FencedMethod method) {
        Boolean known = databaseUsers.get(method);
        if (known == null) {
            known = transaction(method) != null || DatabaseUse.isShownBy(method, beans);
            databaseUsers.put(method, known);
        }
        return known;
    }

    @SuppressWarnings("ReferenceEquality")
    List<StartupFault> check(FencedMethod method, boolean reactive, boolean isStrict) {
        TransactionAttribute attribute = transaction(method);
        if (!isStrict && !usesDatabase(method)) {
            return List.of();
        }
        boolean isRequired = method.isExplicit() || (isStrict && attribute != null && !attribute.isReadOnly());
        if (reactive && isStrict) {
            return isRequired
                    ? cannotFenceReactive(method, "it is reactive or suspending")
                    : check(method, true, false);
        }
        List<StartupFault> ofThreads =
                method.isExplicit() && method.keyedJob() == null ? UnfencedThreads.check(method) : List.of();
        if (!ofThreads.isEmpty()) {
            return ofThreads;
        }
        if (!canRun()) {
            return List.of();
        }
        // A parent context may lack the post-processor.
        Map<String, TransactionManager> all =
                BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, TransactionManager.class);
        long fenceable = all.entrySet().stream()
                .filter(manager -> database(manager.getKey(), manager.getValue()) != null)
                .count();
        if (fenceable == 0) {
            return isRequired ? cannotFence(method, "there is no JDBC or JPA transaction manager") : List.of();
        }
        TransactionManager manager = managerOf(method);
        FencedDatabase database =
                manager == null ? null : database(manager.getClass().getSimpleName(), manager);
        if (database == null) {
            // Without @Transactional, the method may choose any manager.
            return isRequired && manager != null && attribute != null
                    ? cannotFence(method, "its " + manager.getClass().getSimpleName() + " has no DataSource")
                    : List.of();
        }
        if (TenantSelection.isRouting(database.dataSource())) {
            return List.of();
        }
        SQLException failure = checked.computeIfAbsent(database, this::check).orElse(null);
        if (failure instanceof ForeignRowsException foreign) {
            return List.of(foreign.fault());
        }
        if (failure instanceof UnusableTableException unusable) {
            boolean isOnlyRead = attribute != null && attribute.isReadOnly();
            // The first write is refused anyway. A further database is often only read.
            boolean mayNeedNone = !isStrict
                    && (unusable.isReadOnly()
                            || settings.isAlone().getAsBoolean()
                            || manager != transactions.manager(method.type(), null));
            return isOnlyRead || mayNeedNone || (attribute == null && all.size() > 1)
                    ? List.of()
                    : List.of(unusable.fault());
        }
        if (failure instanceof UnsupportedException) {
            return isRequired && (attribute != null || all.size() == 1)
                    ? cannotFence(method, String.valueOf(failure.getMessage()))
                    : List.of();
        }
        if (attribute == null && !reactive) {
            defaults.put(method, database);
        }
        return List.of();
    }

    private Optional<SQLException> check(FencedDatabase database) {
        try {
            database.check(settings);
            return Optional.empty();
        } catch (UnusableTableException | UnsupportedException failure) {
            return Optional.of(failure);
        } catch (SQLException | RuntimeException failure) {
            LOGGER.warn(
                    "The fencing table {} could not be checked at startup. It is checked by the first fenced transaction: {}",
                    settings.table(),
                    failure.toString());
            return Optional.of(new SQLException(failure));
        }
    }

    boolean hasReactiveManager() {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ReactiveTransactionManager.class).length > 0;
    }

    static List<StartupFault> cannotFenceReactive(FencedMethod method, String reason) {
        return List.of(new StartupFault(
                "The transactions of " + method + " cannot be fenced: " + reason,
                "Remove " + method.declaration()
                        + " or omnipaxos.fencing.all-methods. JDBC and JPA are then fenced as by default. R2DBC gets only a check of"
                        + " the lease, so compare the fencing token in its statements."));
    }

    private static List<StartupFault> cannotFence(FencedMethod method, String reason) {
        return List.of(new StartupFault(
                "The transactions of " + method + " cannot be fenced: " + reason,
                ALTERNATIVE.formatted(method.declaration())));
    }

    private static @Nullable FencedDatabase database(String name, TransactionManager manager) {
        AfterCommitTasks.addTo(manager);
        ManagerListener listener = ManagerListener.of(name, manager);
        return listener == null ? null : listener.database();
    }

    @Nullable
    TransactionManager managerOf(FencedMethod method) {
        return transactions.manager(method.type(), declared(method).findFirst().orElse(null));
    }
}
