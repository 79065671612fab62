package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.integration.adapters.LeaderOnlyEndpoints.Handlers;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.ImmediateRequeueAmqpException;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.annotation.RabbitListenerConfigurer;
import org.springframework.amqp.rabbit.config.RabbitListenerConfigUtils;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.ListenerContainerConsumerFailedEvent;
import org.springframework.amqp.rabbit.listener.MethodRabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistrar;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/** Runs the containers of leader-only {@code @RabbitListener} methods on the leader. */
public final class RabbitContainers implements RabbitListenerConfigurer {

    private static final Logger LOGGER = LoggerFactory.getLogger(RabbitContainers.class);

    private final LeaderOnlyEndpoints endpoints;

    public RabbitContainers(LeaderOnlyEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    public void configureRabbitListeners(RabbitListenerEndpointRegistrar registrar) {
        RabbitListenerEndpointRegistry registry = endpoints.intercept(
                registrar.getEndpointRegistry(),
                RabbitListenerConfigUtils.RABBIT_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME,
                RabbitListenerEndpointRegistry.class,
                RabbitContainers::handlers);
        if (registry != null) {
            registrar.setEndpointRegistry(registry);
        }
    }

    private static Handlers handlers(Object endpoint) {
        if (!(endpoint instanceof MethodRabbitListenerEndpoint annotated)) {
            return Handlers.NONE;
        }
        Object bean = annotated.getBean();
        Method method = annotated.getMethod();
        // The endpoint of an annotated class does not expose its methods.
        return Handlers.of(
                bean,
                method != null
                        ? List.of(method)
                        : List.of(ReflectionUtils.getUniqueDeclaredMethods(
                                AopUtils.getTargetClass(bean),
                                each -> AnnotatedElementUtils.hasAnnotation(each, RabbitHandler.class))));
    }

    static GroupMember protect(String description, SmartLifecycle component, LifecycleGroup group) {
        AbstractMessageListenerContainer container = (AbstractMessageListenerContainer) component;
        NonPublicMember.RABBIT_ADVICE_CHAIN.require(container, description);
        NonPublicMember.RABBIT_EVENT_PUBLISHER.require(container, description);
        if (container.getAcknowledgeMode().isAutoAck()) {
            LOGGER.warn(
                    "The acknowledge mode of {} is NONE, so a change of leader loses its prefetched messages. Use AUTO or"
                            + " MANUAL",
                    description);
        }
        MessageGate gate = new MessageGate(
                group, container::isActive, () -> new ImmediateRequeueAmqpException(MessageGate.RETURNED));
        // Outermost, because a retry interceptor would discard the message after its last attempt.
        MethodInterceptor outermost = call -> gate.deliver(call::proceed);
        container.setAdviceChain(Stream.concat(Stream.of(outermost), Stream.of((Advice[])
                        Objects.requireNonNull(NonPublicMember.RABBIT_ADVICE_CHAIN.read(container))))
                .toArray(Advice[]::new));
        // Only this event tells a container that has given up from one that was stopped.
        AtomicBoolean aborted = new AtomicBoolean();
        var publisher = (ApplicationEventPublisher) NonPublicMember.RABBIT_EVENT_PUBLISHER.read(container);
        container.setApplicationEventPublisher(event -> {
            if (event instanceof ListenerContainerConsumerFailedEvent failure && failure.isFatal()) {
                aborted.set(true);
            }
            if (publisher != null) {
                publisher.publishEvent(event);
            }
        });
        return GroupMember.of(description, container)
                .beforeStart(() -> aborted.set(false))
                .failedIf(() -> aborted.get() && !container.isRunning());
    }
}
