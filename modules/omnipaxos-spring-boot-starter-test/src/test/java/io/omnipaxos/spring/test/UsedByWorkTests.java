package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Callbacks and lifecycle beans that declare {@code usedByWork}, beside a callback that stops the work. */
@SpringBootTest(classes = UsedByWorkTests.Application.class, properties = "omnipaxos.handover.drain-timeout=10m")
@AutoConfigureTestLeadership
@Tag("feature")
class UsedByWorkTests {

    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    private static final Duration A_MOMENT = Duration.ofMillis(200);

    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private Export export;

    @Autowired
    private Client client;

    @BeforeEach
    void reset() {
        EVENTS.clear();
    }

    @AfterEach
    void release() {
        proceed.complete(null);
    }

    @Test
    void theTaskOfAnotherBeanWaitsForTheStart() {
        client.connectAfter(proceed);
        CompletableFuture<Void> elected = inBackground(leadership::elect);

        await().during(A_MOMENT).until(() -> EVENTS.equals(List.of("connecting")));
        proceed.complete(null);
        elected.join();

        await().untilAsserted(() -> assertThat(EVENTS).containsExactly("connecting", "connected", "task"));
    }

    @Test
    void aCallFromAPoolWaitsForASlowStart() {
        client.connectAfter(proceed);
        CompletableFuture<Void> elected = inBackground(leadership::elect);
        await().until(() -> !EVENTS.isEmpty());
        CompletableFuture<Void> call = inBackground(() -> export.run(proceed));

        await().during(Duration.ofMillis(1200)).until(() -> !EVENTS.contains("began"));
        proceed.complete(null);
        CompletableFuture.allOf(elected, call).join();

        assertThat(EVENTS).containsSubsequence("connected", "began");
    }

    @Test
    void aCallFromAPoolWaitsForTheElectedCallbackOfAnotherBean(@Autowired Prices prices) {
        prices.loadAfter(proceed);
        CompletableFuture<Void> elected = inBackground(() -> leadership.elect("pricing"));
        await().until(() -> !EVENTS.isEmpty());
        CompletableFuture<Void> call = inBackground(export::quote);

        await().during(Duration.ofMillis(1200)).until(() -> !EVENTS.contains("quoted"));
        proceed.complete(null);
        CompletableFuture.allOf(elected, call).join();

        assertThat(EVENTS).containsExactly("loading", "loaded", "quoted");
    }

    @Test
    void aHandoverClosesThemAfterTheWorkAndCallsOtherCallbacksAtOnce() {
        beginWork();
        CompletableFuture<Boolean> resigned = leadership.resign();

        await().during(A_MOMENT).until(() -> EVENTS.equals(List.of("told to stop")));
        proceed.complete(null);

        assertThat(resigned.join()).isTrue();
        assertThat(EVENTS).containsExactly("told to stop", "finished", "closed", "disconnected");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostLeaseClosesThemAfterTheWorkToo(boolean duringHandover) {
        beginWork();
        if (duringHandover) {
            CompletableFuture<Boolean> unused = leadership.resign();
            await().until(() -> !EVENTS.isEmpty());
        }

        leadership.revoke();

        assertThat(EVENTS).containsExactly("told to stop");
        proceed.complete(null);
        await().untilAsserted(
                        () -> assertThat(EVENTS).containsExactly("told to stop", "finished", "closed", "disconnected"));
    }

    @Test
    void theNextElectionWaitsForTheWorkWithoutBlockingTheTest() {
        beginWork();

        leadership.elect();

        assertThat(EVENTS).containsExactly("told to stop");
        proceed.complete(null);
        await().untilAsserted(() -> assertThat(EVENTS)
                .containsExactly(
                        "told to stop", "finished", "closed", "disconnected", "connecting", "connected", "task"));
    }

    private void beginWork() {
        leadership.elect();
        CompletableFuture<Void> unused = inBackground(() -> export.run(proceed));
        await().until(() -> EVENTS.containsAll(List.of("began", "task")));
        EVENTS.clear();
    }

    private static CompletableFuture<Void> inBackground(Runnable action) {
        return CompletableFuture.runAsync(action, work -> new Thread(work).start());
    }

    static class Journal {

        @OnLeaderRevoked(usedByWork = true)
        void close() {
            EVENTS.add("closed");
        }
    }

    static class Prices {

        private volatile CompletableFuture<Void> reachable = CompletableFuture.completedFuture(null);

        void loadAfter(CompletableFuture<Void> condition) {
            reachable = condition;
        }

        @OnLeaderElected(name = "pricing", usedByWork = true)
        void load() {
            EVENTS.add("loading");
            reachable.join();
            EVENTS.add("loaded");
        }
    }

    /** Counts as used by work, because it is injected. */
    @LeaderLifecycle
    static class Client implements SmartLifecycle {

        private volatile CompletableFuture<Void> reachable = CompletableFuture.completedFuture(null);
        private volatile boolean running;

        void connectAfter(CompletableFuture<Void> condition) {
            reachable = condition;
        }

        @Override
        public void start() {
            EVENTS.add("connecting");
            reachable.join();
            running = true;
            EVENTS.add("connected");
        }

        @Override
        public void stop() {
            running = false;
            EVENTS.add("disconnected");
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    static class Export {

        Export(Client client) {}

        @WhileLeader
        void watch() throws InterruptedException {
            EVENTS.add("task");
            new CountDownLatch(1).await();
        }

        @LeaderOnly
        void run(CompletableFuture<Void> end) {
            EVENTS.add("began");
            end.join();
            EVENTS.add("finished");
        }

        @LeaderOnly(name = "pricing")
        void quote() {
            EVENTS.add("quoted");
        }

        @OnLeaderRevoked(stopsWork = true)
        void stop() {
            EVENTS.add("told to stop");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Journal.class, Prices.class, Client.class, Export.class})
    static class Application {}
}
