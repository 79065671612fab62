package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.leadership.Leadership;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster of one member, with two spare nodes. */
@QuietNodes
@Tag("component")
class SoleMemberTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1, 1, 2);
    private final Simulation simulation = cluster.simulation;
    private final SimulatedNode sole = simulation.node(1);

    @ParameterizedTest
    @CsvSource({"PAUSE, 550", "PAUSE, 1000", "PAUSE, 1050", "PAUSE, 60000", "SUSPEND, 60000"})
    void line15_keepsLeadingThroughAPause(ActionKind pause, long millis) {
        Leadership leadership = start();

        cluster.perform(pause, 1);
        simulation.run(Duration.ofMillis(millis));
        cluster.perform(ActionKind.RESUME, 1);

        simulation.runWhile(leadership::isLeader, timeouts(4));
        assertThat(cluster.events).noneMatch(event -> event.startsWith("1 "));
    }

    @Test
    void reportsTheOrdinaryLease() {
        Leadership leadership = start();

        assertThat(leadership.leaseRemaining().orElseThrow()).isBetween(timeouts(0.5), timeouts(1));
        assertThat(sole.node().status().leaseRemaining()).isBetween(timeouts(0.5), timeouts(1));
    }

    @Test
    void line15_storageThatCanPassToAnotherProcessKeepsTheLeaseLimited() {
        cluster.options = new NodeOptions(Timings.longestExtendedLease(Clusters.TIMEOUT));
        start();

        assertThatAPauseEndsTheLeaseOf(sole);
    }

    @Test
    void line15_leaseIsLimitedOnceTheClusterHasGrown() {
        start();

        cluster.perform(ActionKind.RECONFIGURE, 2, 2, 1, 2, 3);
        simulation.run(timeouts(10));

        assertThat(Clusters.configurationOf(sole)).isEqualTo(2);
        assertThatAPauseEndsTheLeaseOf(Clusters.leader(simulation));
    }

    @Test
    void line9_diskThatHangsStillEndsTheLease() {
        start();

        cluster.perform(ActionKind.STALL_DISK, 1, timeouts(30).toMillis());
        Clusters.put(simulation, 1);
        simulation.run(timeouts(13));

        assertThat(sole.isLeader()).isFalse();
        assertThat(Clusters.runUntilLeader(simulation, 25)).isSameAs(sole);
    }

    private Leadership start() {
        simulation.startAll().run(timeouts(6));
        cluster.events.clear();
        return Clusters.leader(simulation).node().leadership();
    }

    private void assertThatAPauseEndsTheLeaseOf(SimulatedNode leader) {
        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(1));

        assertThat(leader.isLeader()).isFalse();
    }
}
