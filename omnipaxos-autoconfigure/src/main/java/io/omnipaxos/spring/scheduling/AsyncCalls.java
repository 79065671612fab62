package io.omnipaxos.spring.scheduling;

import io.omnipaxos.spring.guard.CallObserver;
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
import org.springframework.aop.support.DefaultPointcutAdvisor;

/** Follows the call of a job to the executor of {@code @Async}, where the guard alone would see only single attempts. */
final class AsyncCalls {

    private static final String ATTRIBUTE = RunCall.class.getName();
    private static final MethodInterceptor SUBMIT = AsyncCalls::submit;
    private static final MethodInterceptor EXECUTE = AsyncCalls::execute;

    private AsyncCalls() {}

    /** Advises each proxy of the bean that submits the method to an executor, and returns whether there is one. */
    static boolean follow(Method method, @Nullable Object bean) {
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
        return follow(method, AopProxyUtils.getSingletonTarget(bean));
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
}
