package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.perform;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.SimulationSettings.Disks;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@QuietNodes
@Tag("component")
class ChangedTimeoutsTest {

    @ParameterizedTest
    @EnumSource
    void formerLongTimeoutDoesNotDelayLaterFailovers(Disks disks) {
        Simulation simulation = new Simulation(SimulationSettings.of(1, 3).withDisks(disks));
        restartAllWith(simulation, 60_000);
        simulation.run(Duration.ofSeconds(200));
        assertThat(simulation.node(1).durableState().largestGrantNanos()).isEqualTo(60_000_000_000L);
        restartAllWith(simulation, 500);
        simulation.run(Duration.ofSeconds(70));
        SimulatedNode leader = Clusters.leader(simulation);
        long follower = Clusters.others(simulation, leader).get(0).pid();

        perform(simulation, ActionKind.CRASH, follower);
        perform(simulation, ActionKind.START, follower);
        simulation.run(Duration.ofSeconds(5));
        perform(simulation, ActionKind.CRASH, leader.pid());

        assertThat(Clusters.runUntilLeader(simulation, 2)).isNotSameAs(leader);
    }

    /** Run more with {@code -Dplans=}. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("seeded")
    void randomChangesBreakNothing(ElectionAlgorithm election) {
        LongStream seeds = LongStream.iterate(Share.from(1_000_000), seed -> seed + 1)
                .filter(RandomTimeouts::isFor)
                .limit(Long.getLong("plans", 5));
        Share.forEachSeed(
                seeds,
                seed -> assertThat(Scenario.random(seed).withElection(election).violation())
                        .isNull());
    }

    private static void restartAllWith(Simulation simulation, long millis) {
        for (SimulatedNode node : simulation.nodes()) {
            perform(simulation, ActionKind.SET_TIMEOUTS, node.pid(), millis, millis);
            perform(simulation, ActionKind.CRASH, node.pid());
        }
        simulation.startAll();
    }
}
