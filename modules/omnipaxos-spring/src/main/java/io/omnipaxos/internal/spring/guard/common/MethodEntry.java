package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.internal.spring.async.Coroutines;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/** Tells a run whether its method was entered and how it ended, which the advice between the guard and the method can hide. */
public final class MethodEntry {

    private static final String FIRST_STEP = MethodEntry.class.getName();

    private MethodEntry() {}

    /** Sets a step that runs once fencing has begun, so that no former holder can change what it reads. */
    public static void precedeWith(Runnable step, MethodInvocation invocation) {
        ((ProxyMethodInvocation) invocation).setUserAttribute(FIRST_STEP, step);
    }

    /** The invocation carries the run, because advice may continue it on another thread. */
    public static void reportTo(RunProgress progress, Guard guard, MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation ofProxy) {
            ofProxy.setUserAttribute(attribute(guard), progress);
        }
    }

    /** Calls the method. A job can also be run-once work. */
    public static @Nullable Object proceed(MethodInvocation invocation) throws Throwable {
        if (invocation instanceof ProxyMethodInvocation ofProxy
                && ofProxy.getUserAttribute(FIRST_STEP) instanceof Runnable step) {
            step.run();
        }
        Object result =
                enter(invocation, Guard.LEADER_ONLY, () -> enter(invocation, Guard.RUN_ONCE, invocation::proceed));
        return Execution.COROUTINES_PRESENT ? Coroutines.follow(invocation.getMethod(), result) : result;
    }

    private static @Nullable Object enter(MethodInvocation invocation, Guard guard, RunProgress.Body<Throwable> method)
            throws Throwable {
        return invocation instanceof ProxyMethodInvocation ofProxy
                        && ofProxy.getUserAttribute(attribute(guard)) instanceof RunProgress progress
                ? progress.enter(method)
                : method.call();
    }

    private static String attribute(Guard guard) {
        return guard == Guard.RUN_ONCE ? "io.omnipaxos.progress.run-once" : "io.omnipaxos.progress.job";
    }
}
