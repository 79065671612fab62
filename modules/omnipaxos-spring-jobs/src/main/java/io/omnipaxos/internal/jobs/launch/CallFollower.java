package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.runtime.RunCall;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.util.ClassUtils;

/**
 * Follows the call of a job to the executor of {@code @Async} and through a subscription. The guard alone sees only single attempts,
 * because it lies inside the advice that retries them.
 */
public final class CallFollower {

    private static final String ATTRIBUTE = RunCall.class.getName();
    private static final MethodInterceptor SUBMIT = CallFollower::submit;
    private static final MethodInterceptor EXECUTE = CallFollower::execute;

    private static final MethodInterceptor SUBSCRIBE =
            invocation -> ReactiveCalls.follow(invocation.proceed(), invocation.getMethod());

    private static final boolean REACTOR_PRESENT =
            ClassUtils.isPresent("reactor.core.publisher.Flux", CallFollower.class.getClassLoader());

    private CallFollower() {}

    /** Advises the bean's proxies, and returns whether one of them submits the method to an executor. */
    public static boolean follow(Method method, Object bean) {
        Execution execution = Execution.of(AopProxyUtils.ultimateTargetClass(bean), method);
        if ((execution.isPublisher() || execution == Execution.SUSPENDING)
                && REACTOR_PRESENT
                && bean instanceof Advised proxy
                && !proxy.isFrozen()
                && proxy.indexOf(SUBSCRIBE) < 0) {
            proxy.addAdvisor(0, new DefaultPointcutAdvisor(new WithTimer(), SUBSCRIBE));
        }
        return followToExecutor(method, bean);
    }

    private static boolean followToExecutor(Method method, @Nullable Object bean) {
        if (!(bean instanceof Advised proxy)) {
            return false;
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        Advisor[] advisors = proxy.getAdvisors();
        for (int index = 0; index < advisors.length; index++) {
            if (advisors[index] instanceof PointcutAdvisor async
                    && async.getAdvice() instanceof AsyncExecutionInterceptor
                    && async.getPointcut().getClassFilter().matches(type)
                    && async.getPointcut().getMethodMatcher().matches(method, type)) {
                if (!proxy.isFrozen() && proxy.indexOf(SUBMIT) < 0) {
                    proxy.addAdvisor(index + 1, new DefaultPointcutAdvisor(async.getPointcut(), EXECUTE));
                    proxy.addAdvisor(index, new DefaultPointcutAdvisor(async.getPointcut(), SUBMIT));
                }
                return true;
            }
        }
        return followToExecutor(method, AopProxyUtils.getSingletonTarget(bean));
    }

    /** Returns the run's call that an invocation belongs to, also on an executor that passes on no context. */
    public static @Nullable RunCall callOf(MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation ofProxy
                && ofProxy.getUserAttribute(ATTRIBUTE) instanceof RunCall submitted) {
            return submitted;
        }
        return CallObserver.of(invocation.getMethod(), false) instanceof RunCall call ? call : null;
    }

    private static @Nullable Object submit(MethodInvocation invocation) throws Throwable {
        if (CallObserver.of(invocation.getMethod(), false) instanceof RunCall call
                && invocation instanceof ProxyMethodInvocation ofProxy) {
            ofProxy.setUserAttribute(ATTRIBUTE, call);
        }
        return invocation.proceed();
    }

    private static @Nullable Object execute(MethodInvocation invocation) throws Throwable {
        return invocation instanceof ProxyMethodInvocation ofProxy
                        && ofProxy.getUserAttribute(ATTRIBUTE) instanceof RunCall call
                ? call.onExecutor(invocation)
                : invocation.proceed();
    }

    private static final class WithTimer extends StaticMethodMatcherPointcut {

        @Override
        public boolean matches(Method method, Class<?> type) {
            return TimerCalls.isScheduled(AopUtils.getMostSpecificMethod(method, type));
        }
    }
}
