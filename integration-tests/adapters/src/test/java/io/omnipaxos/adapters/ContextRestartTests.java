package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.annotation.Order;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

/** An explicit start of the context ignores {@code autoStartup}, and so do the registries of listener containers. */
class ContextRestartTests {

    private static final List<String> STARTS = new CopyOnWriteArrayList<>();

    @BeforeEach
    void clearStarts() {
        STARTS.clear();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheLeadershipStartsABean(boolean ownProcessor) {
        var runner = Applications.withTestLeadership(Endpoint.class);
        if (ownProcessor) {
            runner = runner.withBean(
                    "lifecycleProcessor", DefaultLifecycleProcessor.class, () -> new DefaultLifecycleProcessor() {});
        }
        runner.run(context -> {
            context.start();
            context.stop();
            context.start();
            assertThat(STARTS).isEmpty();

            context.getBean(TestLeadership.class).elect();
            context.stop();
            context.start();

            assertThat(STARTS).containsExactly("endpoint", "endpoint");
        });
    }

    @Test
    void aRegistryStartsOnlyItsOtherContainers() {
        Applications.withTestLeadership(Containers.class, Listeners.class).run(context -> {
            context.stop();
            context.start();
            assertThat(STARTS).containsExactly("everywhere", "everywhere");

            context.getBean(TestLeadership.class).elect();

            assertThat(STARTS).endsWith("leader");
        });
    }

    @Test
    void aBeanThatTheContextStopsIsNotReportedAsAProblem() {
        Applications.withTestLeadership(StopsFirst.class).run(context -> {
            context.getBean(TestLeadership.class).elect();

            context.stop();

            assertThat(context.getBean(StopsFirst.class).unreported).isTrue();
        });
    }

    @Test
    void aStartOnAFollowerIsUndoneEvenIfAListenerThrows() {
        Applications.withTestLeadership(Endpoint.class, FailingListener.class).run(context -> {
            Endpoint endpoint = context.getBean(Endpoint.class);
            // Like a lifecycle processor that cannot be kept from starting it.
            endpoint.start();

            assertThatIllegalStateException().isThrownBy(context::start).withMessage("The audit failed");

            await().until(() -> !endpoint.isRunning());
        });
    }

    static class FailingListener {

        @Order(1)
        @EventListener(ContextStartedEvent.class)
        void audit() {
            throw new IllegalStateException("The audit failed");
        }
    }

    /** Its stop lasts for several checks of the supervision. */
    @LeaderLifecycle
    static class StopsFirst extends LeaderLifecycleTests.Component {

        private final LeaderLifecycles lifecycles;
        private volatile boolean unreported;

        StopsFirst(LeaderLifecycles lifecycles) {
            super("first", Integer.MAX_VALUE);
            this.lifecycles = lifecycles;
        }

        @Override
        public boolean isAutoStartup() {
            return false;
        }

        @Override
        public void stop(Runnable callback) {
            stop();
            try {
                await().during(Duration.ofMillis(800))
                        .failFast(() -> !lifecycles.problems().isEmpty())
                        .until(() -> true);
                unreported = true;
            } finally {
                callback.run();
            }
        }
    }

    @LeaderLifecycle
    static class Endpoint extends AbstractEndpoint {

        @Override
        protected void doStart() {
            STARTS.add("endpoint");
        }

        @Override
        protected void doStop() {}

        @Override
        public String getComponentType() {
            return "endpoint";
        }
    }

    @EnableJms
    static class Containers {

        /** Its containers connect to nothing. */
        @Bean
        JmsListenerContainerFactory<DefaultMessageListenerContainer> recording() {
            return endpoint -> new DefaultMessageListenerContainer() {

                @Override
                public void afterPropertiesSet() {}

                @Override
                public void initialize() {}

                @Override
                public void start() {
                    STARTS.add(endpoint.getId());
                }
            };
        }
    }

    static class Listeners {

        @LeaderOnly
        @JmsListener(id = "leader", destination = "queue", containerFactory = "recording")
        public void leader(String message) {}

        @JmsListener(id = "everywhere", destination = "queue", containerFactory = "recording")
        public void everywhere(String message) {}
    }
}
