package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.OlderRelease;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import java.time.Duration;
import java.time.Instant;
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
    void logOfLevelTwoIsRaisedByTheNextReplicaAndKeepsItsLocks() {
        Instance older = start(true);
        assertThat(settled(coordinators
                        .get(older)
                        .locks()
                        .acquire("key", Duration.ofMinutes(1), Instant.parse("2999-01-01T00:00:00Z"))))
                .isPresent();
        assertThat(older.node.featureLevel()).isEqualTo(2);
        older.kill();

        Instance newer = start(false);
        cluster.time.pass(30 * SECOND);

        assertThat(newer.node.featureLevel()).isEqualTo(3);
        assertThat(settled(coordinators.get(newer).locks().acquire("key", Duration.ZERO)))
                .isEmpty();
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
