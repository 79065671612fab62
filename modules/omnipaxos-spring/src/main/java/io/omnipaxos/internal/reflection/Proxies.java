package io.omnipaxos.internal.reflection;

import org.springframework.aop.framework.AopProxyUtils;

/** Looks behind Spring's proxies. */
public final class Proxies {

    private Proxies() {}

    /** Returns the singleton behind any number of proxies, or the bean itself. */
    public static Object targetOf(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : targetOf(target);
    }
}
