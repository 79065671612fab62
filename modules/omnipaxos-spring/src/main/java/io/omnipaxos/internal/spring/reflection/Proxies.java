package io.omnipaxos.internal.spring.reflection;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.util.ClassUtils;

/** Looks behind Spring's proxies. */
public final class Proxies {

    private Proxies() {}

    /** Returns the singleton behind any number of proxies, or the bean itself. */
    public static Object targetOf(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : targetOf(target);
    }

    /** Returns the advice of one kind that the existing singletons of a class apply to a method, outermost first. */
    public static <A> List<A> adviceOf(SingletonBeanRegistry beans, Class<?> type, Method method, Class<A> kind) {
        return Stream.of(beans.getSingletonNames())
                // The names include beans in creation, which must not be exposed early.
                .filter(beans::containsSingleton)
                .map(beans::getSingleton)
                .filter(bean -> bean instanceof Advised && ClassUtils.getUserClass(targetOf(bean)) == type)
                .flatMap(bean -> Stream.iterate(bean, Advised.class::isInstance, AopProxyUtils::getSingletonTarget))
                .flatMap(proxy -> Stream.of(((Advised) proxy).getAdvisors()))
                .filter(advisor -> kind.isInstance(advisor.getAdvice()) && applies(advisor, type, method))
                .map(advisor -> kind.cast(advisor.getAdvice()))
                .toList();
    }

    private static boolean applies(Advisor advisor, Class<?> type, Method method) {
        Pointcut pointcut = advisor instanceof PointcutAdvisor selective ? selective.getPointcut() : Pointcut.TRUE;
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0
                && pointcut.getClassFilter().matches(type)
                && pointcut.getMethodMatcher().matches(method, type);
    }
}
