package io.omnipaxos.adapters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.MessageListenerContainer;

/** Which containers follow which leadership. The consumers are mocks. */
class ListenerBindingTests {

    @Test
    void onlyLeaderOnlyListenersThatStartAutomaticallyFollowTheLeadership() {
        Applications.withTestLeadership(Infrastructure.class, Listeners.class).run(context -> {
            TestLeadership leadership = context.getBean(TestLeadership.class);
            assertThat(running(context)).containsExactly("everywhere");

            leadership.elect();
            assertThat(running(context)).containsExactly("everywhere", "leader");

            leadership.revoke();
            assertThat(running(context)).containsExactly("everywhere");
        });
    }

    @Test
    void otherContainersAndTheRegistryAreUnchanged() {
        Applications.withTestLeadership(Infrastructure.class, Listeners.class).run(context -> {
            KafkaListenerEndpointRegistry registry = context.getBean(KafkaListenerEndpointRegistry.class);

            assertThat(registry).isExactlyInstanceOf(KafkaListenerEndpointRegistry.class);
            assertThat(List.of("everywhere", "manual")).allSatisfy(id -> {
                var container = (ConcurrentMessageListenerContainer<?, ?>) registry.getListenerContainer(id);
                assertThat(container.getCommonErrorHandler()).isNull();
                assertThat(AopUtils.isAopProxy(
                                container.getContainerProperties().getMessageListener()))
                        .isFalse();
            });
        });
    }

    @Test
    void callbacksOfTheApplicationStillControlTheirContainer() {
        Applications.withTestLeadership(Infrastructure.class, Listeners.class, Callbacks.class)
                .run(context -> {
                    TestLeadership leadership = context.getBean(TestLeadership.class);

                    leadership.elect();
                    assertThat(running(context)).contains("manual");

                    leadership.revoke();
                    assertThat(running(context)).doesNotContain("manual");
                });
    }

    @Test
    void aNamedListenerFollowsItsName() {
        Applications.withTestLeadership(Infrastructure.class, Named.class).run(context -> {
            TestLeadership leadership = context.getBean(TestLeadership.class);
            leadership.elect();
            assertThat(running(context)).isEmpty();

            leadership.elect("invoices");
            assertThat(running(context)).containsExactly("named");

            leadership.revoke("invoices");
            assertThat(running(context)).isEmpty();
        });
    }

    @Test
    void aListenerThatIsCreatedLaterWaitsForTheLeadership() {
        Applications.withTestLeadership(Infrastructure.class, Late.class).run(context -> {
            context.getBean(Late.class);
            assertThat(running(context)).isEmpty();

            context.getBean(TestLeadership.class).elect();

            assertThat(running(context)).containsExactly("late");
        });
    }

    @Test
    void restartingTheContextLeavesNoContainerRunningOnAFollower() {
        Applications.withTestLeadership(Infrastructure.class, Listeners.class).run(context -> {
            context.stop();
            context.start();

            Applications.await()
                    .untilAsserted(() ->
                            assertThat(running(context)).contains("everywhere").doesNotContain("leader"));
        });
    }

    @Test
    void handlersOfDifferentLeadershipsCannotShareAContainer() {
        Applications.withTestLeadership(Infrastructure.class, Mixed.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("different leaderships: [a, b]"));
    }

    @Test
    void theLibrariesAreOptional() {
        Applications.withTestLeadership()
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.kafka", "org.springframework.amqp", "jakarta.jms", "net.javacrumbs"))
                .run(context -> assertThat(context.getBeanDefinitionNames())
                        .noneMatch(name -> name.matches("omniPaxos(.*Containers|LockProvider)")));
    }

    private static List<String> running(ApplicationContext context) {
        return context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainers().stream()
                .filter(MessageListenerContainer::isRunning)
                .map(MessageListenerContainer::getListenerId)
                .sorted()
                .toList();
    }

    @EnableKafka
    static class Infrastructure {

        @Bean
        @SuppressWarnings("unchecked")
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
            Consumer<String, String> consumer = mock(Consumer.class);
            when(consumer.poll(any(Duration.class))).thenAnswer(poll -> {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                return ConsumerRecords.empty();
            });
            ConsumerFactory<String, String> consumers = mock(ConsumerFactory.class);
            when(consumers.createConsumer(any(), any(), any(), any())).thenReturn(consumer);
            var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
            factory.setConsumerFactory(consumers);
            return factory;
        }
    }

    static class Listeners {

        @LeaderOnly
        @KafkaListener(id = "leader", topics = "orders")
        void leader(String order) {}

        @LeaderOnly
        @KafkaListener(id = "manual", topics = "orders", autoStartup = "false")
        void manual(String order) {}

        @KafkaListener(id = "everywhere", topics = "orders")
        void everywhere(String order) {}
    }

    record Callbacks(KafkaListenerEndpointRegistry registry) {

        @OnLeaderElected
        void start() {
            registry.getListenerContainer("manual").start();
        }

        @OnLeaderRevoked(stopsWork = true)
        void stop() {
            registry.getListenerContainer("manual").stop();
        }
    }

    @LeaderOnly(name = "invoices")
    static class Named {

        @KafkaListener(id = "named", topics = "invoices")
        void receive(String invoice) {}
    }

    @Lazy
    static class Late {

        @LeaderOnly
        @KafkaListener(id = "late", topics = "orders")
        void receive(String order) {}
    }

    @KafkaListener(id = "mixed", topics = "orders")
    static class Mixed {

        @LeaderOnly(name = "a")
        @KafkaHandler
        void text(String order) {}

        @LeaderOnly(name = "b")
        @KafkaHandler
        void number(Long order) {}
    }
}
