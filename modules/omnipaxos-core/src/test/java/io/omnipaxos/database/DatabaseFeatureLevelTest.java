package io.omnipaxos.database;

import static io.omnipaxos.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.apply.Services;
import io.omnipaxos.coordination.CoordinationSettings;
import io.omnipaxos.coordination.Coordinator;
import io.omnipaxos.coordination.LockRelease;
import io.omnipaxos.coordination.OlderRelease;
import io.omnipaxos.database.SimulatedCluster.Instance;
import io.omnipaxos.node.NodeEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("component")
class DatabaseFeatureLevelTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Map<Instance, Coordinator> coordinators = new HashMap<>();

    @Test
    void newClusterTakesTheNewestLevelEvenIfALockIsRequestedFirst() {
        Instance only = start(false);

        assertThat(settled(coordinators.get(only).locks().acquire("key", Duration.ofMinutes(1))))
                .isPresent();

        assertThat(only.node.featureLevel()).isEqualTo(3);
    }

    @Test
    void levelIsRaisedOnlyByAReleaseAfterTheLastOlderReplicaHasGone() {
        Instance older = start(true);
        cluster.time.pass(10 * SECOND);
        Instance newer = start(false);
        Coordinator coordinator = coordinators.get(newer);
        assertThat(settled(coordinator.locks().acquire("key", Duration.ZERO))).isPresent();

        assertThatThrownBy(() -> settled(coordinator.releaseLock("key", 0, Duration.ofSeconds(5))))
                .hasMessageContaining("supports only level 2");
        older.kill();
        cluster.time.pass(30 * SECOND);
        assertThat(newer.node.featureLevel()).isEqualTo(2);

        assertThat(settled(coordinator.releaseLock("key", 0, Duration.ofSeconds(5)))
                        .outcome())
                .isEqualTo(LockRelease.Outcome.RELEASED);
        assertThat(newer.node.featureLevel()).isEqualTo(3);

        Instance rolledBack = start(true);
        cluster.time.pass(10 * SECOND);
        assertThat(rolledBack.node.status().events())
                .anyMatch(event ->
                        event.kind() == NodeEvent.Kind.FAILURE && event.reason().contains("feature level 3"));
    }

    @Test
    void replicaThatIsStillReadingTheLogDoesNotTakeItForANewOne() {
        Instance older = start(true);
        cluster.time.pass(10 * SECOND);
        Instance newer = start(false);
        cluster.time.pass(10 * SECOND);
        older.kill();
        cluster.time.pass(30 * SECOND);

        Instance starting = start(false);
        assertThat(settled(coordinators.get(starting).locks().acquire("key", Duration.ofMinutes(1))))
                .isPresent();

        assertThat(newer.node.featureLevel()).isEqualTo(2);
    }

    private Instance start(boolean older) {
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            coordinators.put((Instance) replica, coordinator);
            return new Services(replica, List.of(older ? OlderRelease.of(coordinator) : coordinator), null);
        };
        return cluster.start(0);
    }

    private <T> T settled(CompletableFuture<T> call) {
        cluster.time.pass(30 * SECOND);
        assertThat(call).isDone();
        return call.join();
    }
}
