package io.omnipaxos.internal.spring.call;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Fences nothing, and rejects a method that asks for it. */
final class NoFencing implements CallFencing {

    @Override
    public TokenFencing ofAdmission(
            @Nullable FencedMethod method, String name, Leadership leadership, long token, @Nullable JobRun run) {
        return TokenFencing.NONE;
    }

    @Override
    public TokenFencing ofLock(@Nullable FencedMethod method, FencedLock lock) {
        return TokenFencing.NONE;
    }

    @Override
    public @Nullable Object proceedAsLeader(
            MethodInvocation invocation, String name, Leadership leadership, long token, @Nullable JobRun run)
            throws Throwable {
        return unfenced(FencedMethod.of(invocation), invocation::proceed);
    }

    @Override
    public boolean isPartOfAwaitedRun(MethodInvocation invocation, long token) {
        return false;
    }

    @Override
    public @Nullable Object proceedAsTask(
            Class<?> type, Method task, String name, Leadership leadership, long token, Continuation call)
            throws Throwable {
        return unfenced(FencedMethod.of(type, task), call);
    }

    @Override
    public @Nullable Object proceedAsCallback(
            Class<?> type, Method callback, String name, Leadership leadership, long token, Continuation call)
            throws Throwable {
        return call.proceed();
    }

    @Override
    public @Nullable Object proceedWithLock(MethodInvocation invocation, FencedLock lock, @Nullable JobRun run)
            throws Throwable {
        return unfenced(FencedMethod.of(invocation), invocation::proceed);
    }

    @Override
    public @Nullable Object proceedWithOwnLock(
            MethodInvocation invocation, FencedLock lock, BooleanSupplier endsWithTransaction) throws Throwable {
        return unfenced(FencedMethod.of(invocation), invocation::proceed);
    }

    @Override
    public @Nullable Object proceedInTransaction(MethodInvocation invocation) throws Throwable {
        return invocation.proceed();
    }

    @Override
    public @Nullable Object proceedToMethod(MethodInvocation invocation, Continuation method) throws Throwable {
        return method.proceed();
    }

    @Override
    public List<StartupFault> check(Class<?> type, Method guarded, boolean reactive) {
        FencedMethod method = FencedMethod.of(type, guarded);
        return method.isExplicit() ? List.of(method.withoutJdbc()) : List.of();
    }

    @Override
    public List<StartupFault> checkTask(Class<?> type, Method task, boolean reactive) {
        return check(type, task, false);
    }

    @Override
    public List<StartupFault> checkCallback(Class<?> type, Method callback) {
        return List.of();
    }

    @Override
    public @Nullable StoredTime storedTime(Class<?> type, Method guarded, String job, long time) {
        return null;
    }

    @Override
    public boolean hasTenants(ConfigurableListableBeanFactory beans) {
        return false;
    }

    private static @Nullable Object unfenced(FencedMethod method, Continuation call) throws Throwable {
        if (method.isExplicit()) {
            throw new IllegalStateException(method.withoutJdbc().description());
        }
        return call.proceed();
    }
}
