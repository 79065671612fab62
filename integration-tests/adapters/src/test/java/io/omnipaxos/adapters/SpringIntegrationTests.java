package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.memorylog.MemoryLog;
import io.omnipaxos.spring.integration.OmniPaxosLeaderInitiator;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.test.TestLeadership;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.EventDrivenConsumer;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.locks.LockRegistry;

class SpringIntegrationTests {

    private static TestCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = Applications.cluster(Flows.class).start();
        cluster.awaitLeader();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void aLockIsReentrantAndBelongsToItsThread() throws InterruptedException {
        lock(1, "reentrant").lock();
        assertThat(lock(1, "reentrant").tryLock()).isTrue();
        lock(1, "reentrant").unlock();

        assertThat(CompletableFuture.supplyAsync(lock(1, "reentrant")::tryLock).join())
                .isFalse();
        assertThat(CompletableFuture.runAsync(lock(1, "reentrant")::unlock))
                .failsWithin(1, TimeUnit.MINUTES)
                .withThrowableThat()
                .withCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(lock(2, "reentrant").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();

        lock(1, "reentrant").unlock();
        assertThat(lock(2, "reentrant").tryLock()).isTrue();
        lock(2, "reentrant").unlock();
    }

    @Test
    void threadsOfAllNodesTakeTurns() {
        AtomicInteger inside = new AtomicInteger();
        var threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Integer>> turns = LongStream.range(0, 30)
                .mapToObj(each -> CompletableFuture.supplyAsync(
                        () -> {
                            Lock lock = lock(1 + each % 3, "turns");
                            lock.lock();
                            int concurrent = inside.incrementAndGet();
                            cluster.bean(1, FencedLocks.class)
                                    .tryLock("work")
                                    .orElseThrow()
                                    .close();
                            inside.decrementAndGet();
                            lock.unlock();
                            return concurrent;
                        },
                        threads))
                .toList();

        assertThat(turns.stream().map(CompletableFuture::join)).containsOnly(1);
        threads.shutdown();
    }

    @Test
    void onlyTheInterruptibleMethodsReactToAnInterrupt() {
        Lock lock = lock(1, "interrupted");

        Thread.currentThread().interrupt();
        lock.lock();
        lock.unlock();

        assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
    }

    @Test
    void keysAreStrings() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.bean(1, OmniPaxosLockRegistry.class).obtain(new Object()));
    }

    @Test
    void aLostLockIsReportedAndCanThenBeAcquiredAgain() {
        Applications.withTestLeadership(Flows.class).run(context -> {
            Lock lock = context.getBean(OmniPaxosLockRegistry.class).obtain("lost");
            lock.lock();
            FencedLock other =
                    context.getBean(FencedLocks.class).tryLock("other").orElseThrow();

            context.getBean(MemoryLog.class).expireSessions();
            await().until(() -> !other.isHeld());

            assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::tryLock);
            assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
            assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
            lock.unlock();
        });
    }

    @Test
    void theEndpointsOfARoleFollowItsEvents() {
        Applications.withTestLeadership(Flows.class).run(context -> {
            TestLeadership leadership = context.getBean(TestLeadership.class);
            EventDrivenConsumer endpoint = context.getBean("poller", EventDrivenConsumer.class);
            leadership.elect();
            assertThat(endpoint.isRunning()).isFalse();

            leadership.elect("poller");
            assertThat(endpoint.isRunning()).isTrue();

            leadership.revoke("poller");
            assertThat(endpoint.isRunning()).isFalse();
            assertThat(context.getBean(Flows.class).events)
                    .containsExactly("OnGrantedEvent poller true", "OnRevokedEvent poller false");
        });
    }

    @Test
    void theEndpointsOfARoleFollowItWhenAnEarlierListenerThrows() {
        Applications.withTestLeadership(Flows.class, FailingListener.class).run(context -> {
            TestLeadership leadership = context.getBean(TestLeadership.class);
            EventDrivenConsumer endpoint = context.getBean("poller", EventDrivenConsumer.class);

            leadership.elect("poller");
            assertThat(endpoint.isRunning()).isTrue();

            leadership.revoke("poller");
            assertThat(endpoint.isRunning()).isFalse();
        });
    }

    @Test
    void yieldMovesTheRoleToAnotherNode() {
        long first = awaitHolder();

        await().until(() -> {
            role(first).yield();
            return !role(first).isLeader();
        });

        assertThat(awaitHolder()).isNotEqualTo(first);
        assertThat(cluster.context(first)
                        .getBean("poller", EventDrivenConsumer.class)
                        .isRunning())
                .isFalse();
    }

    @Test
    void nothingIsDeclaredAutomatically() {
        Applications.withTestLeadership()
                .run(context -> assertThat(context)
                        .doesNotHaveBean(LockRegistry.class)
                        .doesNotHaveBean(OmniPaxosLeaderInitiator.class));
    }

    private static Lock lock(long pid, String key) {
        return cluster.bean(pid, OmniPaxosLockRegistry.class).obtain(key);
    }

    private static Context role(long pid) {
        return cluster.bean(pid, OmniPaxosLeaderInitiator.class).getContext();
    }

    private static long awaitHolder() {
        return await().until(
                        () -> LongStream.of(1, 2, 3)
                                .filter(pid -> role(pid).isLeader())
                                .findFirst()
                                .orElse(0),
                        pid -> pid > 0);
    }

    static class FailingListener {

        @Order(1)
        @EventListener(AbstractLeaderEvent.class)
        void audit() {
            throw new IllegalStateException("The audit failed");
        }
    }

    @EnableIntegration
    static class Flows {

        final List<String> events = new CopyOnWriteArrayList<>();

        @Bean
        OmniPaxosLockRegistry lockRegistry(FencedLocks locks) {
            return new OmniPaxosLockRegistry(locks);
        }

        @Bean
        OmniPaxosLeaderInitiator initiator(Leaderships leaderships) {
            return new OmniPaxosLeaderInitiator(leaderships, "poller");
        }

        @Bean
        EventDrivenConsumer poller() {
            EventDrivenConsumer consumer = new EventDrivenConsumer(new DirectChannel(), message -> {});
            consumer.setAutoStartup(false);
            consumer.setRole("poller");
            return consumer;
        }

        @EventListener
        void record(AbstractLeaderEvent event) {
            events.add(event.getClass().getSimpleName() + " " + event.getRole() + " "
                    + event.getContext().isLeader());
        }
    }
}
