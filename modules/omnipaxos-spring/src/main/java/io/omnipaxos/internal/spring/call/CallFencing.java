package io.omnipaxos.internal.spring.call;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Fences the transactions of guarded calls. The guards know fencing only through this interface. Thread-safe. */
public interface CallFencing {

    /** For a context without the auto-configuration. It rejects a method that asks for fencing. */
    CallFencing UNAVAILABLE = new NoFencing();

    static CallFencing of(BeanFactory beans) {
        return beans.getBeanProvider(CallFencing.class).getIfAvailable(() -> UNAVAILABLE);
    }

    /**
     * Continues an admitted leader-only call, outside its transaction.
     *
     * @param name empty for the cluster's leadership
     * @param run the job's run if this is its own call
     */
    @Nullable
    Object proceedAsLeader(
            MethodInvocation invocation, String name, Leadership leadership, long token, @Nullable JobRun run)
            throws Throwable;

    /** Whether a leader-only call is part of a run that its successor waits for, and whose grant fences the call too. */
    boolean isPartOfAwaitedRun(MethodInvocation invocation, long token);

    /** Continues the admitted call of a leader task, which has no guard and no transaction around it. */
    @Nullable
    Object proceedAsTask(Class<?> type, Method task, String name, Leadership leadership, long token, Continuation call)
            throws Throwable;

    /** Continues an elected callback. Its first read fences out the former leader, who could otherwise change what it loads. */
    @Nullable
    Object proceedAsCallback(
            Class<?> type, Method callback, String name, Leadership leadership, long token, Continuation call)
            throws Throwable;

    /**
     * Continues an exclusive call that has its lock, outside its transaction. With a run, the method's own transaction commits only
     * once for its time.
     */
    @Nullable
    Object proceedWithLock(MethodInvocation invocation, FencedLock lock, @Nullable JobRun run) throws Throwable;

    /**
     * As {@link #proceedWithLock}, and lets the method's transaction release the lock with its commit.
     *
     * @param endsWithTransaction whether only the transaction's advice lies between the lock and the method, and the lock is
     *     released when the call returns
     */
    @Nullable
    Object proceedWithOwnLock(MethodInvocation invocation, FencedLock lock, BooleanSupplier endsWithTransaction)
            throws Throwable;

    /**
     * Returns the fencing of an admission whose work is not one blocking call.
     *
     * @param method the reactive or suspending method, or null if the application binds the admission itself
     */
    TokenFencing ofAdmission(
            @Nullable FencedMethod method, String name, Leadership leadership, long token, @Nullable JobRun run);

    /** As {@link #ofAdmission}, for a lock. */
    TokenFencing ofLock(@Nullable FencedMethod method, FencedLock lock);

    /** Continues a guarded call directly within its transaction. Other advice may still retry the method, or catch its exception. */
    @Nullable
    Object proceedInTransaction(MethodInvocation invocation) throws Throwable;

    /** Continues a guarded call directly before its method, and so within its transaction. */
    @Nullable
    Object proceedToMethod(MethodInvocation invocation, Continuation method) throws Throwable;

    /**
     * Returns why a guarded method cannot be fenced as it should, and prepares the table that it needs.
     *
     * @param reactive whether it returns a publisher or suspends
     */
    List<StartupFault> check(Class<?> type, Method guarded, boolean reactive);

    /** As {@link #check}, for a leader task. */
    List<StartupFault> checkTask(Class<?> type, Method task, boolean reactive);

    /** As {@link #check}, for an elected callback. */
    List<StartupFault> checkCallback(Class<?> type, Method callback);

    /**
     * Whether a fencing table has the row that a run's own transaction writes.
     *
     * @param place differs if the settings lead to another row
     */
    record StoredTime(String place, boolean exists) {}

    /** Looks for that row in the database of a method with a lock. Returns null if that cannot be done. */
    @Nullable
    StoredTime storedTime(Class<?> type, Method guarded, String job, long time);

    /** Returns whether the calling thread's state can select the database or schema of a transaction. */
    boolean hasTenants(ConfigurableListableBeanFactory beans);
}
