package io.omnipaxos.spring.callback;

import io.omnipaxos.internal.timers.TimerCalls;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.guard.OwnAnnotations;
import io.omnipaxos.spring.names.LeadershipNames;
import io.omnipaxos.spring.scope.TenureScope;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Checks the callbacks on the types of all beans at start-up, also of those that are made later, and declares their names. */
public final class CallbackVerifier implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {

    private static final Logger LOGGER = LoggerFactory.getLogger(CallbackVerifier.class);

    private final ConfigurableListableBeanFactory beanFactory;

    public CallbackVerifier(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<StartupFault> faults = new ArrayList<>();
        LeadershipNames names = new LeadershipNames(beanFactory);
        OwnAnnotations.beansIn(beanFactory).forEach((beanName, type) -> {
            CallbackMethods methods = CallbackMethods.of(type);
            faults.addAll(methods.faults());
            faults.addAll(methods.declare(names));
            methods.unsubscribed()
                    .forEach(method -> LOGGER.warn(
                            "The leadership callback {}.{}() returns a {}, to which nothing subscribes. Wait for it within the callback, with block() or"
                                    + " in a suspending function, or annotate the method with @WhileLeader instead",
                            type.getName(),
                            method.getName(),
                            method.getReturnType().getSimpleName()));
            if (!methods.isEmpty() && !beanFactory.isSingleton(beanName)) {
                faults.add(methods.scopeFault(beanName));
            } else if (methods.hasTasks() && faults.isEmpty()) {
                // A lazy bean that nothing else uses would never run its task.
                beanFactory.getBean(beanName);
            }
        });
        for (String beanName : beanFactory.getBeanDefinitionNames()) {
            Class<?> type =
                    isOfOneLeadership(beanName) ? AutoProxyUtils.determineTargetClass(beanFactory, beanName) : null;
            if (type != null) {
                warnOfTimes(ClassUtils.getUserClass(type));
            }
        }
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults.stream().distinct().toList());
        }
    }

    /** Warns about callbacks in a child context that has no post-processor to register them. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (!(event.getApplicationContext() instanceof ConfigurableApplicationContext context)) {
            return;
        }
        ConfigurableListableBeanFactory child = context.getBeanFactory();
        if (child == beanFactory || child.getBeanNamesForType(CallbackPostProcessor.class, true, false).length > 0) {
            return;
        }
        OwnAnnotations.beansIn(child).forEach((beanName, type) -> {
            if (!CallbackMethods.of(type).isEmpty()) {
                LOGGER.warn(
                        "The leadership callbacks of bean '{}' are never called: child context {} does not include the"
                                + " OmniPaxos auto-configuration. Add @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)"
                                + " to that context, or move the bean to its parent",
                        beanName,
                        context.getDisplayName());
            }
        });
    }

    private boolean isOfOneLeadership(String beanName) {
        return TenureScope.NAME.equals(
                beanFactory.getMergedBeanDefinition(beanName).getScope());
    }

    /** Spring looks for them when it makes the bean, which is when something else uses it. */
    private static void warnOfTimes(Class<?> type) {
        MethodIntrospector.selectMethods(type, (MethodFilter) TimerCalls::isScheduled)
                .forEach(method -> LOGGER.warn(
                        "{}.{}() is @Scheduled in a bean of @LeadershipScope: it does not run in a leadership in which nothing"
                                + " else uses that bean. Put a method with @Scheduled and @LeaderOnly into a singleton, and let it"
                                + " call this one",
                        type.getName(),
                        method.getName()));
    }
}
