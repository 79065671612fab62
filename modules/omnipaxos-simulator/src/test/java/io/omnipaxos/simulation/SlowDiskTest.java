package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks on which every sync is slow, while the leader writes five times a second. */
@QuietNodes
@Tag("component")
class SlowDiskTest {

    private static final int SEEDS = Integer.getInteger("seeds", 3);
    private static final long PREFERRED = 1;

    @ParameterizedTest
    @ValueSource(longs = {300, 1000, 2600})
    @Tag("seeded")
    void aSlowLeaderHandsOverOnceDespiteItsPriority(long syncMillis) {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, seed % 2 == 0 ? 3 : 5);
            SimulatedNode slow = Clusters.leader(simulation);
            slowDown(simulation, List.of(slow), syncMillis);

            write(simulation, 30);
            assertThat(Clusters.leader(simulation)).isNotSameAs(slow);
            long acknowledged = simulation.report().acknowledged();
            write(simulation, 20);

            assertThat(simulation.report().acknowledged() - acknowledged).isGreaterThanOrEqualTo(50);
            assertThat(simulation.leaderships()).isEqualTo(2);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "3, 150", "3, 400", "3, 1000", "3, 2000", "5, 1000"})
    @Tag("seeded")
    void equallySlowDisksCostNoLeader(int nodes, long syncMillis) {
        Share.forEachSeed(SEEDS, seed -> assertOneLeadership(settled(seed, nodes), syncMillis));
    }

    @Test
    void acknowledgementsThatWaitBehindTheLeadersNextWriteCostNoLeader() {
        assertOneLeadership(settled(81548706, 3), 2000);
    }

    private static void assertOneLeadership(Simulation simulation, long syncMillis) {
        slowDown(simulation, List.copyOf(simulation.nodes()), syncMillis);

        write(simulation, 120);

        assertThat(simulation.leaderships()).isEqualTo(1);
    }

    @Test
    @Tag("seeded")
    void aSlowLeaderStaysIfEveryWriteQuorumNeedsASlowDisk() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = settled(seed, 3);
            slowDown(simulation, List.of(simulation.node(PREFERRED), simulation.node(2)), 1000);

            write(simulation, 120);

            assertThat(simulation.leaderships()).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("seeded")
    void theSlowNodeDoesNotFollowItsSuccessor(boolean crash) {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = afterHandover(seed, 5);
            SimulatedNode successor = Clusters.leader(simulation);

            if (crash) {
                perform(simulation, ActionKind.CRASH, successor.pid());
            } else {
                var unused = successor.node().leadership().resign();
            }

            simulation.runWhile(() -> !simulation.node(PREFERRED).isLeader(), timeouts(20));
            assertThat(Clusters.leader(simulation)).isNotSameAs(successor);
            assertThat(simulation.leaderships()).isEqualTo(3);
        });
    }

    @Test
    void theSlowNodeLeadsIfNoOtherNodeIsACandidate() {
        Simulation simulation = afterHandover(0, 3);
        SimulatedNode successor = Clusters.leader(simulation);
        Clusters.others(simulation, simulation.node(PREFERRED))
                .forEach(node -> node.node().withdraw());

        perform(simulation, ActionKind.CRASH, successor.pid());

        assertThat(Clusters.runUntilLeader(simulation, 20).pid()).isEqualTo(PREFERRED);
    }

    @Test
    void theSlowNodeIsASuccessorAgainOnceItsDiskHasRecovered() {
        Simulation simulation = afterHandover(0, 3);
        slowDown(simulation, List.of(simulation.node(PREFERRED)), 1);
        write(simulation, 2);
        simulation.run(timeouts(1));

        var unused = Clusters.leader(simulation).node().leadership().resign();

        simulation.run(timeouts(1));
        assertThat(Clusters.leader(simulation).pid()).isEqualTo(PREFERRED);
    }

    private static Simulation afterHandover(long seed, int nodes) {
        Simulation simulation = settled(seed, nodes);
        slowDown(simulation, List.of(simulation.node(PREFERRED)), 600);
        write(simulation, 30);
        simulation.run(timeouts(10));
        assertThat(Clusters.leader(simulation).pid()).isNotEqualTo(PREFERRED);
        return simulation;
    }

    private static void write(Simulation simulation, int electionTimeouts) {
        for (int i = 0; i < electionTimeouts * 5 / 2; i++) {
            Clusters.put(simulation, 1);
            simulation.run(timeouts(0.4));
        }
    }

    private static void slowDown(Simulation simulation, List<SimulatedNode> nodes, long syncMillis) {
        nodes.forEach(node -> perform(simulation, ActionKind.SLOW_DISK, node.pid(), syncMillis * 1000));
    }

    private static Simulation settled(long seed, int nodes) {
        Simulation simulation = new Simulation(
                SimulationSettings.of(seed, nodes),
                ElectionAlgorithm.BALLOT,
                process -> SimulatedApplication.NONE,
                node -> node.toBuilder()
                        .priority(node.pid() == PREFERRED ? 1 : 0)
                        .build());
        simulation.nodes().forEach(node -> perform(simulation, ActionKind.START, node.pid()));
        assertThat(Clusters.runUntilLeader(simulation, 5).pid()).isEqualTo(PREFERRED);
        simulation.run(timeouts(3));
        return simulation;
    }
}
