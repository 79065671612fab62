package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class NodeLivenessTests {

    @Test
    void anErrorThatStopsTheNodeBreaksLiveness() {
        OutOfMemoryError error = new OutOfMemoryError("Java heap space");
        AtomicBoolean full = new AtomicBoolean();
        StorageFactory storage = () -> new ForwardingStorage(new MemoryStorage()) {
            @Override
            public void check() {
                if (full.get()) {
                    throw error;
                }
            }
        };
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withBean(ApplicationAvailabilityBean.class)
                .withBean(StorageFactory.class, () -> storage)
                .run(context -> {
                    ApplicationAvailabilityBean availability = context.getBean(ApplicationAvailabilityBean.class);
                    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);

                    full.set(true);

                    await().atMost(Duration.ofSeconds(10))
                            .until(() -> availability.getLivenessState() == LivenessState.BROKEN);
                    assertThat(availability
                                    .getLastChangeEvent(LivenessState.class)
                                    .getSource())
                            .isSameAs(error);
                    assertThat(context.getBean(RestartableNode.class)
                                    .status()
                                    .orElseThrow()
                                    .failure())
                            .contains("OutOfMemoryError: Java heap space");
                });
    }
}
