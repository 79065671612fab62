package io.omnipaxos.internal.spring.propagation;

import io.omnipaxos.internal.spring.timers.AsyncCalls;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/** Carries the context across the advice of {@code @Async} in the invocation, which works with any executor. */
final class AsyncPropagation {

    private static final String ATTRIBUTE = WorkContext.class.getName();
    private static final MethodInterceptor CAPTURE = AsyncPropagation::capture;
    private static final MethodInterceptor RESTORE = AsyncPropagation::restore;

    private AsyncPropagation() {}

    static void addTo(Advised proxy) {
        if (proxy.isFrozen() || proxy.indexOf(CAPTURE) >= 0) {
            return;
        }
        Advisor[] advisors = proxy.getAdvisors();
        for (int index = advisors.length - 1; index >= 0; index--) {
            if (advisors[index] instanceof PointcutAdvisor async
                    && async.getAdvice() instanceof AsyncExecutionInterceptor) {
                proxy.addAdvisor(index + 1, new DefaultPointcutAdvisor(async.getPointcut(), RESTORE));
                proxy.addAdvisor(index, new DefaultPointcutAdvisor(async.getPointcut(), CAPTURE));
            }
        }
    }

    private static @Nullable Object capture(MethodInvocation invocation) throws Throwable {
        Method method = invocation.getMethod();
        Object target = invocation.getThis();
        if (target != null
                && method.getParameterCount() == 0
                && TimerCalls.isScheduled(AopUtils.getMostSpecificMethod(method, AopUtils.getTargetClass(target)))) {
            TimerCalls.remember(invocation);
        }
        WorkContext context = WorkContext.current();
        if (!context.isEmpty() && invocation instanceof ProxyMethodInvocation ofProxy) {
            ofProxy.setUserAttribute(ATTRIBUTE, context);
            AsyncCalls.submitted(method);
        }
        return invocation.proceed();
    }

    private static @Nullable Object restore(MethodInvocation invocation) throws Throwable {
        if (invocation instanceof ProxyMethodInvocation ofProxy
                && ofProxy.getUserAttribute(ATTRIBUTE) instanceof WorkContext context) {
            try (Admission.Scope _ = context.bind()) {
                try {
                    return invocation.proceed();
                } finally {
                    AsyncCalls.returned(invocation.getMethod());
                }
            }
        }
        return invocation.proceed();
    }
}
