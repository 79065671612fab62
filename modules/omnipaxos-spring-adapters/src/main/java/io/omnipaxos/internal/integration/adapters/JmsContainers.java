package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.integration.adapters.LeaderOnlyEndpoints.Handlers;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.JmsListenerConfigUtils;
import org.springframework.jms.config.JmsListenerEndpointRegistrar;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

/**
 * Runs the containers of leader-only {@code @JmsListener} methods on the leader.
 *
 * <p>A container is shut down rather than stopped, because only that releases its prefetched messages.
 */
public final class JmsContainers implements JmsListenerConfigurer {

    private static final Logger LOGGER = LoggerFactory.getLogger(JmsContainers.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LeaderOnlyEndpoints endpoints;

    public JmsContainers(LeaderOnlyEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    public void configureJmsListeners(JmsListenerEndpointRegistrar registrar) {
        registrar.setEndpointRegistry(endpoints.intercept(
                registrar.getEndpointRegistry(),
                JmsListenerConfigUtils.JMS_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME,
                JmsListenerEndpointRegistry.class,
                JmsContainers::handlers));
    }

    private static Handlers handlers(Object endpoint) {
        return endpoint instanceof MethodJmsListenerEndpoint annotated && annotated.getMethod() != null
                ? Handlers.of(annotated.getBean(), List.of(annotated.getMethod()))
                : Handlers.NONE;
    }

    static GroupMember protect(String description, SmartLifecycle component, LifecycleGroup group) {
        AbstractMessageListenerContainer container = (AbstractMessageListenerContainer) component;
        if (container.getConnectionFactory() instanceof CachingConnectionFactory caching
                && caching.isCacheConsumers()) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The connection factory of " + description
                            + " caches consumers, so a former leader would keep its prefetched messages",
                    "Use the target connection factory for the listener, or set cacheConsumers to false.")));
        }
        if (container instanceof SimpleMessageListenerContainer) {
            NonPublicMember.JMS_CONSUMERS.require(container, description);
            LOGGER.warn(
                    "While it stops, {} can reject a message until the broker's delivery limit is reached. Use a"
                            + " DefaultMessageListenerContainer, or configure a redelivery delay",
                    description);
        }
        Object listener = container.getMessageListener();
        if (listener != null) {
            int mode = container.getSessionAcknowledgeMode();
            boolean automatic = !container.isSessionTransacted()
                    && (mode == Session.AUTO_ACKNOWLEDGE || mode == Session.DUPS_OK_ACKNOWLEDGE);
            if (automatic) {
                // An automatically acknowledged message cannot be returned.
                container.setSessionAcknowledgeMode(Session.CLIENT_ACKNOWLEDGE);
            }
            MessageGate gate = new MessageGate(group, container::isRunning, Returned::new);
            container.setMessageListener(new GatedListener(listener, gate, automatic));
        }
        Object lock = new Object();
        return new GroupMember(
                description,
                container.getPhase(),
                () -> start(container, lock),
                () -> stop(container, lock),
                container::isRunning,
                () -> false);
    }

    private static void start(AbstractMessageListenerContainer container, Object lock) {
        synchronized (lock) {
            if (!container.isActive()) {
                container.initialize();
            }
            if (!container.isRunning()) {
                container.start();
            }
        }
    }

    /** A container that is only stopped keeps its consumers open, and with them the messages that they have prefetched. */
    private static void stop(AbstractMessageListenerContainer container, Object lock) {
        container.stop();
        // A shutdown interrupts the listeners that are still running.
        while (container instanceof DefaultMessageListenerContainer polling
                && !container.isRunning()
                && polling.getActiveConsumerCount() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        synchronized (lock) {
            if (!container.isRunning()) {
                container.shutdown();
                if (container instanceof SimpleMessageListenerContainer) {
                    NonPublicMember.JMS_CONSUMERS.write(container, null);
                }
            }
        }
    }

    /** Passes messages through the gate, and keeps the rule of automatic acknowledgment that a failure causes no redelivery. */
    private record GatedListener(Object listener, MessageGate gate, boolean acknowledgesFailures)
            implements SessionAwareMessageListener<Message> {

        @Override
        public void onMessage(Message message, Session session) throws JMSException {
            try {
                gate.deliver(() -> {
                    invoke(message, session);
                    return null;
                });
            } catch (JMSException | RuntimeException failure) {
                if (acknowledgesFailures && !(failure instanceof Returned)) {
                    message.acknowledge();
                }
                throw failure;
            }
        }

        @SuppressWarnings("unchecked")
        private void invoke(Message message, Session session) throws JMSException {
            if (listener instanceof SessionAwareMessageListener) {
                ((SessionAwareMessageListener<Message>) listener).onMessage(message, session);
            } else {
                ((MessageListener) listener).onMessage(message);
            }
        }
    }

    private static final class Returned extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Returned() {
            super(MessageGate.RETURNED, null, false, false);
        }
    }
}
