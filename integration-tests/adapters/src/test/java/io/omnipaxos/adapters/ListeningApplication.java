package io.omnipaxos.adapters;

import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;

/** Has each kind of leader-only listener, and prints what runs. */
@EnableAutoConfiguration
@EnableKafka
@EnableRabbit
@EnableJms
@Import({ListeningApplication.Listeners.class, ListeningApplication.Client.class})
public class ListeningApplication {

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(ListeningApplication.class);
        application.setKeepAlive(true);
        ConfigurableApplicationContext context = application.run(arguments);
        if (Boolean.getBoolean("follower")) {
            context.start();
            System.exit(0);
        }
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(Environment environment) {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", environment.getRequiredProperty("kafka"), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer()));
        return factory;
    }

    @Bean
    RecordFilterStrategy<String, String> keepAll() {
        return record -> false;
    }

    @Bean
    SimpleRabbitListenerContainerFactory rabbitListenerContainerFactory(Environment environment) {
        var factory = new SimpleRabbitListenerContainerFactory();
        factory.setConnectionFactory(
                new CachingConnectionFactory("127.0.0.1", environment.getRequiredProperty("rabbit", Integer.class)));
        return factory;
    }

    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory() {
        var factory = new DefaultJmsListenerContainerFactory();
        factory.setConnectionFactory(new ActiveMQConnectionFactory("vm://0"));
        return factory;
    }

    private static void print(String event) {
        System.out.println("<" + event + ">");
    }

    @LeaderOnly
    static class Listeners {

        @KafkaListener(id = "first", topics = "orders")
        public void first(String order) {
            print("first " + order);
        }

        @KafkaListener(id = "second", topics = "orders")
        public void second(String order) {
            print("second " + order);
        }

        @KafkaListener(id = "batch", topics = "orders", batch = "true")
        public void batch(List<String> orders) {
            print("batch " + orders);
        }

        @KafkaListener(id = "filtered", topics = "orders", filter = "keepAll")
        public void filtered(String order) {
            print("filtered " + order);
        }

        @KafkaListener(id = "filteredBatch", topics = "orders", filter = "keepAll", batch = "true")
        public void filteredBatch(List<String> orders) {
            print("filtered " + orders);
        }

        @RabbitListener(queues = "orders")
        public void rabbit(String order) {}

        @JmsListener(destination = "orders")
        public void jms(String order) {}
    }

    /** Gets no proxy, so only a stand-in keeps the context from starting it. */
    @LeaderLifecycle(usedByWork = true)
    static final class Client implements SmartLifecycle {

        private volatile boolean running;

        @Override
        public boolean isAutoStartup() {
            return false;
        }

        @Override
        public void start() {
            running = true;
            print("client started");
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
