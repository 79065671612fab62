package io.omnipaxos.adapters;

import static io.omnipaxos.adapters.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.log.memory.MemoryLog;
import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.integration.OmniPaxosLeaderInitiator;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import io.omnipaxos.spring.test.TestLeadership;
import io.omnipaxos.spring.test.cluster.TestCluster;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class SpringIntegrationTests {

    private static final String GRANTED = "OnGrantedEvent";
    private static final String REVOKED = "OnRevokedEvent";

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
    void onlyTheLockOfATerminatedThreadIsReleased() throws InterruptedException {
        lock(1, "in use").lock();
        Thread owner = new Thread(lock(1, "abandoned")::lock);
        owner.start();
        owner.join();

        assertThat(lock(2, "abandoned").tryLock(1, TimeUnit.MINUTES)).isTrue();
        assertThat(lock(2, "in use").tryLock()).isFalse();

        lock(2, "abandoned").unlock();
        lock(1, "in use").unlock();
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
    void theLocksOfEqualKeysAreEqual() {
        assertThat(lock(1, "equal"))
                .isEqualTo(lock(1, "equal"))
                .hasSameHashCodeAs(lock(1, "equal"))
                .isNotEqualTo(lock(1, "Equal"))
                .isNotEqualTo(lock(2, "equal"));
    }

    @Test
    void executeLockedTimesOutAndUnlocksAfterAFailure() {
        OmniPaxosLockRegistry first = cluster.bean(1, OmniPaxosLockRegistry.class);
        OmniPaxosLockRegistry second = cluster.bean(2, OmniPaxosLockRegistry.class);

        assertThatExceptionOfType(TimeoutException.class)
                .isThrownBy(() -> first.executeLocked(
                        "executed", () -> second.executeLocked("executed", Duration.ofMillis(20), () -> "inner")));

        assertThat(lock(2, "executed").tryLock()).isTrue();
        lock(2, "executed").unlock();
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
    void theTestKitAlsoKeepsALockUntilItsTransactionRollsBack() {
        Applications.withTestLeadership(Flows.class).run(context -> {
            Lock lock = context.getBean(OmniPaxosLockRegistry.class).obtain("kept");

            new TransactionTemplate(new PseudoTransactionManager()).executeWithoutResult(status -> {
                lock.lock();
                lock.unlock();
                assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
                status.setRollbackOnly();
            });

            assertThat(context.getBean(Coordinator.class).status().locksHeld()).isZero();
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
    void aListenerThatStopsTheInitiatorDoesNotReorderTheEventsOfLaterListeners() {
        Recorder refusing = new Recorder(1, "refused");
        Recorder next = new Recorder(2, "refused");
        refusing.initiator.setApplicationEventPublisher(event -> {
            refusing.initiator.stop();
            refusing.events.add(event.getClass().getSimpleName());
        });

        refusing.initiator.start();
        await().until(() -> refusing.events.size() == 2);
        next.initiator.start();

        assertThat(refusing.events).containsExactly(GRANTED, REVOKED);
        next.awaitEvents(GRANTED);
    }

    @Test
    void stoppingDoesNotWaitForAListenerThatWaitsForTheShutdown() {
        OmniPaxosLeaderInitiator initiator =
                new OmniPaxosLeaderInitiator(cluster.bean(1, Leaderships.class), "exiting");
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        initiator.setApplicationEventPublisher(event -> {
            // As System.exit, which returns only after the shutdown hooks.
            Runnable closed = ShutdownThreads.closing();
            CompletableFuture.runAsync(initiator::stop).join();
            closed.run();
            stopped.complete(null);
        });

        initiator.start();

        assertThat(stopped).succeedsWithin(1, TimeUnit.MINUTES);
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
    void stoppingTheLeadingInitiatorMovesTheRoleAndARestartedOneStandsAgain() {
        Recorder first = new Recorder(1, "stopped");
        Recorder second = new Recorder(2, "stopped");
        first.initiator.start();
        first.initiator.start();
        first.awaitEvents(GRANTED);
        second.initiator.start();

        first.initiator.stop();
        assertThat(first.events).containsExactly(GRANTED, REVOKED);
        assertThat(first.initiator.getContext().isLeader()).isFalse();
        second.awaitEvents(GRANTED);

        second.initiator.stop();
        first.initiator.start();
        first.awaitEvents(GRANTED, REVOKED, GRANTED);
        first.initiator.stop();
        first.initiator.start();
        await().until(first.initiator.getContext()::isLeader);
    }

    @Test
    void theOnlyCandidateIsRevokedAndGrantedAgainWhenItYields() {
        Recorder only = new Recorder(1, "alone");
        only.initiator.getContext().yield();
        only.initiator.start();
        only.awaitEvents(GRANTED);

        only.initiator.getContext().yield();

        only.awaitEvents(GRANTED, REVOKED, GRANTED);
    }

    @Test
    void aHolderOnAnotherNodeIsPublishedOnRequest() {
        Recorder holder = new Recorder(1, "failed");
        Recorder quiet = new Recorder(2, "failed");
        Recorder asking = new Recorder(3, "failed");
        holder.initiator.setPublishFailedEvents(true);
        asking.initiator.setPublishFailedEvents(true);
        holder.initiator.start();
        holder.awaitEvents(GRANTED);

        quiet.initiator.start();
        asking.initiator.start();

        asking.awaitEvents("OnFailedToAcquireMutexEvent");
        assertThat(quiet.events).isEmpty();
        assertThat(holder.events).containsExactly(GRANTED);
    }

    @Test
    void aCandidateThatFailsIsRevokedAndStandsAgain() {
        AtomicInteger attempts = new AtomicInteger();
        Recorder failing = new Recorder(1, new DefaultCandidate("id", "failing") {
            @Override
            public void onGranted(Context context) {
                if (attempts.incrementAndGet() == 1) {
                    throw new IllegalStateException("Not ready");
                }
            }
        });

        failing.initiator.start();

        failing.awaitEvents(REVOKED, GRANTED);
    }

    @Test
    void stoppingInterruptsACandidateThatBlocks() {
        Recorder blocking = new Recorder(1, new AbstractCandidate("id", "blocking") {
            @Override
            public void onGranted(Context context) throws InterruptedException {
                new CountDownLatch(1).await();
            }

            @Override
            public void onRevoked(Context context) {}
        });
        blocking.initiator.start();
        await().until(blocking.initiator.getContext()::isLeader);

        assertThat(CompletableFuture.runAsync(blocking.initiator::stop)).succeedsWithin(1, TimeUnit.MINUTES);

        assertThat(blocking.events).containsExactly(REVOKED);
    }

    @Test
    void aCandidateThatIgnoresItsInterruptIsStillRevoked() {
        CompletableFuture<Boolean> revoked = new CompletableFuture<>();
        Recorder looping = new Recorder(1, new AbstractCandidate("id", "looping") {
            @Override
            public void onGranted(Context context) {
                revoked.join();
            }

            @Override
            public void onRevoked(Context context) {
                revoked.complete(true);
            }
        });
        looping.initiator.start();
        await().until(looping.initiator.getContext()::isLeader);

        looping.initiator.getContext().yield();

        looping.awaitEvents(REVOKED, REVOKED, GRANTED);
    }

    @Test
    void anInitiatorThatIsNotRunningIsNoCandidateInATest() {
        Applications.withTestLeadership(Manual.class).run(context -> {
            TestLeadership leadership = context.getBean(TestLeadership.class);
            OmniPaxosLeaderInitiator initiator = context.getBean(OmniPaxosLeaderInitiator.class);
            assertThatIllegalStateException()
                    .isThrownBy(() -> leadership.elect("manual"))
                    .withMessageContaining("withdrawn");

            initiator.start();
            leadership.elect("manual");
            assertThat(initiator.getContext().isLeader()).isTrue();

            initiator.stop();
            await().until(() ->
                    context.getBean(Leaderships.class).leader("manual").isEmpty());
        });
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

    /** An initiator outside the context, with the events that it publishes. */
    private static final class Recorder {

        final List<String> events = new CopyOnWriteArrayList<>();
        final OmniPaxosLeaderInitiator initiator;

        Recorder(long pid, String role) {
            this(pid, new DefaultCandidate("id", role));
        }

        Recorder(long pid, Candidate candidate) {
            initiator = new OmniPaxosLeaderInitiator(cluster.bean(pid, Leaderships.class), candidate);
            initiator.setApplicationEventPublisher(
                    event -> events.add(event.getClass().getSimpleName()));
        }

        void awaitEvents(String... expected) {
            await().untilAsserted(() -> assertThat(events).containsExactly(expected));
        }
    }

    static class Manual {

        @Bean
        OmniPaxosLeaderInitiator initiator(Leaderships leaderships) {
            OmniPaxosLeaderInitiator initiator = new OmniPaxosLeaderInitiator(leaderships, "manual");
            initiator.setAutoStartup(false);
            return initiator;
        }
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
