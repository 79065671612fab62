package io.omnipaxos.internal.integration.adapters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

@ExtendWith(OutputCaptureExtension.class)
class ContextStartsTests {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    private final ContextStarts starts = new ContextStarts(beans, () -> {});

    private final SmartLifecycle container = mock();

    @Test
    void theProcessorAndTheRegistriesOfSpringCauseNoWarning(CapturedOutput output) {
        beans.registerSingleton("lifecycleProcessor", new DefaultLifecycleProcessor());

        starts.excludeContainer(new KafkaListenerEndpointRegistry(), container, "orders");
        starts.excludeContainer(new RabbitListenerEndpointRegistry(), container, "orders");
        starts.excludeContainer(new JmsListenerEndpointRegistry(), container, "orders");
        starts.install();

        assertThat(output).doesNotContain("An explicit start");
    }

    @Test
    void anotherKindOfProcessorIsNamedOnce(CapturedOutput output) {
        beans.registerSingleton("lifecycleProcessor", mock(LifecycleProcessor.class));

        starts.install();
        starts.install();

        assertThat(output.getAll()).containsOnlyOnce("the bean 'lifecycleProcessor'");
    }

    @Test
    void aContainerThatItsRegistryCannotLeaveOutIsNamed(CapturedOutput output) {
        starts.excludeContainer(mock(SmartLifecycle.class), container, "the container of Orders");

        assertThat(output).contains("also starts the container of Orders on a follower");
    }
}
