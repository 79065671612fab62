package io.omnipaxos.internal.integration.adapters;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * Keeps the context from starting leader-only components. An explicit start ignores {@code autoStartup}, and the start methods
 * of most components are final, so a proxy cannot replace the bean. Instead, the context's lifecycle processor gets a view of
 * the bean factory in which these beans have stand-ins. The processor keeps its class and its settings.
 */
final class ContextStarts {

    private static final Logger LOGGER = LoggerFactory.getLogger(ContextStarts.class);

    private final ConfigurableListableBeanFactory beanFactory;
    private final Runnable beforeStop;
    private final Set<String> beanNames = ConcurrentHashMap.newKeySet();
    private final Set<String> stoppedAfterDrain = ConcurrentHashMap.newKeySet();
    private final Map<Object, ContainerRegistry> registries = new ConcurrentHashMap<>();

    private volatile boolean installed;

    /** @param beforeStop called before the context stops a leader-only component */
    ContextStarts(ConfigurableListableBeanFactory beanFactory, Runnable beforeStop) {
        this.beanFactory = beanFactory;
        this.beforeStop = beforeStop;
    }

    void excludeBean(String beanName) {
        beanNames.add(beanName);
    }

    /** The context would stop the bean while the handover still waits for the work that uses it. */
    void excludeFromStops(String beanName) {
        stoppedAfterDrain.add(beanName);
    }

    /** Treats a bean like the one that starts and stops it. */
    void excludePart(String beanName, String owner) {
        excludeBean(beanName);
        if (stoppedAfterDrain.contains(owner)) {
            excludeFromStops(beanName);
        }
    }

    void excludeContainer(Object registry, SmartLifecycle container, String description) {
        if (registry instanceof SmartLifecycle lifecycle) {
            ContainerRegistry known = registries.computeIfAbsent(registry, key -> new ContainerRegistry(lifecycle));
            known.exclude(container);
            if (!known.canExclude()) {
                warn(
                        description,
                        "the state of " + registry.getClass().getName() + " is not accessible",
                        "Use the version of that library which a supported Spring Boot release manages");
            }
        }
    }

    /** Takes effect from the next start or stop. Warns of another kind of processor. */
    void install() {
        String name = AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME;
        Object processor = beanFactory.getSingleton(name);
        if (installed || processor == null) {
            return;
        }
        installed = true;
        try {
            if (processor instanceof DefaultLifecycleProcessor standard) {
                standard.setBeanFactory(proxy(ConfigurableListableBeanFactory.class, beanFactory, this::lookUp));
                return;
            }
        } catch (ClassCastException refused) {
            LOGGER.debug("The lifecycle processor requires a specific class of bean factory", refused);
        }
        warn(
                "the leader-only components",
                "the bean '" + name + "' cannot be told to skip them",
                "Use a plain DefaultLifecycleProcessor");
    }

    private static void warn(String components, String reason, String action) {
        LOGGER.warn(
                "An explicit start of the context also starts {} on a follower for a moment, because {}. {}",
                components,
                reason,
                action);
    }

    private @Nullable Object lookUp(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        if (!call.getMethod().getName().equals("getBean") || !(result instanceof SmartLifecycle bean)) {
            return result;
        }
        if (call.getArguments()[0] instanceof String name && beanNames.contains(name)) {
            SmartLifecycle standIn = standIn(bean, () -> {});
            return stoppedAfterDrain.contains(name)
                    ? proxy(
                            SmartLifecycle.class,
                            standIn,
                            each -> each.getMethod().getName().equals("isRunning") ? false : each.proceed())
                    : standIn;
        }
        ContainerRegistry registry = registries.get(bean);
        return registry == null ? bean : standIn(bean, registry::startOthers);
    }

    private SmartLifecycle standIn(SmartLifecycle bean, Runnable start) {
        return proxy(SmartLifecycle.class, bean, call -> {
            String method = call.getMethod().getName();
            if (method.equals("start")) {
                start.run();
                return null;
            }
            if (method.equals("stop")) {
                beforeStop.run();
            }
            return call.proceed();
        });
    }

    private <T> T proxy(Class<T> type, T target, MethodInterceptor interceptor) {
        ProxyFactory proxy = new ProxyFactory(type, interceptor);
        proxy.setTarget(target);
        return type.cast(proxy.getProxy(beanFactory.getBeanClassLoader()));
    }
}
