package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.scope.TenureScope;
import io.omnipaxos.internal.spring.timers.TimerCalls;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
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

    private final ConfigurableListableBeanFactory beanFactory;

    public CallbackVerifier(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<StartupFault> faults = new ArrayList<>();
        LeadershipNames names = new LeadershipNames(beanFactory);
        CallFencing fencing = CallFencing.of(beanFactory);
        for (Class<?> event : ListenerCollector.ELECTED_EVENTS) {
            ListenerCollector.listenersOf(event, beanFactory)
                    .forEach(method -> faults.addAll(fencing.checkCallback(method.getDeclaringClass(), method)));
        }
        OwnAnnotations.beansIn(beanFactory).forEach((beanName, type) -> {
            CallbackMethods methods = CallbackMethods.of(type);
            faults.addAll(methods.faults());
            faults.addAll(methods.declare(names));
            methods.methods(CallbackKind.ELECTED).forEach(method -> faults.addAll(fencing.checkCallback(type, method)));

            if (!methods.isEmpty() && !beanFactory.isSingleton(beanName)) {
                faults.add(methods.scopeFault(beanName));
            } else if (methods.hasTasks() && faults.isEmpty()) {
                // A lazy bean that nothing else uses would never run its task.
                beanFactory.getBean(beanName);
            }
        });
        if (faults.isEmpty()) {
            faults.addAll(RevocationOrders.faults(beanFactory, names));
        }
        for (String beanName : beanFactory.getBeanDefinitionNames()) {
            Class<?> type =
                    isOfOneLeadership(beanName) ? AutoProxyUtils.determineTargetClass(beanFactory, beanName) : null;
            if (type != null) {
                refuseTimers(ClassUtils.getUserClass(type), faults);
            }
        }
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults.stream().distinct().toList());
        }
    }

    /** Refuses callbacks in a child context that has no post-processor to register them. */
    @Override
    @SuppressWarnings("ReferenceEquality")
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
                throw new OmniPaxosStartupException(
                        List.of(
                                new StartupFault(
                                        "The leadership callbacks of bean '" + beanName
                                                + "' would never be called: child context " + context.getDisplayName()
                                                + " does not include the OmniPaxos auto-configuration",
                                        "Add @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class) to that context, or move the bean to its parent.")));
            }
        });
    }

    private boolean isOfOneLeadership(String beanName) {
        return TenureScope.NAME.equals(
                beanFactory.getMergedBeanDefinition(beanName).getScope());
    }

    /** Spring looks for them when it makes the bean, which is when something else uses it. */
    private static void refuseTimers(Class<?> type, List<StartupFault> faults) {
        MethodIntrospector.selectMethods(type, (MethodFilter) TimerCalls::isScheduled)
                .forEach(method -> faults.add(new StartupFault(
                        type.getName() + "." + method.getName()
                                + "() is @Scheduled in a bean of @LeadershipScope, so it would not"
                                + " run in a leadership in which nothing else uses that bean",
                        "Put a method with @Scheduled and @LeaderOnly into a singleton, and let it call this one.")));
    }
}
