package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.guard.ChildContexts;
import io.omnipaxos.internal.spring.guard.LeaderOnlyPostProcessor;
import io.omnipaxos.internal.spring.guard.LeaderOnlyVerifier;
import io.omnipaxos.internal.spring.guard.RoutingCheck;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.propagation.PropagationPostProcessor;
import io.omnipaxos.leadership.Leadership;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnNotWebApplication;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.util.function.SingletonSupplier;

/** The guard of leader-only methods. There on a disabled node as well, where it refuses everything. */
@AutoConfiguration
@ImportRuntimeHints(PropagationPostProcessor.Hints.class)
class LeaderOnlyConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderOnlyRules omniPaxosLeaderOnlyRules() {
        return new LeaderOnlyRules();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnMissingBean
    static LeaderOnlyCalls omniPaxosLeaderOnlyCalls() {
        return new LeaderOnlyCalls();
    }

    /**
     * One for each context: that of a parent does not see the beans of its children. Takes no parameter that is looked up by
     * type, as that would make the factories of the application, and what these need, before there is a guard.
     */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    static LeaderOnlyPostProcessor omniPaxosLeaderOnlyPostProcessor(
            ObjectProvider<Leadership> omniPaxosLeadership, ObjectProvider<LeaderOnlyCalls> omniPaxosLeaderOnlyCalls) {
        return new LeaderOnlyPostProcessor(
                new LeaderOnlyRules(),
                SingletonSupplier.of(omniPaxosLeadership::getObject),
                SingletonSupplier.of(omniPaxosLeaderOnlyCalls::getObject));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static PropagationPostProcessor omniPaxosPropagationPostProcessor() {
        return new PropagationPostProcessor();
    }

    @Bean
    static LeaderOnlyVerifier omniPaxosLeaderOnlyVerifier(
            LeaderOnlyRules omniPaxosLeaderOnlyRules,
            ConfigurableListableBeanFactory beanFactory,
            ObjectProvider<RoutingCheck> omniPaxosRoutingCheck) {
        return new LeaderOnlyVerifier(
                omniPaxosLeaderOnlyRules,
                beanFactory,
                () -> omniPaxosRoutingCheck.getIfAvailable(() -> RoutingCheck.WITHOUT_MVC));
    }

    @Bean
    static ChildContexts omniPaxosChildContexts(LeaderOnlyRules omniPaxosLeaderOnlyRules, ApplicationContext context) {
        return new ChildContexts(omniPaxosLeaderOnlyRules, context);
    }

    /** A web application without its web server, as in tests: its handlers get no requests. */
    @Bean
    @Lazy
    @ConditionalOnNotWebApplication
    @ConditionalOnMissingBean
    static RoutingCheck omniPaxosNothingToRoute() {
        return method -> Optional.empty();
    }
}
