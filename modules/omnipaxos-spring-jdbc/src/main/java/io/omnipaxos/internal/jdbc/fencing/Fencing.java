package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings.Mode;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedDatabase;
import io.omnipaxos.internal.jdbc.fencing.transaction.FencedTransaction;
import io.omnipaxos.internal.jdbc.fencing.transaction.ManagerListener;
import io.omnipaxos.internal.jdbc.fencing.transaction.TenantSelection;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.call.TokenFencing;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Fences the transactions of guarded methods. Loads without Spring JDBC. Thread-safe. */
public final class Fencing implements CallFencing {

    /** For a context without the auto-configuration. */
    private static final Fencing ABSENT = new Fencing();

    private final @Nullable FencingSettings settings;
    private final @Nullable TransactionManagers managers;

    private volatile boolean hasTasks;
    private volatile Runnable onUse = () -> {};

    private Fencing() {
        this.settings = null;
        this.managers = null;
    }

    /** @param initialization waits until migrations have run, and returns whether this node can run guarded methods at all */
    public Fencing(FencingSettings settings, ConfigurableListableBeanFactory beans, BooleanSupplier initialization) {
        this.settings = settings;
        this.managers = SpringJdbc.IS_PRESENT ? new TransactionManagers(settings, beans, initialization) : null;
    }

    /** Lets the transactions of a bean be fenced, if it is a transaction manager. */
    public static void listenTo(String beanName, Object bean) {
        if (SpringJdbc.IS_PRESENT) {
            ManagerListener.of(beanName, bean);
            UnfencedReactiveTransactions.listenTo(bean);
        }
        LeaseCheck.addTo(bean);
    }

    /** Closes what {@link #listenTo} has opened for a transaction manager. */
    public static void close(String beanName, Object manager) {
        ManagerListener listener = SpringJdbc.IS_PRESENT ? ManagerListener.of(beanName, manager) : null;
        FencedDatabase database = listener == null ? null : listener.database();
        if (database != null) {
            database.close();
        }
    }

    /** Sets what runs whenever a method or job with fenced transactions is declared, and before each strictly fenced call. */
    public void onUse(Runnable action) {
        onUse = action;
    }

    public static Fencing of(BeanFactory beans) {
        return beans.getBeanProvider(Fencing.class).getIfAvailable(() -> ABSENT);
    }

    @Override
    public boolean hasTenants(ConfigurableListableBeanFactory beans) {
        return SpringJdbc.IS_PRESENT && TenantSelection.isInUse(beans);
    }

    @Override
    public @Nullable StoredTime storedTime(Class<?> type, Method guarded, String job, long time) {
        FencedMethod method = FencedMethod.of(type, guarded);
        return managers == null || modeOf(method, method.withLock()) == Mode.OFF
                ? null
                : managers.storedTime(method, job, time);
    }

    @Override
    public @Nullable Object proceedAsLeader(
            MethodInvocation invocation, String name, Leadership leadership, long token, @Nullable JobRun run)
            throws Throwable {
        FencedMethod method = FencedMethod.of(invocation);
        Mode mode = modeOf(method, method.asLeader());
        if (mode == Mode.OFF) {
            return invocation.proceed();
        }
        return proceed(invocation::proceed, method, admit(method, mode, name, leadership, token, run));
    }

    @Override
    public boolean isPartOfAwaitedRun(MethodInvocation invocation, long token) {
        FencedMethod method = FencedMethod.of(invocation);
        return modeOf(method, method.asLeader()) == Mode.DEFAULT
                && Grant.current().stream()
                        .anyMatch(grant -> grant.run != null
                                && grant.token == token
                                && grant.isInMethod.get()
                                && Grant.outlastsLeadership(grant.run, grant.isStrict)
                                && grant.isHeld());
    }

    @Override
    public TokenFencing ofAdmission(
            @Nullable FencedMethod method, String name, Leadership leadership, long token, @Nullable JobRun run) {
        return isOff(method)
                ? TokenFencing.NONE
                : new BoundGrant(admit(method, Mode.DEFAULT, name, leadership, token, run));
    }

    private Grant admit(
            @Nullable FencedMethod method,
            Mode mode,
            String name,
            Leadership leadership,
            long token,
            @Nullable JobRun run) {
        if (run != null && Grant.outlastsLeadership(run, mode == Mode.STRICT)) {
            // The successor raises the row of the leadership at once, but that of the job only with its next run.
            return grant(mode, Resource.Kind.JOB, run.jobName(), token, () -> leadership.leaseState(token), run);
        }
        // A first transaction at the end of long work would be too late to extend the lease.
        if (name.isEmpty()
                && (mode == Mode.STRICT || (managers != null && method != null && managers.usesDatabase(method)))) {
            AdmittedWork.currentDependsOnToken();
        }
        return grant(mode, name, leadership, token, run);
    }

    @Override
    public @Nullable Object proceedAsTask(
            Class<?> type, Method task, String name, Leadership leadership, long token, Continuation call)
            throws Throwable {
        FencedMethod method = FencedMethod.of(type, task);
        Mode mode = modeOf(method, method.asLeader());
        if (mode == Mode.OFF) {
            return call.proceed();
        }
        TransactionManagers known = managers;
        Grant grant = grant(mode, name, leadership, token, null);
        grant.blocksSuccessor = true;
        return proceed(known == null ? call : () -> FencedCall.proceedToMethod(call, method, known), method, grant);
    }

    @Override
    public @Nullable Object proceedAsCallback(
            Class<?> type, Method callback, String name, Leadership leadership, long token, Continuation call)
            throws Throwable {
        FencedMethod method = FencedMethod.of(type, callback);
        // Never strict, because the threads that a callback starts may outlast many leaderships.
        return isOff(method)
                ? call.proceed()
                : proceed(call, method, grant(Mode.DEFAULT, name, leadership, token, null));
    }

