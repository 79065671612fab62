package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.grant.GrantedLock;
import io.omnipaxos.internal.guard.CallFencing;
import io.omnipaxos.internal.guard.Continuation;
import io.omnipaxos.internal.guard.FencedMethod;
import io.omnipaxos.internal.guard.JobRun;
import io.omnipaxos.internal.tenure.work.AdmittedWork;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Fences the transactions of guarded methods. Loads without Spring JDBC. Thread-safe. */
public final class Fencing implements CallFencing {

    /** For a context without the auto-configuration. */
    private static final Fencing ABSENT = new Fencing();

    static final boolean JDBC_PRESENT =
            ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", Fencing.class.getClassLoader());

    private final @Nullable FencingSettings settings;
    private final @Nullable TransactionManagers managers;

    private final AbandonedStatements abandonedStatements = new AbandonedStatements();
    private volatile boolean hasTasks;
    private volatile Runnable onUse = () -> {};

    private Fencing() {
        this.settings = null;
        this.managers = null;
    }

    /** @param initialization waits until migrations have run, and returns whether this node can run guarded methods at all */
    public Fencing(FencingSettings settings, ConfigurableListableBeanFactory beans, BooleanSupplier initialization) {
        this.settings = settings;
        this.managers = JDBC_PRESENT ? new TransactionManagers(settings, beans, initialization) : null;
    }

    /** Lets the transactions of a bean be fenced, if it is a transaction manager. */
    public static void listenTo(String beanName, Object bean) {
        if (JDBC_PRESENT) {
            ManagerListener.of(beanName, bean);
            UnfencedReactiveTransactions.listenTo(bean);
        }
    }

    /** Closes what {@link #listenTo} has opened for a transaction manager. */
    public static void close(String beanName, Object manager) {
        ManagerListener listener = JDBC_PRESENT ? ManagerListener.of(beanName, manager) : null;
        FencedDatabase database = listener == null ? null : listener.database();
        if (database != null) {
            database.close();
        }
    }

    /** Sets what runs whenever a fenced method or job is declared, and before each call of a fenced method. */
    public void onUse(Runnable action) {
        onUse = action;
    }

    public static Fencing of(BeanFactory beans) {
        return beans.getBeanProvider(Fencing.class).getIfAvailable(() -> ABSENT);
    }

    @Override
    public boolean hasTenants(ConfigurableListableBeanFactory beans) {
        return JDBC_PRESENT && TenantSelection.isInUse(beans);
    }

    @Override
    public @Nullable Object proceedAsLeader(
            MethodInvocation invocation, String name, Leadership leadership, long token, @Nullable JobRun run)
            throws Throwable {
        FencedMethod method = FencedMethod.of(invocation);
        if (!applies(method, method.asLeader()) || settings == null) {
            return invocation.proceed();
        }
        if (name.isEmpty()) {
            AdmittedWork.currentDependsOnToken();
        }
        return FencedCall.proceed(invocation::proceed, method, grant(settings, name, leadership, token, run));
    }

    @Override
    public @Nullable Object proceedAsTask(
            Class<?> type, Method task, String name, Leadership leadership, long token, Continuation call)
            throws Throwable {
        FencedMethod method = FencedMethod.of(type, task);
        TransactionManagers known = managers;
        if (!applies(method, method.asLeader()) || settings == null || known == null) {
            return call.proceed();
        }
        Grant grant = grant(settings, name, leadership, token, null);
        grant.blocksSuccessor = true;
        return FencedCall.proceed(
                () -> FencedCall.proceedToMethod(() -> known.proceedAsTask(call, method, grant), method, known),
                method,
                grant);
    }

    private Grant grant(
            FencingSettings settings, String name, Leadership leadership, long token, @Nullable JobRun run) {
        Resource resource =
                Resource.of(settings.clusterId(), name.isEmpty() ? Resource.Kind.LEADER : Resource.Kind.NAME, name);
        Grant grant = new Grant(settings, resource, token, () -> leadership.leaseState(token), run);
        // Any method of the leadership may be the first to raise its row.
        grant.endsFormerTransactions = run != null || hasTasks;
        grant.beans = managers == null ? null : managers.beans();
        return grant;
    }

    @Override
    public @Nullable Object proceedWithOwnLock(
            MethodInvocation invocation, FencedLock lock, BooleanSupplier endsWithTransaction) throws Throwable {
        return proceedWithLock(invocation, lock, null, endsWithTransaction);
    }

