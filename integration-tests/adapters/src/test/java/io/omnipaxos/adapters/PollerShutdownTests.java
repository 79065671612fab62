package io.omnipaxos.adapters;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.integration.channel.RendezvousChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A poller feeds an aggregator, and the context stops while it receives the second message of a batch. */
@Timeout(120)
class PollerShutdownTests {

    private static final int BATCH = 10;

    private final ApplicationContextRunner runner = Applications.withTestLeadership(Orders.class);

    @Test
    void polledMessageIsDeliveredAndTheRestOfItsBatchStaysInTheSource() {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);

            duringSecondMessage(context, context::close);

            assertThat(orders.polled).hasValue(2);
            assertThat(orders.handled).hasValue(2);
        });
    }

    @Test
    void pollerResumesWithItsContext() {
        runner.run(context -> {
            duringSecondMessage(context, context::stop);

            assertThat(poller(context).getMaxMessagesPerPoll()).isEqualTo(BATCH);
            context.start();
            Applications.await()
                    .until(() -> context.getBean(Orders.class).handled.get() > BATCH);
        });
    }

    @Test
    void pollThatHangsIsInterrupted() {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);
            Applications.await().until(() -> orders.polled.get() == 2);

            context.close();

            assertThat(orders.wasInterrupted.join()).isTrue();
        });
    }

    @Test
    void pollersAreLeftAloneWithoutTheRegistry() {
        runner.withPropertyValues("local-locks=true").run(context -> {
            duringSecondMessage(context, context::stop);

            assertThat(context.getBean(Orders.class).wasInterrupted.join()).isTrue();
        });
    }

    @Test
    void consumerOfAQueueContinuesWhileASourceFinishes() {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);
            SourcePollingChannelAdapter poller = poller(context);
            Applications.await().until(() -> orders.polled.get() == 2);
            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
            Applications.await().until(() -> poller.getMaxMessagesPerPoll() == 0);

            for (int i = 0; i < 3; i++) {
                assertThat(orders.mails.send(new GenericMessage<>(i), 30_000)).isTrue();
            }

            orders.secondMessage.countDown();
            closed.join();
        });
    }

    private static void duringSecondMessage(ApplicationContext context, Runnable stop) {
        Orders orders = context.getBean(Orders.class);
        SourcePollingChannelAdapter poller = poller(context);
        Applications.await().until(() -> orders.polled.get() == 2);
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(stop, task -> new Thread(task).start());
        Applications.await().until(() -> poller.getMaxMessagesPerPoll() == 0 || orders.wasInterrupted.isDone());
        orders.secondMessage.countDown();
        stopped.join();
    }

    private static SourcePollingChannelAdapter poller(ApplicationContext context) {
        return context.getBean(SourcePollingChannelAdapter.class);
    }

    @EnableIntegration
    static class Orders {

        final AtomicInteger polled = new AtomicInteger();
        final AtomicInteger handled = new AtomicInteger();
        final RendezvousChannel mails = new RendezvousChannel();
        final CountDownLatch secondMessage = new CountDownLatch(1);
        final CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();

        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setPoolSize(2);
            scheduler.setAcceptTasksAfterContextClose(true);
            return scheduler;
        }

        @Bean
        IntegrationFlow mailing() {
            return IntegrationFlow.from(mails)
                    .handle(message -> {}, consumer -> consumer.poller(poller -> poller.fixedDelay(10)))
                    .get();
        }

        @Bean
        IntegrationFlow flow(FencedLocks locks, Environment environment) {
            return IntegrationFlow.fromSupplier(
                            this::receive,
                            source -> source.poller(
                                    poller -> poller.fixedDelay(10).maxMessagesPerPoll(BATCH)))
                    .aggregate(aggregator -> aggregator
                            .correlationStrategy(message -> "order-" + message.getPayload())
                            .releaseStrategy(group -> true)
                            .lockRegistry(
                                    environment.containsProperty("local-locks")
                                            ? new DefaultLockRegistry()
                                            : new OmniPaxosLockRegistry(locks)))
                    .handle(message -> handled.incrementAndGet())
                    .get();
        }

        private int receive() {
            int order = polled.incrementAndGet();
            if (order == 2) {
                try {
                    secondMessage.await();
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
                wasInterrupted.complete(Thread.currentThread().isInterrupted());
            }
            return order;
        }
    }
}
