package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.CannotLoadBeanClassException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Hands the beans with {@link LeaderLifecycle} to {@link LeaderLifecycles}, and keeps the context from starting them.
 *
 * <p>A bean's {@code autoStartup} property is set to false; a bean without one gets a proxy. A lazy bean is created at
 * startup.
 */
public final class LeaderLifecyclePostProcessor
        implements BeanPostProcessor, BeanFactoryAware, SmartInitializingSingleton, AopInfrastructureBean {

    private static final String STATE_ORDER =
            "Write @LeaderLifecycle(usedByWork = true) if leader-only work uses it, so that it stops"
                    + " after that work. Write @LeaderLifecycle(stopsWork = true) if it feeds that work, so that it stops first.";

    private final Supplier<LeaderLifecycles> lifecycles;

    /** The annotations of the beans that are being initialized. */
    private final Map<String, LeaderLifecycle> annotations = new ConcurrentHashMap<>();

    /** Those of these beans that are listener containers. */
    private final Map<String, GroupMember> containers = new ConcurrentHashMap<>();

    /** Whether it is known which beans are injected into others. */
    private volatile boolean singletonsExist;

    private final List<Runnable> undecided = new CopyOnWriteArrayList<>();
    private @Nullable ConfigurableListableBeanFactory beanFactory;

    public LeaderLifecyclePostProcessor(Supplier<LeaderLifecycles> lifecycles) {
        this.lifecycles = lifecycles;
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beanFactory = (ConfigurableListableBeanFactory) beanFactory;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (beanFactory == null || !beanFactory.containsBeanDefinition(beanName)) {
            return bean;
        }
        BeanDefinition definition = beanFactory.getMergedBeanDefinition(beanName);
        LeaderLifecycle annotation = findAnnotation(definition, bean);
        if (annotation == null) {
            return bean;
        }
        if (!(bean instanceof SmartLifecycle component) || bean instanceof FactoryBean || !definition.isSingleton()) {
            throw unsupported(beanName);
        }
        if (annotation.usedByWork() && annotation.stopsWork()) {
            throw fault(beanName, "has both usedByWork and stopsWork", STATE_ORDER);
        }
        annotations.put(beanName, annotation);
        lifecycles.get().contextStarts().excludeBean(beanName);
        ListenerContainers.protect(describe(beanName), component, group(beanName, annotation, annotation.usedByWork()))
                .ifPresent(member -> containers.put(beanName, member));
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        LeaderLifecycle annotation = annotations.remove(beanName);
        if (annotation == null || !(bean instanceof SmartLifecycle component)) {
            return bean;
        }
        boolean source = annotation.stopsWork() || containers.containsKey(beanName);
        GroupMember member = Objects.requireNonNullElseGet(
                containers.remove(beanName), () -> GroupMember.of(describe(beanName), component));
        if (ClassUtils.isPresent(IntegrationFlows.TYPE, getClass().getClassLoader())) {
            source |= IntegrationFlows.isSource(component);
            IntegrationFlows.disableSource(describe(beanName), component, Objects.requireNonNull(beanFactory))
                    .forEach(part -> lifecycles.get().contextStarts().excludePart(part, beanName));
        }
        if (AutoStartup.disable(component)) {
            add(beanName, annotation, source, member);
            return component;
        }
        // The proxy sees the application's calls, so any other end of the bean is a failure.
        AtomicBoolean stopped = new AtomicBoolean();
        Object proxy = withoutStart(component, beanName, stopped);
        add(
                beanName,
                annotation,
                source,
                member.beforeStart(() -> stopped.set(false)).failedIf(() -> !component.isRunning() && !stopped.get()));
        return proxy;
    }

    private LifecycleGroup group(String beanName, LeaderLifecycle annotation, boolean usedByWork) {
        if (usedByWork) {
            lifecycles.get().contextStarts().excludeFromStops(beanName);
        }
        return lifecycles.get().group(annotation.name(), describe(beanName), usedByWork);
    }

    /** @param source whether the bean is known to feed the work */
    private void add(String beanName, LeaderLifecycle annotation, boolean source, GroupMember member) {
        Runnable addition =
                () -> group(beanName, annotation, annotation.usedByWork() || (!source && isInjected(beanName)))
                        .add(member);
        if (singletonsExist) {
            addition.run();
        } else {
            undecided.add(addition);
        }
    }

    /** A bean that is injected and can also call leader-only methods may be either a client or a source of the work. */
    private boolean isInjected(String beanName) {
        ConfigurableListableBeanFactory factory = Objects.requireNonNull(beanFactory);
        boolean injected = factory.getDependentBeans(beanName).length > 0;
        if (injected
                && Stream.of(factory.getDependenciesForBean(beanName))
                        .map(name ->
                                factory.containsBean(name) ? AutoProxyUtils.determineTargetClass(factory, name) : null)
                        .anyMatch(type -> type != null
                                && new LeaderOnlyRules().names(type).findAny().isPresent())) {
            throw fault(
                    beanName,
                    "is injected into another bean, and itself uses a bean with leader-only methods",
                    STATE_ORDER);
        }
        return injected;
    }

    /** Finds the annotated beans that would otherwise be created only at their first use, if at all. */
    @Override
    public void afterSingletonsInstantiated() {
        ConfigurableListableBeanFactory factory = Objects.requireNonNull(beanFactory);
        for (String beanName : factory.getBeanDefinitionNames()) {
            if (factory.containsSingleton(beanName)) {
                continue;
            }
            BeanDefinition definition = factory.getMergedBeanDefinition(beanName);
            if (!definition.isAbstract() && isAnnotated(factory, beanName)) {
                if (!definition.isSingleton()) {
                    throw unsupported(beanName);
                }
                Object _ = factory.getBean(beanName);
            }
        }
        singletonsExist = true;
        undecided.forEach(Runnable::run);
        undecided.clear();
    }

    static boolean isAnnotated(ConfigurableListableBeanFactory factory, String beanName) {
        try {
            return factory.findAnnotationOnBean(beanName, LeaderLifecycle.class, false) != null;
        } catch (CannotLoadBeanClassException missing) {
            // Spring tolerates a lazy bean without a class for as long as nothing uses it.
            return false;
        }
    }

    private static @Nullable LeaderLifecycle findAnnotation(BeanDefinition definition, Object bean) {
        Method factory = definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
        LeaderLifecycle ofMethod =
                factory == null ? null : AnnotatedElementUtils.findMergedAnnotation(factory, LeaderLifecycle.class);
        return ofMethod != null
                ? ofMethod
                : AnnotatedElementUtils.findMergedAnnotation(bean.getClass(), LeaderLifecycle.class);
    }

    /** Returns a proxy that leaves starting to the leadership, and records whether the bean was told to stop. */
    private Object withoutStart(SmartLifecycle component, String beanName, AtomicBoolean stopped) {
        Class<?> type = AopUtils.getTargetClass(component);
        boolean hasFinalMethod = Stream.of(type.getMethods())
                .filter(method ->
                        method.getDeclaringClass() != Object.class && !Modifier.isStatic(method.getModifiers()))
                .anyMatch(method -> Modifier.isFinal(method.getModifiers()));
        if (Modifier.isFinal(type.getModifiers()) || hasFinalMethod) {
            throw fault(
                    beanName,
                    "starts automatically, and its class is final or has final methods",
                    "Return false from its isAutoStartup() method.");
        }
        ProxyFactory proxy = new ProxyFactory(component);
        // A native image has a proxy only for the declared type.
        Class<?> declared = Objects.requireNonNull(beanFactory)
                .getMergedBeanDefinition(beanName)
                .getResolvableType()
                .toClass();
        proxy.setProxyTargetClass(
                !AopUtils.isJdkDynamicProxy(component) && !(NativeDetector.inNativeImage() && declared.isInterface()));
        proxy.addAdvice((MethodInterceptor) call -> {
            String name = call.getMethod().getName();
            if (name.equals("stop")) {
                stopped.set(true);
            } else if (name.equals("start") && call.getArguments().length == 0) {
                stopped.set(false);
                return null;
            }
            return name.equals("isAutoStartup") && call.getArguments().length == 0 ? false : call.proceed();
        });
        return proxy.getProxy(beanFactory.getBeanClassLoader());
    }

    private static String describe(String beanName) {
        return "bean '" + beanName + "'";
    }

    private static OmniPaxosStartupException unsupported(String beanName) {
        return fault(
                ScopedProxyUtils.isScopedTarget(beanName) ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName,
                "is not a singleton that implements SmartLifecycle, or is a FactoryBean",
                "Annotate a SmartLifecycle singleton, or start and stop the bean in @OnLeaderElected and"
                        + " @OnLeaderRevoked.");
    }

    private static OmniPaxosStartupException fault(String beanName, String problem, String action) {
        return new OmniPaxosStartupException(
                List.of(new StartupFault("The @LeaderLifecycle " + describe(beanName) + " " + problem, action)));
    }
}
