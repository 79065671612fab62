package io.omnipaxos.database;

import static io.omnipaxos.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.directory.NodeDirectory;
import io.omnipaxos.internal.directory.NodeInfo;
import io.omnipaxos.internal.runtime.NamedHost;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

    private Instance start(String name, long skewMillis) {
        cluster.hosts = (pid, computer) -> {
            NodeDirectory directory = new NodeDirectory(
                    pid, name, "1.0", millis() + skewMillis, () -> millis() + skewMillis, this::millis);
            directories.add(directory);
            return new NamedHost(computer, directory);
        };
        return cluster.start(0);
    }

    private long millis() {
        return cluster.time.now() / 1_000_000;
    }
}
