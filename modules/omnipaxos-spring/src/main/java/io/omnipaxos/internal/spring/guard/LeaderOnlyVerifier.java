package io.omnipaxos.internal.spring.guard;

import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.checks.ExclusiveRefusal;
import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.checks.GuardedMethods;
import io.omnipaxos.internal.spring.checks.TaskChecks;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.guard.exclusive.ExclusiveMethods;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyInterceptor;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.timers.DeclaredRetries;
import io.omnipaxos.internal.spring.timers.DeclaredTimeouts;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;

/**
 * Checks the types of all beans at start-up, also of lazy, scoped and prototype ones, which the post-processor meets
 * only at their first use; and that no bean with leader-only methods escaped the guard. Declares the names of those methods.
 */
public final class LeaderOnlyVerifier implements SmartInitializingSingleton {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderOnlyVerifier.class);

    private final LeaderOnlyRules rules;
    private final ConfigurableListableBeanFactory beanFactory;
    private final Supplier<RoutingCheck> routing;

    /**
     * Looks at nothing yet.
     *
     * @param routing asked for if there is a method whose calls are to be routed to the leader
     */
    public LeaderOnlyVerifier(
            LeaderOnlyRules rules, ConfigurableListableBeanFactory beanFactory, Supplier<RoutingCheck> routing) {
        this.rules = rules;
        this.beanFactory = beanFactory;
        this.routing = routing;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<StartupFault> faults = new ArrayList<>();
        OwnAnnotations.beansIn(beanFactory).forEach((beanName, type) -> check(beanName, type, faults));
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults.stream().distinct().toList());
        }
    }

    private void check(String beanName, Class<?> type, List<StartupFault> faults) {
        GuardedMethods guarded = rules.of(type);
        faults.addAll(guarded.faults());
        faults.addAll(guarded.declare(new LeadershipNames(beanFactory)));
        faults.addAll(new ExclusiveMethods(rules, new LeadershipNames(beanFactory)::resolve).faults(type));
        faults.addAll(ExclusiveRefusal.cronSchedules(guarded, new EmbeddedValueResolver(beanFactory)));
        faults.addAll(guarded.check(CallFencing.of(beanFactory)));
        Object singleton = beanFactory.getSingleton(beanName);
        faults.addAll(new TaskChecks(beanFactory).faults(type, singleton == null || AopUtils.isAopProxy(singleton)));
        boolean prototype = beanFactory.containsBeanDefinition(beanName)
                && beanFactory.getMergedBeanDefinition(beanName).isPrototype();
        faults.addAll(new DeclaredTimeouts(beanFactory).check(type, guarded.leaderOnly(), prototype));
        faults.addAll(new DeclaredRetries(beanFactory).check(type, guarded.leaderOnly(), prototype));
        if (!guarded.runOnce().isEmpty() && guarded.faults().isEmpty()) {
            faults.addAll(beanFactory.getBean(LeaderOnlyPostProcessor.class).declareRunOnce(beanName, type));
        }
        guarded.warnings().forEach(LOGGER::warn);
        String routed = guarded.routed();
        if (routed != null && guarded.faults().isEmpty()) {
            routing.get().fault(routed).ifPresent(faults::add);
        }
        if (!guarded.isEmpty() && guarded.faults().isEmpty()) {
            unguarded(beanName, type).ifPresent(faults::add);
            faults.addAll(guarded.leaderOnlySelfCalls());
        }
    }

    private Optional<StartupFault> unguarded(String beanName, Class<?> type) {
        if (TestOverrides.mayReplace(beanFactory, beanName)) {
            return Optional.empty();
        }
        Object bean = beanFactory.getSingleton(beanName);
        if (bean == null || bean instanceof FactoryBean || bean instanceof AopInfrastructureBean || isGuarded(bean)) {
            return Optional.empty();
        }
        Guard guard = rules.of(type).guard();
        return Optional.of(new StartupFault(
                "The bean '" + beanName + "' of " + type.getName()
                        + " has " + guard.annotation + " methods, but no guard: it was registered by hand, is used by a"
                        + " BeanPostProcessor and thus created too early, or is a proxy that does not accept advice",
                "Let Spring create the bean, inject it lazily into beans that are created early, or hand the work"
                        + " to " + guard.alternative + "."));
    }

    /** Whether a call of this object passes the guard, which may be on a proxy within another one. */
    public static boolean isGuarded(@Nullable Object bean) {
        return bean instanceof Advised advised
                && (Arrays.stream(advised.getAdvisors())
                                .anyMatch(advisor -> advisor.getAdvice() instanceof LeaderOnlyInterceptor)
                        || isGuarded(AopProxyUtils.getSingletonTarget(bean)));
    }
}
