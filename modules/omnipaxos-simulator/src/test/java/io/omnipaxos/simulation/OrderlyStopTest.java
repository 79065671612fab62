package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.inTimeouts;
import static io.omnipaxos.simulation.Clusters.leader;
import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.runUntilLeader;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader of five nodes is stopped in order, and soon afterwards the one that it hands leadership over to. */
@QuietNodes
@Tag("component")
class OrderlyStopTest {

    /** Until the successor leads. */
    private static final int LONGEST_MILLIS = 30;

    /** In election timeouts: 0.4 that are left to the successor, two waits of 0.05 for other nodes, and the messages. */
    private static final double WITHOUT_ELECTION = 0.6;

    @Test
    @Tag("seeded")
    void itCostsNoElectionWheneverTheSuccessorIsStopped() {
        Share.forEachSeed(LONGEST_MILLIS + 1, seed -> {
            int millis = (int) (seed % (LONGEST_MILLIS + 1));
            Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(seed, 5)));

            assertThat(leaderlessAfterTwoStops(simulation, millis))
                    .as("stopped after %d ms", millis)
                    .isLessThan(WITHOUT_ELECTION);
        });
    }

    @Test
    @Tag("seeded")
    void aFollowerThatStopsRightAfterAnElectionWaitsForNewsOfTheLeadersDrain() {
        Share.forEachSeed(20, seed -> {
            Simulation simulation =
                    new Simulation(SimulationSettings.of(seed, 3).withDrain(timeouts(20))).startAll();
            SimulatedNode leader = runUntilLeader(simulation, 5);
            OmniPaxosNode follower = Clusters.others(simulation, leader).get(0).node();
            Duration unused =
                    simulation.runUntil(() -> follower.leadership().leader().isPresent(), timeouts(1));

            CompletableFuture<Void> drained = follower.leaderDrained();
            simulation.run(timeouts(0.3));

            assertThat(drained).isNotDone();
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    void aTransferUnderLoadReachesEitherFollowerWithoutAnElection(ElectionAlgorithm election) {
        Share.forEachSeed(16, seed -> {
            Simulation simulation = Clusters.settled(new Simulation(
                    SimulationSettings.of(seed, 3).withElection(election).withLink(LinkConditions.latency(100_000))));
            SimulatedNode leader = Clusters.leader(simulation);
            SimulatedNode successor = Clusters.others(simulation, leader).get((int) (seed % 2));
            for (int command = 0; command < 40 + seed % 16; command++) {
                simulation.run(Duration.ofNanos(600_000));
                Clusters.put(simulation, 1);
            }
            simulation.run(Duration.ofNanos(seed % 16 * 30_000));

            perform(simulation, ActionKind.TRANSFER, leader.pid(), successor.pid());
            simulation.run(timeouts(0.1));

            assertThat(simulation.leaders()).containsExactly(successor);
        });
    }

    /** Its web server answers requests that are under way, for longer than this takes. */
    @Test
    @Tag("seeded")
    void aSuccessorWhoseApplicationTakesLongToStopDoesNotHoldLeadershipMeanwhile() {
        Share.forEachSeed(LONGEST_MILLIS + 1, seed -> {
            int millis = (int) (seed % (LONGEST_MILLIS + 1));
            Simulation simulation = Clusters.settled(new Simulation(
                    SimulationSettings.of(seed, 5),
                    ElectionAlgorithm.BALLOT,
                    OrderlyStopTest::slowToStop,
                    Simulation.NodeTuning.NONE));

            assertThat(leaderlessAfterTwoStops(simulation, millis))
                    .as("stopped after %d ms", millis)
                    .isLessThan(WITHOUT_ELECTION);
        });
    }

    /** It finds the request to take over only when it goes on. */
    @Test
    @Tag("seeded")
    void aSuccessorThatWasPausedDeposesNobody() {
        Share.forEachSeed(10, seed -> {
            Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(seed, 5)));
            SimulatedNode first = leader(simulation);
            long successor = first.pid() == 5 ? 4 : 5;
            perform(simulation, ActionKind.TRANSFER, first.pid(), successor);
            while (first.isLeader()) {
                simulation.step();
            }
            perform(simulation, ActionKind.PAUSE, successor);
            SimulatedNode next = runUntilLeader(simulation, 1);
            simulation.run(timeouts(0.2));

            perform(simulation, ActionKind.RESUME, successor);

            simulation.runWhile(next::isLeader, timeouts(10));
        });
    }

    private static SimulatedApplication slowToStop(SimulatedProcess process) {
        return new SimulatedApplication() {
            @Override
            public void stop(OmniPaxosNode node, Runnable handedOver) {
                SimulatedApplication.NONE.stop(node, () -> process.after(timeouts(60), handedOver));
            }
        };
    }

    /** How long it takes until one leads that was not stopped, in election timeouts. */
    private static double leaderlessAfterTwoStops(Simulation simulation, int millis) {
        long first = leader(simulation).pid();
        long second = first == 5 ? 4 : 5;
        perform(simulation, ActionKind.SHUT_DOWN, first);
        simulation.run(Duration.ofMillis(millis));
        perform(simulation, ActionKind.SHUT_DOWN, second);
        return inTimeouts(simulation.runUntil(
                () -> simulation.leaders().stream().anyMatch(node -> node.pid() != first && node.pid() != second),
                timeouts(20)));
    }
}
