package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.MemoryTables;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node leads the log again after it has handed over. */
@Timeout(60)
class NodeLastResortTest implements LeadershipListener {

    private final BlockingQueue<String> callbacks = new LinkedBlockingQueue<>();

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void listenerDoesNotSeeATenureThatBeginsAfterTheHandover(boolean database, boolean sessions) throws Exception {
        try (OmniPaxosNode node = node(database, sessions)) {
            node.start();
            node.stand();
            assertThat(callbacks.take()).isEqualTo("elected");
            assertThat(node.handOver().get()).isTrue();
            assertThat(List.of(callbacks.take(), callbacks.take())).containsExactly("revoked", "ended");

            node.standAsLastResort(() -> true);
            while (node.leadership().leaseRemaining().isEmpty()) {
                assertThat(Thread.currentThread().isInterrupted())
                        .as("timed out")
                        .isFalse();
                LockSupport.parkNanos(1_000_000);
            }

            assertThat(node.leadership().isLeader()).isFalse();
            assertThat(node.handOver().get()).isTrue();
        }
        assertThat(callbacks).isEmpty();
    }

    private OmniPaxosNode node(boolean database, boolean sessions) {
        NodeSettings settings =
                NodeSettings.defaults("test", 1, ClusterConfiguration.majority(1, List.of(1L))).toBuilder()
                        .ticks(Duration.ofMillis(20), 200, 5)
                        .lease(Duration.ofSeconds(4), 0.01)
                        .build();
        Services services = new Services(
                StateMachine.NONE,
                sessions ? List.of(new Coordinator(CoordinationSettings.DEFAULTS)) : List.of(),
                null);
        return database
                ? OmniPaxosNode.onDatabase(
                        settings,
                        new MemoryTables(),
                        null,
                        new Random(1),
                        this,
                        List.of(),
                        NodeEnvironment.of(Host.machine()),
                        services)
                : new OmniPaxosNode(
                        settings,
                        MemoryStorage::new,
                        new InMemoryNetwork().transportOf(1),
                        this,
                        List.of(),
                        NodeEnvironment.of(Host.machine()),
                        ElectionAlgorithm.BALLOT,
                        services);
    }

    @Override
    public void elected(Tenure tenure) {
        callbacks.add("elected");
    }

    @Override
    public void revoked(Tenure tenure, String reason) {
        callbacks.add("revoked");
    }

    @Override
    public void ended(Tenure tenure) {
        callbacks.add("ended");
    }
}
