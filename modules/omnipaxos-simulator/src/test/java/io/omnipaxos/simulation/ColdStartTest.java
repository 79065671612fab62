package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.runUntilLeader;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start for the first time. */
@Tag("share")
@QuietNodes
class ColdStartTest {

    private static final long SEEDS = Share.of(100);

    @Test
    @Tag("seeded")
    void whoStartsTogetherElectsTheHighestPriorityAndOnce() {
        Share.forEachSeed(SEEDS, seed -> {
            long preferred = 1 + seed % 5;
            Simulation simulation = new Simulation(
                    SimulationSettings.of(seed, 5),
                    ElectionAlgorithm.BALLOT,
                    process -> SimulatedApplication.NONE,
                    node -> {
                        return node.toBuilder()
                                .priority(node.pid() == preferred ? 1 : 0)
                                .build();
                    });
            simulation.nodes().forEach(node -> perform(simulation, ActionKind.START, node.pid()));
            assertElectsOnce(simulation, preferred);
        });
    }

    @Test
    @Tag("seeded")
    void withoutPrioritiesItIsTheHighestPid() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = new Simulation(SimulationSettings.of(seed, 5));
            simulation.nodes().forEach(node -> perform(simulation, ActionKind.START, node.pid()));
            assertElectsOnce(simulation, 5);
        });
    }

    /** In this scenario, the other nodes end their rounds just after the hub has announced itself. */
    @Test
    void hubOfAStarIsElectedAlthoughItsNeighborsHaveHigherPids() {
        assertThat(Scenario.random(97_666_746).violation()).isNull();
    }

    /** Who comes late may find others that have elected without it. */
    @Test
    @Tag("seeded")
    void whoStartsWithinATickElectsSomebodyAndOnce() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = new Simulation(SimulationSettings.of(seed, 5)).startAll();
            assertElectsOnce(simulation, runUntilLeader(simulation, 3).pid());
        });
    }

    /** With these seeds, two nodes want the first ballot within the time of one sync. */
    @ParameterizedTest
    @ValueSource(longs = {11, 161, 561, 992, 1322, 1711, 1725})
    void rivalsWithDisksOfDifferentSpeedElectOnce(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Simulation simulation = new Simulation(
                SimulationSettings.of(seed, 3).withLink(LinkConditions.latency(200_000)),
                ElectionAlgorithm.BALLOT,
                process -> SimulatedApplication.NONE,
                node -> node.toBuilder().bootstrap(BootstrapSettings.DEFAULT).build());
        List<Action> plan = new ArrayList<>();
        for (long pid = 1; pid <= 3; pid++) {
            plan.add(Action.at(0, ActionKind.SLOW_DISK, pid, random.nextBoolean() ? 500 : 10_000));
        }
        for (long pid = 1; pid <= 3; pid++) {
            plan.add(Action.at(random.nextLong(20), ActionKind.START, pid));
        }
        simulation.schedule(plan);

        assertElectsOnce(simulation, runUntilLeader(simulation, 4).pid());
    }

    /** Node 5 leads, and loses all but node 2 and a new one that reaches nobody else, which cannot promise anything yet. */
    @Test
    @Tag("seeded")
    void whoMayNotPromiseYetKeepsNoLeaderInOffice() {
        Share.forEachSeed(SEEDS, seed -> {
            Simulation simulation = new Simulation(SimulationSettings.of(seed, 5));
            LongStream.of(2, 3, 4).forEach(pid -> perform(simulation, ActionKind.CUT_BOTH, 1, pid));
            LongStream.of(2, 3, 4, 5).forEach(pid -> perform(simulation, ActionKind.START, pid));
            SimulatedNode first = runUntilLeader(simulation, 3);
            assertThat(first.pid()).isEqualTo(5);
            perform(simulation, ActionKind.START, 1);
            simulation.run(timeouts(3));

            perform(simulation, ActionKind.CUT_BOTH, 5, 3);
            perform(simulation, ActionKind.CUT_BOTH, 5, 4);
            simulation.runUntil(() -> !first.isLeader(), timeouts(3));
            assertThat(runUntilLeader(simulation, 4)).isNotSameAs(first);
        });
    }

    private static void assertElectsOnce(Simulation simulation, long expected) {
        SimulatedNode leader = runUntilLeader(simulation, 3);
        assertThat(leader.pid()).isEqualTo(expected);
        simulation.runWhile(leader::isLeader, timeouts(20));
        assertThat(simulation.leaderships()).isEqualTo(1);
    }
}
