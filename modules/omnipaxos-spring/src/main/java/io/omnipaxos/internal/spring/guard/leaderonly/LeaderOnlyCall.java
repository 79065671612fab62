package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.checks.LeaderOnlyMethod;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import java.lang.reflect.Proxy;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.util.ClassUtils;

/**
 * One invocation of a leader-only method.
 *
 * @param name the resolved name of its leadership, which is empty for the cluster's
 */
record LeaderOnlyCall(MethodInvocation invocation, LeaderOnlyMethod method, String name) {

    /** Returns whether the method's own {@code @Scheduled} annotation has caused this call. */
    boolean isByTimer() {
        return method.scheduled() && TimerCalls.includes(invocation);
    }

    BeanMethod beanMethod() {
        return new BeanMethod(invocation.getThis(), invocation.getMethod());
    }

    boolean isBlocking() {
        return method.execution() == Execution.IMMEDIATE;
    }

    String describe() {
        Class<?> type = LeaderOnlyRules.typeOf(invocation);
        Class<?> written = Proxy.isProxyClass(type) ? invocation.getMethod().getDeclaringClass() : type;
        return ClassUtils.getUserClass(written).getSimpleName() + "."
                + invocation.getMethod().getName() + "()";
    }
}
