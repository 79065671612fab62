package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class DatabaseProfilesTest {

    private static final long DAY_MILLIS = 86_400_000;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final List<NodeDirectory> directories = new ArrayList<>();

    @Test
    void laterReplicaLearnsTheUptimeDespiteClockSkew() {
        start("first", DAY_MILLIS);
        cluster.time.pass(100 * SECOND);
        start("second", 0);
        cluster.time.pass(10 * SECOND);

        assertThat(directories.get(1).members().get(0).startedAt())
                .isBetween(Instant.ofEpochMilli(0), Instant.ofEpochMilli(1000));
        assertThat(directories.get(0).members().get(1).startedAt())
                .isBetween(Instant.ofEpochMilli(DAY_MILLIS + 100_000), Instant.ofEpochMilli(DAY_MILLIS + 101_000));
    }

    @Test
    void idleClusterAppendsNothing() {
        Instance first = start("first", 0);
        start("second", 0);
        start("third", 0);
        cluster.time.pass(10 * SECOND);
        long index = first.node.status().decidedIndex();

        cluster.time.pass(60 * SECOND);

        assertThat(index).isPositive().isEqualTo(first.node.status().decidedIndex());
    }

    @Test
    void namesSurviveCompactionAndTheEndOfTheirReplicas() {
        cluster.snapshotEntries = 5;
        cluster.start(0);
        Instance named = start("заказы-1", 0);
        for (int command = 0; command < 30; command++) {
            named.append();
            cluster.time.pass(SECOND);
        }
        start("last", 0);
        cluster.time.pass(10 * SECOND);
        NodeDirectory last = directories.get(1);
        assertThat(last.members()).extracting(NodeInfo::name).containsExactly("replica-1.invalid", "заказы-1", "last");

        named.kill();
        cluster.time.pass(30 * SECOND);

        assertThat(last.members()).extracting(NodeInfo::pid).containsExactly(1L, 3L);
        assertThat(last.label(2)).isEqualTo("2 (заказы-1)");
        assertThat(cluster.violations).isEmpty();
    }

    /** The delay moves the replica's first moments through the polls and ticks of the holder. */
    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 150, 200, 250, 300, 350, 400, 450})
    void preferredReplicaTakesItsNameOnlyOnceItIsReady(int delayMillis) {
        List<Coordinator> coordinators = new ArrayList<>();
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            coordinator.leaderships().get("feed");
            coordinators.add(coordinator);
            return new Services(replica, List.of(coordinator), null);
        };
        start("ready", 0);
        cluster.time.pass(10 * SECOND + delayMillis * 1_000_000L);

        Eligibility starting =
                ClusterLeadership.of(start("starting", 0).node.leadership()).eligibility();
        starting.watchApplication(new Eligibility.Application() {
            @Override
            public boolean isStarting() {
                return true;
            }
        });
        Coordinator preferred = coordinators.get(1);
        preferred.prefer("feed");
        preferred.stand();
        cluster.time.pass(10 * SECOND);
        assertThat(preferred.leaderships().get("feed").isLeader()).isFalse();

        starting.watchApplication(Eligibility.Application.READY);
        cluster.time.pass(10 * SECOND);
        assertThat(preferred.leaderships().get("feed").isLeader()).isTrue();
    }

    private Instance start(String name, long skewMillis) {
        cluster.hosts = (pid, computer) -> {
            NodeDirectory directory = new NodeDirectory(
                    pid, name, "1.0", millis() + skewMillis, () -> millis() + skewMillis, this::millis);
            directories.add(directory);
            return new NodeEnvironment(computer, directory, NodeOptions.NONE);
        };
        return cluster.start(0);
    }

    private long millis() {
        return cluster.time.now() / 1_000_000;
    }
}
