package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Binds the containers of leader-only listener methods to their leadership. Kafka, AMQP and JMS have registries of the same
 * shape, and only their registration step sees an endpoint together with its container.
 */
public final class LeaderOnlyEndpoints {

    private final LeaderOnlyRules rules = new LeaderOnlyRules();
    private final LeaderLifecycles lifecycles;
    private final ConfigurableListableBeanFactory beanFactory;

    /** The methods that the messages of an endpoint are passed to. */
    record Handlers(Class<?> type, Collection<Method> methods) {

        static final Handlers NONE = new Handlers(Object.class, List.of());

        static Handlers of(@Nullable Object bean, Collection<Method> methods) {
            return bean == null ? NONE : new Handlers(AopUtils.getTargetClass(bean), methods);
        }
    }

    public LeaderOnlyEndpoints(LeaderLifecycles lifecycles, ConfigurableListableBeanFactory beanFactory) {
        this.lifecycles = lifecycles;
        this.beanFactory = beanFactory;
    }

    /**
     * Returns the registry for a registrar to use: a view of the application's registry if there are leader-only listeners.
     * The registry bean and the container factories remain unchanged.
     *
     * @param configured the registry that the application has given to the registrar
     * @param defaultName the bean name of the registry that is used otherwise
     */
    <R> @Nullable R intercept(
            @Nullable R configured, String defaultName, Class<R> type, Function<Object, Handlers> handlers) {
        if (!hasLeaderOnlyListeners(beanFactory)) {
            return configured;
        }
        ProxyFactory proxy = new ProxyFactory(configured != null ? configured : beanFactory.getBean(defaultName, type));
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((MethodInterceptor) call -> call.getMethod().getName().equals("registerListenerContainer")
                ? register(call, handlers.apply(Objects.requireNonNull(call.getArguments()[0])))
                : call.proceed());
        return type.cast(proxy.getProxy(beanFactory.getBeanClassLoader()));
    }

    static boolean hasLeaderOnlyListeners(ConfigurableListableBeanFactory beanFactory) {
        return OwnAnnotations.beansIn(beanFactory).values().stream()
                .anyMatch(new LeaderOnlyRules()::hasMessageListeners);
    }

    /** The arguments are the endpoint, the container factory and, optionally, whether to start the container at once. */
    private @Nullable Object register(MethodInvocation registration, Handlers handlers) throws Throwable {
        String name = leadershipOf(handlers);
        if (name == null) {
            return registration.proceed();
        }
        String description = "the listener container of " + handlers.type().getName();
        @Nullable Object[] arguments = registration.getArguments();
        List<Runnable> afterRegistration = new ArrayList<>();
        ProxyFactory factory = new ProxyFactory(Objects.requireNonNull(arguments[1]));
        factory.addAdvice((MethodInterceptor) creation -> {
            Object created = creation.proceed();
            if (created instanceof SmartLifecycle container) {
                afterRegistration.add(
                        bind(description, Objects.requireNonNull(registration.getThis()), container, name));
            }
            return created;
        });
        @Nullable Object[] withoutStart = arguments.clone();
        withoutStart[1] = factory.getProxy(beanFactory.getBeanClassLoader());
        if (withoutStart.length > 2) {
            withoutStart[2] = false;
        }
        AopUtils.invokeJoinpointUsingReflection(registration.getThis(), registration.getMethod(), withoutStart);
        afterRegistration.forEach(Runnable::run);
        return null;
    }

    /** Prepares a container that is not initialized yet, and returns the step that follows its initialization. */
    private Runnable bind(String description, Object registry, SmartLifecycle container, String name) {
        if (!container.isAutoStartup()) {
            // The application starts and stops this container itself.
            return () -> {};
        }
        if (!AutoStartup.disable(container)) {
            throw new OmniPaxosStartupException(
                    List.of(
                            new StartupFault(
                                    "The automatic startup of " + description
                                            + " cannot be disabled, so followers would receive messages",
                                    "Give its class a public setAutoStartup(boolean), or start and stop it in @OnLeaderElected and @OnLeaderRevoked methods.")));
        }
        lifecycles.contextStarts().excludeContainer(registry, container, description);
        LifecycleGroup group = lifecycles.group(name, description);
        GroupMember member = ListenerContainers.protect(description, container, group)
                .orElseGet(() -> GroupMember.of(description, container));
        return () -> group.add(member);
    }

    /** One leader-only handler binds the whole container, because a follower could not process that handler's messages. */
    private @Nullable String leadershipOf(Handlers handlers) {
        List<String> names = handlers.methods().stream()
                .filter(method -> rules.otherwise(handlers.type(), method) != null)
                .map(method -> rules.name(handlers.type(), method))
                .distinct()
                .sorted()
                .toList();
        if (names.size() > 1) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The handler methods of " + handlers.type().getName()
                            + " share one listener container, but belong to different leaderships: " + names,
                    "Give their @LeaderOnly annotations the same name.")));
        }
        return names.isEmpty() ? null : names.getFirst();
    }
}
