package com.example.forms;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.listener.RabbitListenerContainerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.KafkaListenerContainerFactory;

/** Listener containers that connect to nothing, and note the endpoint that they start. */
@EnableKafka
@EnableRabbit
@EnableJms
class Brokers {

    @Bean
    KafkaListenerContainerFactory<?> kafkaListenerContainerFactory() {
        return factory(KafkaListenerContainerFactory.class, "topics", "groupId", "concurrency");
    }

    @Bean
    RabbitListenerContainerFactory<?> rabbitListenerContainerFactory() {
        return factory(RabbitListenerContainerFactory.class, "queueNames", "concurrency");
    }

    @Bean
    JmsListenerContainerFactory<?> jmsListenerContainerFactory() {
        return factory(JmsListenerContainerFactory.class, "destination", "selector", "concurrency");
    }

    private static <F> F factory(Class<F> type, String... properties) {
        return stub(type, call -> {
            if (!call.getMethod().getName().equals("createListenerContainer")) {
                return null;
            }
            BeanWrapperImpl endpoint = new BeanWrapperImpl(call.getArguments()[0]);
            return container(
                    call.getMethod().getReturnType(),
                    Stream.of(properties).map(endpoint::getPropertyValue).toList());
        });
    }

    private static Object container(Class<?> type, List<?> endpoint) {
        AtomicBoolean automatic = new AtomicBoolean(true);
        AtomicBoolean running = new AtomicBoolean();
        return stub(type, call -> switch (call.getMethod().getName()) {
            case "isAutoStartup" -> automatic.get();
            case "setAutoStartup" -> automatic.getAndSet((Boolean) call.getArguments()[0]);
            case "isRunning" -> running.get();
            case "getPhase" -> Integer.MAX_VALUE;
            case "start" -> !running.getAndSet(true) && Probe.note(endpoint);
            case "stop" -> {
                running.set(false);
                Stream.of(call.getArguments()).forEach(callback -> ((Runnable) callback).run());
                yield null;
            }
            default -> null;
        });
    }

    private static <T> T stub(Class<T> type, MethodInterceptor answer) {
        ProxyFactory stub = new ProxyFactory(type, Configurable.class);
        stub.addAdvice((MethodInterceptor)
                call -> AopUtils.isToStringMethod(call.getMethod()) ? type.getName() : answer.invoke(call));
        return type.cast(stub.getProxy());
    }

    public interface Configurable {
        void setAutoStartup(boolean automatic);
    }
}
