package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.timers.ScheduledMethod;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/**
 * Keeps a name away from a node that would run none of its scheduled methods. Spring schedules a method only if scheduling is
 * enabled, its bean has been created, and its cron expression is not {@code -}.
 *
 * <p>Such a node remains a last resort, so that the name's other work and direct calls still run if the jobs are off everywhere.
 */
final class IdleNames
        implements BeanPostProcessor, AopInfrastructureBean, BeanFactoryAware, SmartInitializingSingleton {

    private final LeaderOnlyRules rules = new LeaderOnlyRules();

    /** For each name, whether each bean with scheduled methods of that name runs any of them. */
    private final Map<String, Map<String, Boolean>> enabled = new HashMap<>();

    private @Nullable ConfigurableListableBeanFactory beanFactory;
    private @Nullable Coordinator coordinator;

    /** Injection by type would create the application's factory beans before all post-processors are registered. */
    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beanFactory = (ConfigurableListableBeanFactory) beanFactory;
    }

    private ConfigurableListableBeanFactory beans() {
        return Objects.requireNonNull(beanFactory);
    }

    /** A lazy bean is created after startup, and a refreshed one may have other expressions than its predecessor. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (!(bean instanceof AopInfrastructureBean)) {
            scheduledNames(AopProxyUtils.ultimateTargetClass(bean))
                    .forEach((name, isEnabled) -> update(name, beanName, isEnabled && isSchedulingEnabled()));
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        OwnAnnotations.beansIn(beans())
                .forEach((beanName, type) -> scheduledNames(type).keySet().forEach(name -> expect(name, beanName)));
        publishTo(beans().getBeanProvider(Coordinator.class).getIfAvailable());
    }

    private synchronized void expect(String name, String beanName) {
        enabled.computeIfAbsent(name, added -> new HashMap<>()).putIfAbsent(beanName, false);
    }

    private synchronized void update(String name, String beanName, boolean isEnabled) {
        enabled.computeIfAbsent(name, added -> new HashMap<>()).put(beanName, isEnabled);
        publish(name);
    }

    private synchronized void publishTo(@Nullable Coordinator target) {
        coordinator = target;
        enabled.keySet().forEach(this::publish);
    }

    private void publish(String name) {
        if (coordinator != null) {
            coordinator.setIdle(name, !enabled.getOrDefault(name, Map.of()).containsValue(true));
        }
    }

    /** The names of the scheduled methods of a class, and whether any schedule of each name is switched on. */
    private Map<String, Boolean> scheduledNames(Class<?> type) {
        Map<String, Boolean> names = new HashMap<>();
        for (ScheduledMethod method : rules.scheduled(type)) {
            String attribute = rules.name(type, method.method());
            try {
                if (!attribute.isEmpty()) {
                    names.merge(
                            new LeadershipNames(beans()).resolve(attribute),
                            method.isOn(new EmbeddedValueResolver(beans())),
                            Boolean::logicalOr);
                }
            } catch (IllegalArgumentException reportedElsewhere) {
                // The verifier reports an invalid name.
            }
        }
        return names;
    }

    private boolean isSchedulingEnabled() {
        return beans().getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length > 0;
    }
}
