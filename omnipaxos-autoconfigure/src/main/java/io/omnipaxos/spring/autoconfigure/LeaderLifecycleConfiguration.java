package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.integration.adapters.JmsContainers;
import io.omnipaxos.internal.integration.adapters.KafkaContainers;
import io.omnipaxos.internal.integration.adapters.LeaderLifecyclePostProcessor;
import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.internal.integration.adapters.LeaderOnlyEndpoints;
import io.omnipaxos.internal.integration.adapters.RabbitContainers;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;

/** Listener containers and other components that run only on the leader. Each context manages its own. */
@AutoConfiguration
class LeaderLifecycleConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderLifecycles omniPaxosLeaderLifecycles(
            ConfigurableListableBeanFactory beanFactory,
            ObjectProvider<Leadership> omniPaxosLeadership,
            ObjectProvider<Leaderships> omniPaxosLeaderships) {
        return new LeaderLifecycles(beanFactory, omniPaxosLeadership::getObject, omniPaxosLeaderships::getObject);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderLifecyclePostProcessor omniPaxosLeaderLifecyclePostProcessor(
            ObjectProvider<LeaderLifecycles> omniPaxosLeaderLifecycles) {
        return new LeaderLifecyclePostProcessor(omniPaxosLeaderLifecycles::getObject);
    }

    @AutoConfiguration
    @ConditionalOnClass(name = "org.springframework.kafka.annotation.KafkaListenerConfigurer")
    static class Kafka {

        @Bean
        KafkaContainers omniPaxosKafkaContainers(
                LeaderLifecycles omniPaxosLeaderLifecycles, ConfigurableListableBeanFactory beanFactory) {
            return new KafkaContainers(new LeaderOnlyEndpoints(omniPaxosLeaderLifecycles, beanFactory));
        }
    }

    @AutoConfiguration
    @ConditionalOnClass(name = "org.springframework.amqp.rabbit.annotation.RabbitListenerConfigurer")
    static class Rabbit {

        @Bean
        RabbitContainers omniPaxosRabbitContainers(
                LeaderLifecycles omniPaxosLeaderLifecycles, ConfigurableListableBeanFactory beanFactory) {
            return new RabbitContainers(new LeaderOnlyEndpoints(omniPaxosLeaderLifecycles, beanFactory));
        }
    }

    @AutoConfiguration
    @ConditionalOnClass(name = {"org.springframework.jms.annotation.JmsListenerConfigurer", "jakarta.jms.Message"})
    static class Jms {

        @Bean
        JmsContainers omniPaxosJmsContainers(
                LeaderLifecycles omniPaxosLeaderLifecycles, ConfigurableListableBeanFactory beanFactory) {
            return new JmsContainers(new LeaderOnlyEndpoints(omniPaxosLeaderLifecycles, beanFactory));
        }
    }
}
