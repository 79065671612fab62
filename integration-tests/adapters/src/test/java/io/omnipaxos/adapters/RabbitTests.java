package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.test.TestLeadership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.qpid.server.SystemLauncher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.core.AcknowledgeMode;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.AbstractRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.config.DirectRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.RejectAndDontRequeueRecoverer;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.Header;

/** With Apache Qpid, which implements RabbitMQ's protocol in Java. No container here requeues a failed message by itself. */
class RabbitTests extends BrokerContract {

    private static final List<String> QUEUES = List.of("direct", "retried", "manual", "handlers", "bean");

    private static SystemLauncher broker;
    private static CachingConnectionFactory connections;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        int port = Applications.freePort();
        broker = new SystemLauncher();
        broker.startup(Map.of(
                "type",
                "Memory",
                "initialConfigurationLocation",
                RabbitTests.class.getResource("/qpid.json").toExternalForm(),
                "startupLoggedToSystemOut",
                false,
                "context",
                Map.of("qpid.amqp_port", port, "qpid.work_dir", directory.toString())));
        connections = new CachingConnectionFactory("127.0.0.1", port);
        RabbitAdmin admin = new RabbitAdmin(connections);
        admin.declareQueue(new Queue(ORDERS));
        QUEUES.forEach(queue -> admin.declareQueue(new Queue(queue)));
    }

    @AfterAll
    static void stopBroker() {
        connections.destroy();
        broker.shutdown();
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
        return QUEUES;
    }

    @Override
    Collection<? extends Lifecycle> containers(ApplicationContext context) {
        List<Lifecycle> containers = new ArrayList<>(
                context.getBean(RabbitListenerEndpointRegistry.class).getListenerContainers());
        containers.addAll(
                context.getBeansOfType(SimpleMessageListenerContainer.class).values());
        return containers;
    }

    @Override
    void send(String queue, List<String> messages) {
        RabbitTemplate template = new RabbitTemplate(connections);
        messages.forEach(message -> template.convertAndSend(queue, message));
    }

    @Test
    void aContainerIsRestartedAfterAnErrorButNotAfterAStop() {
        new RabbitAdmin(connections).declareQueue(new Queue("fragile"));
        Applications.withTestLeadership(Fragile.class).run(context -> {
            Inbox.before("fatal", unused -> {
                throw new StackOverflowError("Once");
            });
            send("fragile", List.of("fatal", "next"));

            context.getBean(TestLeadership.class).elect();

            await().untilAsserted(() -> assertThat(Inbox.messages()).contains("next"));
            context.getBean(SimpleMessageListenerContainer.class).stop();
            await().untilAsserted(() -> assertThat(
                            context.getBean(LeaderLifecycles.class).problems())
                    .extracting(ComponentProblem::failures)
                    .containsExactly(0));
        });
    }

    static class Fragile {

        @Bean
        @LeaderLifecycle
        SimpleMessageListenerContainer container(Leadership leadership) {
            SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(connections);
            container.setQueueNames("fragile");
            container.setJavaLangErrorHandler(error -> {});
            container.setMessageListener(message -> Inbox.process(new String(message.getBody()), leadership));
            return container;
        }
    }

    private static <F extends AbstractRabbitListenerContainerFactory<?>> F configured(F factory) {
        factory.setConnectionFactory(connections);
        factory.setDefaultRequeueRejected(false);
        return factory;
    }

    @EnableRabbit
    static class Infrastructure {

        @Bean
        SimpleRabbitListenerContainerFactory rabbitListenerContainerFactory() {
            return configured(new SimpleRabbitListenerContainerFactory());
        }
    }

    static class Orders {

        private final Leadership leadership;

        Orders(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @RabbitListener(queues = ORDERS)
        void receive(String message) {
            Inbox.process(message, leadership);
        }
    }

    @Import({Listeners.class, Handlers.class})
    static class Variants {

        @Bean
        DirectRabbitListenerContainerFactory direct() {
            return configured(new DirectRabbitListenerContainerFactory());
        }

        @Bean
        SimpleRabbitListenerContainerFactory retrying() {
            SimpleRabbitListenerContainerFactory factory = configured(new SimpleRabbitListenerContainerFactory());
            factory.setAdviceChain(RetryInterceptorBuilder.stateless()
                    .backOffOptions(1, 1.5, 2)
                    .recoverer(new RejectAndDontRequeueRecoverer())
                    .build());
            return factory;
        }

        @Bean
        SimpleRabbitListenerContainerFactory acknowledging() {
            SimpleRabbitListenerContainerFactory factory = configured(new SimpleRabbitListenerContainerFactory());
            factory.setAcknowledgeMode(AcknowledgeMode.MANUAL);
            return factory;
        }

        @Bean
        @LeaderLifecycle
        SimpleMessageListenerContainer container(Leadership leadership) {
            SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(connections);
            container.setQueueNames("bean");
            container.setDefaultRequeueRejected(false);
            container.setMessageListener(message -> Inbox.process(new String(message.getBody()), leadership));
            return container;
        }
    }

    @LeaderOnly
    static class Listeners {

        private final Leadership leadership;

        Listeners(Leadership leadership) {
            this.leadership = leadership;
        }

        @RabbitListener(queues = "direct", containerFactory = "direct")
        @RabbitListener(queues = "retried", containerFactory = "retrying")
        void receive(String message) {
            Inbox.process(message, leadership);
        }

        @RabbitListener(queues = "manual", containerFactory = "acknowledging")
        void manual(String message, Channel channel, @Header(AmqpHeaders.DELIVERY_TAG) long tag) throws IOException {
            Inbox.process(message, leadership);
            channel.basicAck(tag, false);
        }
    }

    @RabbitListener(queues = "handlers")
    static class Handlers {

        private final Leadership leadership;

        Handlers(Leadership leadership) {
            this.leadership = leadership;
        }

        @LeaderOnly
        @RabbitHandler
        void text(String message) {
            Inbox.process(message, leadership);
        }

        @RabbitHandler
        void number(Long message) {}
    }
}