    @Override
    public @Nullable Object proceedWithLock(MethodInvocation invocation, FencedLock lock, @Nullable JobRun run)
            throws Throwable {
        return proceedWithLock(invocation, lock, run, () -> false);
    }

    private @Nullable Object proceedWithLock(
            MethodInvocation invocation, FencedLock lock, @Nullable JobRun run, BooleanSupplier endsWithTransaction)
            throws Throwable {
        FencedMethod method = FencedMethod.of(invocation);
        if (!applies(method, method.withLock()) || settings == null) {
            // This call includes the commit, after which the lock is released.
            return proceedAndReportInterrupt(invocation, invocation::proceed);
        }
        Resource resource = Resource.of(settings.clusterId(), Resource.Kind.LOCK, lock.key());
        Grant grant = new Grant(settings, resource, GrantedLock.tokenOf(lock), lock::leaseState, run);
        // A caller's transaction keeps the lock beyond the call.
        if (managers != null && ManagerListener.isOutsideTransactions() && managers.beginsWritingTransaction(method)) {
            grant.endsWithTransaction = endsWithTransaction;
        }
        return FencedCall.proceed(invocation::proceed, method, grant);
    }

    @Override
    public @Nullable Object proceedInTransaction(MethodInvocation invocation) throws Throwable {
        try {
            Object result = invocation.proceed();
            if (managers != null) {
                FencedCall.returned(FencedMethod.of(invocation), result);
            }
            return result;
        } finally {
            if (managers != null) {
                ManagerListener.open().forEach(FencedTransaction::rollBackIfIncomplete);
            }
        }
    }

    @Override
    public @Nullable Object proceedToMethod(MethodInvocation invocation, Continuation method) throws Throwable {
        TransactionManagers known = managers;
        return proceedAndReportInterrupt(
                invocation,
                known == null || Grant.current().isEmpty()
                        ? method
                        : () -> FencedCall.proceedToMethod(method, FencedMethod.of(invocation), known));
    }

    private @Nullable Object proceedAndReportInterrupt(MethodInvocation invocation, Continuation work)
            throws Throwable {
        try {
            return work.proceed();
        } catch (Exception failure) {
            if (managers != null) {
                abandonedStatements.check(invocation, failure);
            }
            throw failure;
        }
    }

    /**
     * Returns the fencing of a keyed job.
     *
     * @param type the class of its handler
     * @param call stands for the handler's method
     */
    public HandlerFencing ofHandler(String job, Class<?> type, Method call, boolean fenced, boolean transactional) {
        FencedMethod method = new FencedMethod(type, call, fenced, false, job, transactional, new AtomicBoolean());
        if (fenced && managers == null) {
            throw new OmniPaxosStartupException(List.of(method.withoutJdbc()));
        }
        return applies(method, fenced) && settings != null && managers != null
                ? new FencedHandler(job, method, settings, managers)
                : HandlerFencing.NONE;
    }

    private boolean applies(FencedMethod method, boolean explicit) {
        if (explicit && managers == null) {
            throw new IllegalStateException(method.withoutJdbc().description());
        }
        boolean applies = explicit || (managers != null && settings != null && settings.allMethods());
        if (applies) {
            onUse.run();
        }
        return applies;
    }

    @Override
    public List<StartupFault> check(Class<?> type, Method guarded, boolean reactive) {
        FencedMethod method = FencedMethod.of(type, guarded);
        if (managers == null) {
            return method.isExplicit() ? List.of(method.withoutJdbc()) : List.of();
        }
        if (!applies(method, method.isExplicit())) {
            return List.of();
        }
        // No listener sees a write without a transaction, or one on a thread that lacks the token.
        if (!reactive && managers.hasReactiveManager() && UnfencedThreads.runsReactiveCode(method)) {
            UnfencedReactiveTransactions.warn(
                    method, "runs reactive code, and the application has a ReactiveTransactionManager");
        }
        return managers.check(method, reactive);
    }

    @Override
    public List<StartupFault> checkTask(Class<?> type, Method task, boolean reactive) {
        FencedMethod method = FencedMethod.of(type, task);
        if (managers != null && applies(method, method.isExplicit())) {
            if (reactive && managers.hasReactiveManager()) {
                String finding = "is reactive or suspending, and the application has a ReactiveTransactionManager";
                if (method.isExplicit()) {
                    return TransactionManagers.cannotFenceReactive(method, "it " + finding);
                }
                UnfencedReactiveTransactions.warn(method, finding);
            }
            hasTasks = true;
            FencedCall.warnOfAutoCommit(method, managers.beans(), "writes outside a transaction");
        }
        return check(type, task, false);
    }
}
