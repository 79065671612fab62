package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

@SpringBootTest(classes = TestLeaderTaskTests.Application.class, properties = "relay.name=outbox")
@AutoConfigureTestLeadership
class TestLeaderTaskTests {

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private Script script;

    @BeforeEach
    void reset() {
        script.calls.clear();
        script.checkpoint = () -> {};
        script.unit = null;
        script.checksInterrupt = false;
        script.cleanup = CompletableFuture.completedFuture(null);
    }

    @Test
    void aTaskRunsOnceForEachTenureAfterTheCallbackOfItsBean() {
        long first = leadership.elect().fencingToken();
        long second = leadership.elect().fencingToken();
        leadership.revoke();

        assertThat(script.calls)
                .containsExactly("elected", "runs " + first, "interrupted", "elected", "runs " + second, "interrupted");
    }

    @Test
    void aNamedTaskFollowsOnlyItsName() {
        long token = leadership.elect("outbox").fencingToken();
        leadership.electOther(2);
        await().untilAsserted(() -> assertThat(script.calls).containsExactly("runs " + token));

        leadership.revoke("outbox");

        assertThat(script.calls).containsExactly("runs " + token, "interrupted");
    }

    @Test
    void aHandoverInterruptsTheTaskAndWaitsForItsCleanup() {
        script.cleanup = new CompletableFuture<>();
        long token = leadership.elect().fencingToken();

        CompletableFuture<Boolean> resigned = leadership.resign();

        await().until(() -> script.calls.contains("interrupted"));
        assertThat(leadership.holdsLease(token)).isTrue();
        script.cleanup.complete(null);
        assertThat(resigned.join()).isTrue();
    }

    @Test
    void aHandoverLetsTheOpenUnitFinishBeforeTheRevokedCallbackOfItsBean() {
        script.unit = new CompletableFuture<>();
        leadership.elect();
        await().until(() -> script.calls.contains("unit began"));

        CompletableFuture<Boolean> resigned = leadership.resign();
        await().until(() -> !leadership.isLeader());
        await().during(Duration.ofMillis(200)).until(() -> !script.calls.contains("revoked"));
        script.unit.complete(null);

        assertThat(resigned.join()).isTrue();
        assertThat(script.calls)
                .containsSubsequence("unit finished", "revoked")
                .containsSubsequence("unit finished", "interrupted");
    }

    @Test
    @Tag("long")
    @ExtendWith(OutputCaptureExtension.class)
    void aUnitThatDelaysAHandoverCausesAWarningThatAdvisesAName(CapturedOutput output) {
        // Otherwise the first unit may contain the whole loop, and is interrupted after three seconds.
        script.checksInterrupt = true;
        script.unit = new CompletableFuture<>();
        leadership.elect();
        await().until(() -> script.calls.contains("unit began"));

        CompletableFuture<Boolean> resigned = leadership.resign();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(output).contains("relay.run has delayed a handover", "@WhileLeader(name"));
        script.unit.complete(null);
        resigned.join();
    }

    @Test
    void aCheckpointIsWrittenAfterTheInterrupt(@Autowired ReplicatedMaps maps) {
        ReplicatedMap<String> positions = maps.get("positions");
        script.checkpoint = () -> {
            Thread.currentThread().interrupt();
            positions.put("relay", "17");
            script.calls.add("stored");
        };
        leadership.elect();

        assertThat(leadership.resign().join()).isTrue();

        assertThat(script.calls).endsWith("interrupted", "stored");
    }

    @Test
    @Tag("long")
    void aTaskThatOutlastsItsTestFailsIt() {
        script.cleanup = new CompletableFuture<>();
        leadership.elect();

        assertThatThrownBy(leadership::afterTest).hasMessageContaining("relay.run ignores its interrupt");

        script.cleanup.complete(null);
        await().untilAsserted(leadership::afterTest);
    }

    static class Script {

        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile CompletableFuture<Void> cleanup;
        volatile Runnable checkpoint;
        volatile CompletableFuture<Void> unit;
        volatile boolean checksInterrupt;

        void run(Leadership leadership) {
            calls.add("runs " + leadership.fencingToken());
            if (checksInterrupt && Thread.currentThread().isInterrupted()) {
                return;
            }
            if (unit != null) {
                leadership.run(token -> {
                    calls.add("unit began");
                    unit.join();
                    calls.add(Thread.currentThread().isInterrupted() ? "unit interrupted" : "unit finished");
                });
            }
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stopped) {
                calls.add("interrupted");
                cleanup.join();
                checkpoint.run();
            }
        }
    }

    /** The annotation of the class does not apply to its tasks. */
    @LeaderOnly
    static class Relay {

        private final Script script;

        Relay(Script script) {
            this.script = script;
        }

        @WhileLeader
        void run(Leadership leadership) {
            script.run(leadership);
        }

        @WhileLeader(name = "${relay.name}")
        void runNamed(Leadership leadership) {
            script.run(leadership);
        }

        @OnLeaderElected
        void prepare() {
            script.calls.add("elected");
        }

        @OnLeaderRevoked(usedByWork = true)
        void save() {
            if (script.unit != null) {
                script.calls.add("revoked");
            }
        }

        void flush() {}
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Script.class)
    static class Application {

        @Bean
        @Lazy
        Relay relay(Script script) {
            return new Relay(script);
        }
    }
}
