package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.work.GroupMember;
import io.omnipaxos.internal.spring.work.LifecycleGroup;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.context.SmartLifecycle;

/** Recognizes the listener containers of optional libraries by name, so that no class of a missing library is loaded. */
final class ListenerContainers {

    private static final String BASE_CLASS = ".listener.AbstractMessageListenerContainer";

    private ListenerContainers() {}

    /**
     * Passes the messages of a container through a {@link MessageGate}. Call it before the container is initialized.
     *
     * @return empty if the component is no supported container
     */
    static Optional<GroupMember> protect(String description, SmartLifecycle component, LifecycleGroup group) {
        if (isContainerOf("org.springframework.kafka", component)) {
            return Optional.of(KafkaContainers.protect(description, component, group));
        }
        if (isContainerOf("org.springframework.amqp.rabbit", component)) {
            return Optional.of(RabbitContainers.protect(description, component, group));
        }
        if (isContainerOf("org.springframework.jms", component)) {
            return Optional.of(JmsContainers.protect(description, component, group));
        }
        return Optional.empty();
    }

    private static boolean isContainerOf(String library, Object component) {
        return Stream.<Class<?>>iterate(component.getClass(), type -> type != null, Class::getSuperclass)
                .anyMatch(type -> type.getName().equals(library + BASE_CLASS));
    }
}
