package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.test.TestLeadership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.CommonLoggingErrorHandler;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties.AckMode;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.listener.KafkaListenerErrorHandler;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.retrytopic.DltStrategy;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.backoff.FixedBackOff;

class KafkaTests extends BrokerContract {

    private static LoopbackKafka broker;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        broker = new LoopbackKafka(directory);
        producer = new KafkaProducer<>(producerProperties());
    }

    @AfterAll
    static void stopBroker() {
        producer.close();
        broker.close();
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
        return List.of("batch", "autocommit", "swallowed", "manual", "transactional", "retried", "handlers", "bean");
    }

    @Override
    Collection<? extends Lifecycle> containers(ApplicationContext context) {
        return new ArrayList<>(
                context.getBean(KafkaListenerEndpointRegistry.class).getAllListenerContainers());
    }

    @Override
    void send(String topic, List<String> messages) {
        messages.forEach(message -> producer.send(new ProducerRecord<>(topic, message)));
        producer.flush();
    }

    @Test
    void otherFailuresReachTheErrorHandler() {
        Applications.withTestLeadership(Infrastructure.class, Poisoned.class).run(context -> {
            Inbox.before("poison", unused -> {
                throw new IllegalArgumentException("Not an order");
            });
            send("poisoned", List.of("poison", "next"));

            context.getBean(TestLeadership.class).elect();

            await().untilAsserted(() -> assertThat(Inbox.messages()).containsExactly("next"));
        });
    }

    @Test
    void aContainerIsRestartedAfterAnErrorButNotAfterAStop() {
        Applications.withTestLeadership(Infrastructure.class, Fragile.class).run(context -> {
            Inbox.before("fatal", unused -> {
                throw new StackOverflowError("Once");
            });
            send("fragile", List.of("fatal", "next"));

            context.getBean(TestLeadership.class).elect();

            await().untilAsserted(() -> assertThat(Inbox.messages()).containsExactly("fatal", "next"));
            containers(context).forEach(Lifecycle::stop);
            await().untilAsserted(() -> assertThat(
                            context.getBean(LeaderLifecycles.class).problems())
                    .extracting(ComponentProblem::failures)
                    .containsExactly(0));
        });
    }

    private static Map<String, Object> producerProperties() {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                broker.address(),
                "linger.ms",
                1000,
                "key.serializer",
                StringSerializer.class,
                "value.serializer",
                StringSerializer.class));
    }

    private static ConcurrentKafkaListenerContainerFactory<String, String> factory(boolean autoCommit) {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(Map.of(
                "bootstrap.servers",
                broker.address(),
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                autoCommit,
                "fetch.max.wait.ms",
                50,
                "heartbeat.interval.ms",
                100,
                "key.deserializer",
                StringDeserializer.class,
                "value.deserializer",
                StringDeserializer.class)));
        return factory;
    }

    @EnableKafka
    static class Infrastructure {

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
            return factory(false);
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> logging() {
            var factory = factory(true);
            factory.setCommonErrorHandler(new CommonLoggingErrorHandler());
            return factory;
        }
    }

    static class Fragile {

        private final Leadership leadership;

        Fragile(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @KafkaListener(id = "fragile", topics = "fragile")
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }

    static class Orders {

        private final Leadership leadership;

        Orders(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @KafkaListener(id = ORDERS, topics = ORDERS)
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }

    static class Poisoned {

        private final Leadership leadership;

        Poisoned(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @KafkaListener(id = "poisoned", topics = "poisoned", containerFactory = "logging")
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }

    @Import({Listeners.class, Handlers.class})
    static class Variants {

        @Bean
        KafkaListenerErrorHandler swallow() {
            return (message, failure) -> null;
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> acknowledging() {
            var factory = factory(false);
            factory.getContainerProperties().setAckMode(AckMode.MANUAL);
            factory.setRecordFilterStrategy(record -> false);
            return factory;
        }

        @Bean
        DefaultKafkaProducerFactory<String, String> transactionalProducers() {
            var producers = new DefaultKafkaProducerFactory<String, String>(producerProperties());
            producers.setTransactionIdPrefix("test-");
            return producers;
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> transactions(
                DefaultKafkaProducerFactory<String, String> transactionalProducers) {
            var factory = factory(false);
            factory.getContainerProperties()
                    .setKafkaAwareTransactionManager(new KafkaTransactionManager<>(transactionalProducers));
            factory.setAfterRollbackProcessor(new DefaultAfterRollbackProcessor<>(
                    null, new FixedBackOff(0, 0), new KafkaTemplate<>(transactionalProducers), true));
            return factory;
        }

        @Bean
        KafkaTemplate<String, String> kafkaTemplate() {
            return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(producerProperties()));
        }

        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        @LeaderLifecycle
        ConcurrentMessageListenerContainer<String, String> container(Leadership leadership) {
            var container = factory(false).createContainer("bean");
            container.getContainerProperties().setGroupId("bean");
            container.setupMessageListener(
                    (MessageListener<String, String>) record -> Inbox.process(record.value(), leadership));
            return container;
        }
    }

    @LeaderOnly
    static class Listeners {

        private final Leadership leadership;

        Listeners(Leadership leadership) {
            this.leadership = leadership;
        }

        @KafkaListener(id = "batch", topics = "batch", batch = "true", properties = "max.poll.records=5")
        void batch(List<String> messages) {
            messages.forEach(message -> Inbox.process(message, leadership));
        }

        @KafkaListener(id = "autocommit", topics = "autocommit", containerFactory = "logging")
        void autocommit(String message) {
            Inbox.process(message, leadership);
        }

        @KafkaListener(id = "swallowed", topics = "swallowed", errorHandler = "swallow")
        void swallowed(String message) {
            Inbox.process(message, leadership);
        }

        @KafkaListener(id = "manual", topics = "manual", containerFactory = "acknowledging")
        void manual(String message, Acknowledgment acknowledgment) {
            Inbox.process(message, leadership);
            acknowledgment.acknowledge();
        }

        @KafkaListener(id = "transactional", topics = "transactional", containerFactory = "transactions")
        void transactional(String message) {
            Inbox.process(message, leadership);
        }

        /** Would discard every failed record, because no exception of the test is retried. */
        @RetryableTopic(
                attempts = "2",
                include = ArithmeticException.class,
                dltStrategy = DltStrategy.NO_DLT,
                autoCreateTopics = "false",
                kafkaTemplate = "kafkaTemplate",
                listenerContainerFactory = "kafkaListenerContainerFactory")
        @KafkaListener(id = "retried", topics = "retried")
        void retried(String message) {
            Inbox.process(message, leadership);
        }
    }

    @KafkaListener(id = "handlers", topics = "handlers")
    static class Handlers {

        private final Leadership leadership;

        Handlers(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @KafkaHandler
        void text(String message) {
            Inbox.process(message, leadership);
        }

        @KafkaHandler
        void number(Long message) {}
    }
}
