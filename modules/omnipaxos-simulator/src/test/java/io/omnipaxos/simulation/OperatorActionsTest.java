package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.simulation.SimulationSettings.Disks;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@QuietNodes
@Tag("component")
class OperatorActionsTest {

    private Simulation simulation = new Simulation(SimulationSettings.of(1, 3));

    @Test
    void settingsApplyToOneNodeFromItsNextStart() {
        Clusters.settled(simulation);
        NodeSettings before = settingsOf(1);

        perform("set-timeouts 1 2000 1500", "set-message-size 1 8192");
        assertThat(settingsOf(1)).isEqualTo(before);
        perform("crash 1", "start 1", "crash 2", "start 2");

        assertThat(settingsOf(1).electionTimeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(settingsOf(1).leaseDuration()).isEqualTo(Duration.ofMillis(1500));
        assertThat(settingsOf(1).maxMessageBytes()).isEqualTo(8192);
        assertThat(settingsOf(2).electionTimeout()).isEqualTo(before.electionTimeout());
    }

    @Test
    void peersAndQuorumsAreSetPerNode() {
        perform("set-peers 1 3 2 1 2 3", "set-peers 2 2 2 2 3", "start 1", "start 2");

        assertThat(settingsOf(1).configuration().quorums()).isEqualTo(new Quorums(3, 3, 2));
        assertThat(settingsOf(2).configuration()).isEqualTo(ClusterConfiguration.majority(1, List.of(2L, 3L)));
    }

    @Test
    void nodeWithoutPeersLeadsAlone() {
        perform("set-alone 2", "start 2");

        assertThat(Clusters.runUntilLeader(simulation, 5).pid()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void unmountedDiskComesBackWithItsData(Disks disks) {
        simulation = Clusters.settled(new Simulation(SimulationSettings.of(1, 3).withDisks(disks)));
        long stored = acceptedIndexOf(1);

        perform("isolate 1", "unmount 1", "unmount 1", "start 1");
        assertThat(acceptedIndexOf(1)).isZero();
        perform("mount 1", "start 1", "mount 1");

        assertThat(acceptedIndexOf(1)).isPositive().isEqualTo(stored);
    }

    @Test
    void recoveryMountsAllDisks() {
        Clusters.settled(simulation);
        perform("unmount 1", "start 1");

        simulation.recover();
        perform("isolate 1");

        assertThat(acceptedIndexOf(1)).isPositive();
    }

    @Test
    void wipeIgnoresWhetherTheClusterToleratesTheLoss() {
        Clusters.settled(simulation);

        perform("crash 2", "isolate 1", "replace-disk 1");
        assertThat(acceptedIndexOf(1)).isPositive();
        perform("wipe 1");

        assertThat(acceptedIndexOf(1)).isZero();
    }

    @Test
    void recoveryBoundsGrowWithTheTimeouts() {
        Scenario scenario = Scenario.parse("""
            0 set-timeouts 1 30000 30000
            0 set-timeouts 2 30000 30000
            0 set-timeouts 3 30000 30000
            100000 crash 1
            100000 crash 2
            100000 crash 3
            """);

        assertThat(scenario.violation()).isNull();
        assertThat(Scenario.parse(scenario.toString())).isEqualTo(scenario);
    }

    /** Node 1 confirms the storage of node 4 and joins the cluster of node 2 while its disk is busy. */
    @Test
    void oneWriteMayCoverAConfirmationAndTheJoinThatReplacesIt() {
        assertThat(Scenario.random(1_001_202_453_823L).violation()).isNull();
    }

    private void perform(String... actions) {
        for (String action : actions) {
            simulation.perform(Action.parse("0 " + action));
        }
    }

    private NodeSettings settingsOf(long pid) {
        return simulation.node(pid).node().settings();
    }

    private long acceptedIndexOf(long pid) {
        simulation.run(Clusters.TIMEOUT);
        return simulation.node(pid).node().status().acceptedIndex();
    }
}
