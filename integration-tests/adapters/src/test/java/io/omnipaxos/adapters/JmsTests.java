package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.test.TestLeadership;
import jakarta.jms.JMSContext;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.SimpleJmsListenerContainerFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** With an in-process Artemis broker that discards a message after three deliveries. */
class JmsTests extends BrokerContract {

    private static EmbeddedActiveMQ broker;
    private static ActiveMQConnectionFactory connections;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        ConfigurationImpl configuration = new ConfigurationImpl();
        configuration.setBrokerInstance(directory.toFile());
        configuration
                .setPersistenceEnabled(false)
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false)
                .addAcceptorConfiguration("in-vm", "vm://0")
                .addAddressSetting("#", new AddressSettings().setMaxDeliveryAttempts(3))
                // A SimpleMessageListenerContainer rejects messages repeatedly while its connection stops.
                .addAddressSetting("pushed", new AddressSettings().setMaxDeliveryAttempts(-1));
        broker = new EmbeddedActiveMQ().setConfiguration(configuration).start();
        connections = new ActiveMQConnectionFactory("vm://0");
    }

    @AfterAll
    static void stopBroker() throws Exception {
        connections.close();
        broker.stop();
    }

    @Override
    Class<?> infrastructure() {
        return Infrastructure.class;
    }

    @Override
    Class<?> orders() {
        return Orders.class;
    }

    @Override
    Class<?> variants() {
        return Variants.class;
    }

    @Override
    List<String> variantQueues() {
        return List.of("automatic", "managed", "pushed", "bean");
    }

    @Override
    Collection<? extends Lifecycle> containers(ApplicationContext context) {
        List<Lifecycle> containers = new ArrayList<>(
                context.getBean(JmsListenerEndpointRegistry.class).getListenerContainers());
        containers.addAll(
                context.getBeansOfType(DefaultMessageListenerContainer.class).values());
        return containers;
    }

    /** A container that has been shut down starts without consumers. */
    @Override
    boolean isConsuming(Lifecycle container) {
        return container.isRunning() && ((DefaultMessageListenerContainer) container).isActive();
    }

    @Override
    void send(String queue, List<String> messages) {
        try (JMSContext session = connections.createContext(Session.SESSION_TRANSACTED)) {
            messages.forEach(message -> session.createProducer().send(session.createQueue(queue), message));
            session.commit();
        }
    }

    @Test
    void otherFailuresAreNotRedeliveredWithAutomaticAcknowledgment() {
        Applications.withTestLeadership(Infrastructure.class, Variants.class).run(context -> {
            Inbox.before("poison", unused -> {
                throw new IllegalArgumentException("Not an order");
            });
            send("automatic", List.of("poison", "next"));

            context.getBean(TestLeadership.class).elect();

            await().untilAsserted(() -> assertThat(Inbox.messages()).containsExactly("next"));
        });
    }

    @Test
    void connectionFactoryThatCachesConsumersFailsTheStartup() {
        Applications.withTestLeadership(Infrastructure.class, Orders.class)
                .withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        if (bean instanceof DefaultJmsListenerContainerFactory factory) {
                            factory.setConnectionFactory(new CachingConnectionFactory(connections));
                        }
                        return bean;
                    }
                })
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("caches consumers"));
    }

    private static DefaultJmsListenerContainerFactory factory() {
        DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory();
        factory.setConnectionFactory(connections);
        factory.setReceiveTimeout(100L);
        return factory;
    }

    @EnableJms
    static class Infrastructure {

        /** Transacted, like that of Spring Boot. */
        @Bean
        DefaultJmsListenerContainerFactory jmsListenerContainerFactory() {
            DefaultJmsListenerContainerFactory factory = factory();
            factory.setSessionTransacted(true);
            return factory;
        }
    }

    static class Orders {

        private final Leadership leadership;

        Orders(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @JmsListener(destination = ORDERS)
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }

    @Import(Listeners.class)
    static class Variants {

        @Bean
        DefaultJmsListenerContainerFactory automatic() {
            return factory();
        }

        @Bean
        DefaultJmsListenerContainerFactory managed() {
            DefaultJmsListenerContainerFactory factory = factory();
            factory.setTransactionManager(new JmsTransactionManager(connections));
            return factory;
        }

        @Bean
        SimpleJmsListenerContainerFactory pushed() {
            SimpleJmsListenerContainerFactory factory = new SimpleJmsListenerContainerFactory();
            factory.setConnectionFactory(connections);
            return factory;
        }

        @Bean
        @LeaderLifecycle
        DefaultMessageListenerContainer container(Leadership leadership) {
            DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
            container.setConnectionFactory(connections);
            container.setDestinationName("bean");
            container.setReceiveTimeout(100);
            container.setMessageListener((SessionAwareMessageListener<TextMessage>)
                    (message, session) -> Inbox.process(message.getText(), leadership));
            return container;
        }
    }

    @LeaderOnly
    static class Listeners {

        private final Leadership leadership;

        Listeners(Leadership leadership) {
            this.leadership = leadership;
        }

        @JmsListener(destination = "automatic", containerFactory = "automatic")
        @JmsListener(destination = "managed", containerFactory = "managed")
        @JmsListener(destination = "pushed", containerFactory = "pushed")
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }
}
