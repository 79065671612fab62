package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.test.TestLeadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.IntegrationFlowAdapter;
import org.springframework.integration.dsl.IntegrationFlowBuilder;
import org.springframework.integration.dsl.IntegrationFlowDefinition;
import org.springframework.integration.dsl.MessageChannels;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.GenericMessage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

class IntegrationFlowTests {

    @ParameterizedTest
    @ValueSource(classes = {Polling.class, Adapter.class, SharedProducer.class})
    void onlyTheLeaderRunsTheSource(Class<?> flow) {
        Applications.withTestLeadership(Handled.class, flow).run(context -> {
            AbstractEndpoint source = context.getBean("source", AbstractEndpoint.class);
            Handled handled = context.getBean(Handled.class);
            context.start();
            assertThat(source.isRunning()).isFalse();
            assertThat(handled.payloads).isEmpty();

            for (int term = 0; term < 2; term++) {
                handled.payloads.clear();
                context.getBean(TestLeadership.class).elect();
                await().until(() -> !handled.payloads.isEmpty());
                context.getBean(TestLeadership.class).revoke();
                assertThat(source.isRunning()).isFalse();
            }
        });
    }

    @Test
    void aPublisherWithinAProducerIsSubscribedOnlyOnTheLeader() {
        Applications.withTestLeadership(Handled.class, ReactiveProducer.class).run(context -> {
            Sinks.Many<Message<?>> rows = context.getBean(ReactiveProducer.class).rows;
            for (String row : List.of("first", "second")) {
                await().until(() -> rows.currentSubscriberCount() == 0);
                context.getBean(TestLeadership.class).elect();
                await().until(() -> rows.tryEmitNext(new GenericMessage<>(row)).isSuccess());
                context.getBean(TestLeadership.class).revoke();
            }

            assertThat(context.getBean(Handled.class).payloads).containsExactly("first", "second");
        });
    }

    @Test
    void aFollowerLosesNothingThatIsSentToASharedFlow() {
        Applications.withTestLeadership(Handled.class, Channels.class).run(context -> {
            context.getBean("store", MessageChannel.class).send(new GenericMessage<>("order"));

            await().untilAsserted(() ->
                    assertThat(context.getBean(Handled.class).payloads).containsExactly("order"));
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Reactive.class, Direct.class, Subscriber.class})
    void aFlowThatCannotBeLimitedToTheLeaderIsRefused(Class<?> flow) {
        Applications.withTestLeadership(Handled.class, flow)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining(
                                "is a flow that begins with a " + (flow == Reactive.class ? "Publisher" : "channel")));
    }

    private static IntegrationFlowBuilder polling(Handled handled) {
        return IntegrationFlow.fromSupplier(
                        () -> "file", source -> source.id("source").poller(Pollers.fixedDelay(60_000)))
                .handle(handled::add);
    }

    @EnableIntegration
    static class Handled {

        final CopyOnWriteArrayList<Object> payloads = new CopyOnWriteArrayList<>();

        void add(Message<?> message) {
            payloads.add(message.getPayload());
        }
    }

    static class Polling {

        @Bean
        @LeaderLifecycle
        IntegrationFlow flow(Handled handled) {
            return polling(handled).get();
        }
    }

    @LeaderLifecycle
    static class Adapter extends IntegrationFlowAdapter {

        private final Handled handled;

        Adapter(Handled handled) {
            this.handled = handled;
        }

        @Override
        protected IntegrationFlowDefinition<?> buildFlow() {
            return polling(handled);
        }
    }

    static class SharedProducer {

        @Bean
        MessageProducerSupport source() {
            return new MessageProducerSupport() {
                @Override
                protected void doStart() {
                    sendMessage(new GenericMessage<>("connected"));
                }
            };
        }

        @Bean
        @LeaderLifecycle
        IntegrationFlow flow(MessageProducerSupport source, Handled handled) {
            return IntegrationFlow.from(source).handle(handled::add).get();
        }
    }

    static class Reactive {

        @Bean
        @LeaderLifecycle
        IntegrationFlow flow(Handled handled) {
            Flux<Message<Long>> ticks =
                    Flux.interval(Duration.ofMillis(10)).onBackpressureDrop().map(GenericMessage::new);
            return IntegrationFlow.from(ticks)
                    .bridge(source -> source.id("source"))
                    .handle(handled::add)
                    .get();
        }
    }

    static class ReactiveProducer {

        final Sinks.Many<Message<?>> rows = Sinks.many().multicast().directBestEffort();

        @Bean
        @LeaderLifecycle
        IntegrationFlow flow(Handled handled) {
            MessageProducerSupport source = new MessageProducerSupport() {
                @Override
                protected void doStart() {
                    subscribeToPublisher(rows.asFlux());
                }
            };
            return IntegrationFlow.from(source).handle(handled::add).get();
        }
    }

    static class Channels {

        @Bean
        IntegrationFlow shared(Handled handled) {
            return IntegrationFlow.from("store")
                    .channel(MessageChannels.queue())
                    .bridge(step -> step.poller(Pollers.fixedDelay(10)))
                    .publishSubscribeChannel(copies -> copies.subscribe(copy -> copy.handle(handled::add)))
                    .get();
        }

        @Bean
        @LeaderLifecycle
        IntegrationFlow poller(IntegrationFlow shared) {
            return IntegrationFlow.fromSupplier(() -> "file", source -> source.poller(Pollers.fixedDelay(60_000)))
                    .to(shared);
        }

        @Bean
        @LeaderLifecycle
        IntegrationFlow intended(Handled handled) {
            return IntegrationFlow.from("manual")
                    .bridge(first -> first.autoStartup(false))
                    .handle(handled::add)
                    .get();
        }
    }

    static class Direct {

        @Bean
        @LeaderLifecycle
        IntegrationFlow direct(Handled handled) {
            return IntegrationFlow.from("orders").handle(handled::add).get();
        }
    }

    static class Subscriber {

        @Bean
        @LeaderLifecycle
        IntegrationFlow subscriber(Handled handled) {
            return IntegrationFlow.from(MessageChannels.publishSubscribe("events"))
                    .handle(handled::add)
                    .get();
        }
    }
}
