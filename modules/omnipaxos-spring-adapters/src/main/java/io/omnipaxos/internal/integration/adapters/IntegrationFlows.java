package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.channel.FluxMessageChannel;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.IntegrationConsumer;

/** A flow of Spring Integration never starts automatically, but each of its endpoints is a bean that does. */
final class IntegrationFlows {

    static final String TYPE = "org.springframework.integration.dsl.IntegrationFlow";

    private IntegrationFlows() {}

    static boolean isSource(Object bean) {
        return bean instanceof IntegrationFlow || bean instanceof AbstractEndpoint;
    }

    /** If the bean is a flow, leaves the start of its source to it. Returns the names of the beans that the context must not start. */
    static List<String> disableSource(String description, Object bean, BeanFactory beans) {
        if (!(bean instanceof IntegrationFlow flow)) {
            return List.of();
        }
        Map<String, SmartLifecycle> parts = partsOf(flow, beans);
        parts.values().stream()
                .filter(AbstractEndpoint.class::isInstance)
                .findFirst()
                .ifPresent(first -> disable(description, (AbstractEndpoint) first));
        return parts.entrySet().stream()
                .filter(part -> !part.getValue().isAutoStartup())
                .flatMap(part -> Stream.of(part.getKey(), BeanFactory.FACTORY_BEAN_PREFIX + part.getKey()))
                .toList();
    }

    private static Map<String, SmartLifecycle> partsOf(IntegrationFlow flow, BeanFactory beans) {
        Map<String, SmartLifecycle> parts = new LinkedHashMap<>();
        flow.getIntegrationComponents().forEach((component, registeredName) -> {
            String name = component instanceof AbstractEndpoint endpoint ? endpoint.getBeanName() : registeredName;
            if (name != null
                    && (component instanceof FactoryBean ? beans.getBean(name) : component)
                            instanceof SmartLifecycle part) {
                parts.put(name, part);
            }
        });
        return parts;
    }

    /**
     * The consumer of a channel is not stopped unasked, because what the application sends there on a follower would be lost. A publisher
     * cannot be cancelled with its flow, because a sink may reject the next leadership's subscription.
     */
    private static void disable(String description, AbstractEndpoint first) {
        if (readsPublisher(first)) {
            throw refusal(
                    description
                            + " is a flow that begins with a Publisher, so a former leader would discard its messages",
                    "Begin the flow with a MessageProducerSupport whose doStart calls subscribeToPublisher.");
        } else if (first instanceof IntegrationConsumer && first.isAutoStartup()) {
            throw refusal(
                    description
                            + " is a flow that begins with a channel, so a follower would also handle what is sent to it",
                    "Move the annotation to the flow that produces its messages, or set autoStartup(false) on its first endpoint.");
        }
        first.setAutoStartup(false);
    }

    private static OmniPaxosStartupException refusal(String problem, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault("The @LeaderLifecycle " + problem, action)));
    }

    /** A flow from a publisher begins with a channel whose name is generated. */
    private static boolean readsPublisher(AbstractEndpoint first) {
        return first instanceof IntegrationConsumer consumer
                && consumer.getInputChannel() instanceof FluxMessageChannel channel
                && BeanFactoryUtils.isGeneratedBeanName(channel.getBeanName());
    }
}
