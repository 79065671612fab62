package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many requests to one node, at once or one after the other: none costs more for the others, and each has its own answer. */
@QuietNodes
@Tag("component")
class ManyRequestsTest {

    @Test
    void readsAtOnceShareOneQuestionToTheLeader() {
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(1, 3)));
        SimulatedNode follower = follower(simulation);
        long before = simulation.report().messages();

        List<CompletableFuture<Long>> reads = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            reads.add(follower.node().readBarrier());
        }
        simulation.run(Duration.ofMillis(200));

        assertThat(reads).allMatch(CompletableFuture::isDone).noneMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(simulation.report().messages() - before).isLessThan(200);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 60, 120, 150})
    void whatIsOnItsWayToTheLeaderIsNotProposedAgain(long latencyMillis) {
        Simulation simulation = Clusters.settled(new Simulation(
                SimulationSettings.of(2, 3).withLink(LinkConditions.latency(latencyMillis * 1_000_000))));
        simulation.run(Duration.ofSeconds(2));
        SimulatedNode follower = follower(simulation);
        Report before = simulation.report();

        for (int i = 0; i < 200; i++) {
            simulation.clients().put(follower);
            simulation.run(Duration.ofMillis(10));
        }
        simulation.run(Duration.ofSeconds(3));

        Report after = simulation.report();
        assertThat(after.acknowledged() - before.acknowledged()).isEqualTo(200);
        assertThat(after.entries() - before.entries()).isEqualTo(200);
    }

    @Test
    void whereTheDisksAreSlowNothingIsProposedAgainEither() {
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(2, 3)));
        simulation.nodes().forEach(node -> simulation.perform(Action.at(0, ActionKind.SLOW_DISK, node.pid(), 80_000)));
        simulation.run(Duration.ofSeconds(2));
        SimulatedNode follower = follower(simulation);
        Report before = simulation.report();

        for (int i = 0; i < 200; i++) {
            simulation.clients().put(follower);
            simulation.run(Duration.ofMillis(10));
        }
        simulation.run(Duration.ofSeconds(3));

        assertThat(simulation.report().entries() - before.entries()).isEqualTo(200);
    }

    @Test
    void ofTwoTransfersToDifferentNodesOneIsDone() {
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(1, 3)));
        SimulatedNode leader = Clusters.leader(simulation);
        List<SimulatedNode> others = Clusters.others(simulation, leader);

        CompletableFuture<Boolean> first =
                leader.node().leadership().transferTo(others.get(0).pid());
        CompletableFuture<Boolean> second =
                leader.node().leadership().transferTo(others.get(1).pid());
        CompletableFuture<Boolean> toAnybody = leader.node().leadership().resign();
        simulation.run(Duration.ofSeconds(1));

        assertThat(simulation.leaders()).containsExactly(others.get(0));
        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(false);
        assertThat(toAnybody).isCompletedWithValue(true);
    }

    @Test
    void aTransferThatIsRefusedLeavesTheNextOneItsTurn() {
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(1, 3)));
        SimulatedNode leader = Clusters.leader(simulation);
        List<SimulatedNode> others = Clusters.others(simulation, leader);
        Clusters.perform(simulation, ActionKind.CRASH, others.get(0).pid());
        simulation.run(Duration.ofSeconds(2));

        CompletableFuture<Boolean> first =
                leader.node().leadership().transferTo(others.get(0).pid());
        CompletableFuture<Boolean> second =
                leader.node().leadership().transferTo(others.get(1).pid());
        simulation.run(Duration.ofSeconds(1));

        assertThat(first).isCompletedWithValue(false);
        assertThat(second).isCompletedWithValue(true);
        assertThat(simulation.leaders()).containsExactly(others.get(1));
    }

    private static SimulatedNode follower(Simulation simulation) {
        return Clusters.others(simulation, Clusters.leader(simulation)).get(0);
    }
}