    private @Nullable Object proceed(Continuation call, FencedMethod method, Grant grant) throws Throwable {
        return managers == null
                ? FencedCall.proceed(call, method, grant)
                : FencedCall.proceedAfresh(call, method, grant, managers);
    }

    private Grant grant(Mode mode, String name, Leadership leadership, long token, @Nullable JobRun run) {
        Resource.Kind kind = name.isEmpty() ? Resource.Kind.LEADER : Resource.Kind.NAME;
        Grant grant = grant(mode, kind, name, token, () -> leadership.leaseState(token), run);
        // Any method of the leadership may be the first to raise its row.
        grant.endsFormerTransactions = run != null || hasTasks;
        return grant;
    }

    private Grant grant(
            Mode mode, Resource.Kind kind, String name, long token, Supplier<LeaseState> lease, @Nullable JobRun run) {
        FencingSettings known = Objects.requireNonNull(settings);
        return new Grant(known, Resource.of(known.clusterId(), kind, name), token, lease, run, mode == Mode.STRICT);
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
        Mode mode = modeOf(method, method.withLock());
        if (mode == Mode.OFF) {
            return invocation.proceed();
        }
        Grant grant = grant(mode, Resource.Kind.LOCK, lock.key(), lock.fencingToken(), lock::leaseState, run);

        // A caller's transaction keeps the lock beyond the call.
        if (managers != null && ManagerListener.isOutsideTransactions() && managers.beginsWritingTransaction(method)) {
            grant.endsWithTransaction = endsWithTransaction;
        }
        return proceed(invocation::proceed, method, grant);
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
        return managers == null || Grant.current().isEmpty()
                ? method.proceed()
                : FencedCall.proceedToMethod(method, FencedMethod.of(invocation), managers);
    }

    @Override
    public TokenFencing ofLock(@Nullable FencedMethod method, FencedLock lock) {
        return isOff(method)
                ? TokenFencing.NONE
                : new BoundGrant(grant(
                        Mode.DEFAULT, Resource.Kind.LOCK, lock.key(), lock.fencingToken(), lock::leaseState, null));
    }

    /** For work that is never fenced strictly. */
    private boolean isOff(@Nullable FencedMethod method) {
        return settings == null
                || !CurrentTransaction.SUPPORTED
                || Boolean.FALSE.equals(settings.allMethods())
                || (method != null && method.isUnfenced());
    }

    /** Returns the fencing of a keyed job, whose handler the method stands for. */
    public HandlerFencing ofHandler(FencedMethod method) {
        if (method.isExplicit() && managers == null) {
            throw new OmniPaxosStartupException(List.of(method.withoutJdbc()));
        }
        return declare(method) && settings != null && managers != null
                ? new FencedHandler(Objects.requireNonNull(method.keyedJob()), method, settings, managers)
                : HandlerFencing.NONE;
    }

    /** @param isRequested whether the annotation has {@code fenced = true} */
    private Mode modeOf(FencedMethod method, boolean isRequested) {
        if (isRequested && managers == null) {
            throw new IllegalStateException(method.withoutJdbc().description());
        }
        Mode mode = settings == null || !CurrentTransaction.SUPPORTED ? Mode.OFF : settings.modeOf(method, isRequested);
        if (mode == Mode.STRICT && managers == null) {
            return Mode.DEFAULT;
        }
        if (mode == Mode.STRICT) {
            onUse.run();
        }
        return mode;
    }

    /** Returns whether a method is fenced. */
    private boolean declare(FencedMethod method) {
        Mode mode = modeOf(method, method.isExplicit());
        if (mode == Mode.DEFAULT && managers != null && managers.usesDatabase(method)) {
            onUse.run();
        }
        if (mode != Mode.OFF) {
            Grant.expect();
        }
        return mode != Mode.OFF;
    }

    @Override
    public List<StartupFault> check(Class<?> type, Method guarded, boolean reactive) {
        FencedMethod method = FencedMethod.of(type, guarded);
        if (managers == null) {
            return method.isExplicit() ? List.of(method.withoutJdbc()) : List.of();
        }
        if (!declare(method) || settings == null) {
            return List.of();
        }
        // No listener sees a write without a transaction, or one on a thread that lacks the token.
        if (!reactive
                && settings.isStrict(method)
                && managers.hasReactiveManager()
                && UnfencedThreads.runsReactiveCode(method)) {
            UnfencedReactiveTransactions.warn(
                    method, "runs reactive code, and the application has a ReactiveTransactionManager");
        }
        return managers.check(method, reactive, settings.isStrict(method));
    }

    @Override
    public List<StartupFault> checkTask(Class<?> type, Method task, boolean reactive) {
        FencedMethod method = FencedMethod.of(type, task);
        if (managers != null && settings != null && declare(method)) {
            if (reactive && settings.isStrict(method) && managers.hasReactiveManager()) {
                String finding = "is reactive or suspending, and the application has a ReactiveTransactionManager";
                if (method.isExplicit()) {
                    return TransactionManagers.cannotFenceReactive(method, "it " + finding);
                }
                UnfencedReactiveTransactions.warn(method, finding);
            }
            hasTasks = true;
        }
        return check(type, task, false);
    }

    @Override
    public List<StartupFault> checkCallback(Class<?> type, Method callback) {
        FencedMethod method = FencedMethod.of(type, callback).withoutRequest();
        return managers == null || !declare(method) ? List.of() : managers.check(method, false, false);
    }
}
