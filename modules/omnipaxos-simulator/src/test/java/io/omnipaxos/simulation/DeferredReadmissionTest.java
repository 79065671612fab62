package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.leadership.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower returns with an empty disk during a run. The drain timeout is 20 election timeouts. */
@QuietNodes
@Tag("component")
class DeferredReadmissionTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;
    private SimulatedNode leader;
    private SimulatedNode replaced;
    private SimulatedNode other;
    private Leadership leadership;
    private LongRun run;

    @BeforeEach
    void replaceADisk() {
        cluster.waitsForLeader = true;
        cluster.start();
        leader = Clusters.leader(simulation);
        leadership = leader.node().leadership();
        replaced = Clusters.others(simulation, leader).get(0);
        other = Clusters.others(simulation, leader).get(1);
        run = new LongRun(leadership);
        cluster.perform(ActionKind.REPLACE_DISK, replaced.pid());
        simulation.runWhile(() -> run.isIntact() && leadership.isLeader(), timeouts(40));
    }

    @Test
    void waitIsShownAndEndsWithTheRun() {
        assertThat(isReadmitted()).isFalse();
        assertThat(leader.node().clusterStatus().advice())
                .contains("running work", "tolerate no failure", "reconfigure");

        run.end();
        simulation.run(timeouts(3));

        assertThat(isReadmitted()).isTrue();
        assertThat(leader.node().clusterStatus().advice()).isNull();
    }

    @Test
    void runsThatAlwaysOverlapAreDrainedWithoutAnInterrupt() {
        List<LongRun> runs = overlapUntilTheDrain();
        simulation.runWhile(run::isIntact, timeouts(60));

        run.end();
        simulation.run(timeouts(3));

        assertThat(isReadmitted()).isTrue();
        assertThat(runs).noneMatch(LongRun::wasInterrupted);
    }

    @Test
    void runThatHangsDoesNotKeepTheLeaderDraining() {
        overlapUntilTheDrain();

        simulation.run(Duration.ofMinutes(11));

        assertThat(isReadmitted()).isTrue();
    }

    @Test
    void leaseThatLapsesDuringTheDrainDoesNotLeaveTheClusterWithoutALeader() {
        overlapUntilTheDrain();

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(8));
        cluster.perform(ActionKind.RESUME, leader.pid());
        simulation.run(timeouts(30));

        assertThat(Clusters.leader(simulation).node().leadership().isLeader()).isTrue();
    }

    @Test
    void pauseOfTheOtherVoterDuringTheDrainInterruptsNoRun() {
        overlapUntilTheDrain();

        pause(other, timeouts(2));
        simulation.run(timeouts(30));

        assertThat(run.isIntact()).isTrue();
    }

    @Test
    void operatorEndsTheDrainAfterABriefLapse() {
        overlapUntilTheDrain();
        pause(leader, leadership.leaseRemaining().orElseThrow().plusMillis(10));
        simulation.run(timeouts(4));

        cluster.perform(ActionKind.RECONFIGURE, 2, 2, 1, 2, 3);
        simulation.run(timeouts(24));

        assertThat(isReadmitted()).isTrue();
    }

    @Test
    void lapsesDoNotRestartTheWait() {
        for (int generation = 0; generation < 3; generation++) {
            pause(other, timeouts(3));
            simulation.run(timeouts(8));
            LongRun former = run;
            run = new LongRun(leadership);
            former.end();
            simulation.run(timeouts(1));
        }

        assertThat(leadership.isLeader()).isFalse();
    }

    @Test
    void continuousWorkGetsOnlyTheDrainTimeout() {
        run.work().markContinuous();

        simulation.run(timeouts(24));

        assertThat(isReadmitted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void operatorEndsTheWait(boolean draining) {
        if (draining) {
            overlapUntilTheDrain();
        }

        cluster.perform(ActionKind.RECONFIGURE, 2, 2, 1, 2, 3);
        simulation.run(timeouts(24));

        assertThat(isReadmitted()).isTrue();
        assertThat(run.wasInterrupted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shutdownOfAnotherVoterKeepsTheQuorum(boolean ofLeader) {
        SimulatedNode stopped = ofLeader ? leader : other;

        cluster.perform(ActionKind.SHUT_DOWN, stopped.pid());
        simulation.run(timeouts(30));

        assertThat(stopped.isUp()).isFalse();
        assertThat(isReadmitted()).as(simulation::describe).isTrue();
        assertThat(simulation.leaders()).hasSize(1);
    }

    @Test
    void shutdownOfAnotherVoterDuringTheDrainKeepsTheQuorum() {
        overlapUntilTheDrain();

        shutdownOfAnotherVoterKeepsTheQuorum(false);
    }

    @Test
    void nodeThatHasGoneAgainCausesNoChange() {
        cluster.perform(ActionKind.CRASH, replaced.pid());
        simulation.run(timeouts(8));

        run.end();
        simulation.run(timeouts(3));

        assertThat(Clusters.configurationOf(leader)).isOne();
    }

    private List<LongRun> overlapUntilTheDrain() {
        List<LongRun> runs = new ArrayList<>(List.of(run));
        while (leadership.isLeader() && runs.size() < 10) {
            LongRun former = run;
            run = new LongRun(leadership);
            runs.add(run);
            former.end();
            simulation.run(timeouts(2));
        }
        assertThat(leadership.isLeader()).isFalse();
        return runs;
    }

    private void pause(SimulatedNode node, Duration time) {
        cluster.perform(ActionKind.PAUSE, node.pid());
        simulation.run(time);
        cluster.perform(ActionKind.RESUME, node.pid());
    }

    private boolean isReadmitted() {
        return replaced.node().status().withoutVote() == null;
    }
}
