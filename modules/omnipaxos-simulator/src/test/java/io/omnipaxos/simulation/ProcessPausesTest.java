package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuietNodes
@Tag("component")
class ProcessPausesTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;

    @BeforeEach
    void start() {
        simulation.startAll().run(timeouts(24));
    }

    @Test
    void recurringPausesEndOnlyTheFirstLeadership() {
        pauseEachNode(1500);
        SimulatedNode leader = Clusters.leader(simulation);
        long token = leader.node().status().fencingToken();

        for (long millis : new long[] {600, 1500, 2200}) {
            pauseEachNode(millis);
        }

        assertThat(leader.node().status().fencingToken()).isEqualTo(token);
    }

    @ParameterizedTest
    @CsvSource({"200, false", "380, true", "3000, true", "4000, false"})
    void onlyAPauseThatThreatensTheLeaseAndThatAnExtensionCoversCounts(long millis, boolean counts) {
        pauseEachNode(millis);

        assertThat(isExtended()).isEqualTo(counts);
    }

    @Test
    void onePauseIsRememberedForAMinuteAndSeveralForTen() {
        pauseEachNode(600);
        simulation.run(Duration.ofSeconds(45));
        assertThat(isExtended()).isTrue();
        simulation.run(Duration.ofSeconds(20));
        assertThat(isExtended()).isFalse();

        pauseEachNode(600);
        simulation.run(Duration.ofMinutes(9));
        assertThat(isExtended()).isTrue();
        simulation.run(Duration.ofSeconds(65));

        assertThat(failover()).isLessThan(timeouts(1.3));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void theFirstPauseAfterTheStartDoesNotCount(int pauses, boolean extended) {
        startWithPauses(pauses);

        assertThat(isExtended()).isEqualTo(extended);
    }

    @ParameterizedTest
    @CsvSource({"320, 2", "480, 3", "650, 4", "900, 5", "3000, 5"})
    void aFailoverIsSlowerInProportionToThePause(long millis, int lease) {
        pauseEachNode(millis);

        assertThat(failover()).isBetween(timeouts(lease - 0.3), timeouts(lease + 0.3));
    }

    @Test
    void pausesThatDoubleCostNoLease() {
        pauseEachNode(320);
        SimulatedNode leader = Clusters.leader(simulation);
        LongRun run = new LongRun(leader.node().leadership());

        for (long millis : new long[] {640, 320, 1280, 320, 320, 2200}) {
            cluster.perform(ActionKind.PAUSE, leader.pid());
            simulation.runWhile(run::isIntact, Duration.ofMillis(millis));
            cluster.perform(ActionKind.RESUME, leader.pid());
            simulation.runWhile(run::isIntact, timeouts(8));
        }
    }

    @Test
    void shortPausesDoNotKeepALongOneInMemory() {
        pauseEachNode(1500);
        pauseEachNode(320);
        simulation.run(Duration.ofMinutes(1));

        assertThat(failover()).isBetween(timeouts(1.7), timeouts(2.3));
    }

    @Test
    void aFencedRunAfterAShortPauseGetsTheLongestLeaseWithoutAnotherWrite() {
        pauseEachNode(320);
        SimulatedNode leader = Clusters.leader(simulation);
        Clusters.others(simulation, leader).forEach(node -> cluster.perform(ActionKind.STALL_DISK, node.pid(), 2000));

        LongRun run = LongRun.fenced(leader.node().leadership());
        simulation.run(timeouts(0.1));
        assertThat(leader.node().leadership().leaseRemaining().orElseThrow()).isGreaterThan(timeouts(4));

        run.end();
        simulation.run(timeouts(7));
        assertThat(failover()).isBetween(timeouts(1.7), timeouts(2.3));
    }

    @Test
    void thePausesOfTheStartAreForgottenOnceTheApplicationIsWarm() {
        startWithPauses(2);
        simulation.run(timeouts(20));
        assertThat(isExtended()).isFalse();

        pauseEachNode(320);
        simulation.run(Duration.ofSeconds(65));
        assertThat(failover()).isLessThan(timeouts(1.3));
    }

    private void startWithPauses(int pauses) {
        simulation.nodes().forEach(node -> cluster.perform(ActionKind.CRASH, node.pid()));
        simulation.startAll().run(timeouts(4));
        for (int pause = 0; pause < pauses; pause++) {
            pauseEachNode(380, timeouts(1));
        }
    }

    private Duration failover() {
        cluster.perform(ActionKind.CRASH, Clusters.leader(simulation).pid());
        return simulation.runUntil(() -> !simulation.leaders().isEmpty(), timeouts(20));
    }

    private void pauseEachNode(long millis) {
        pauseEachNode(millis, timeouts(4));
    }

    private void pauseEachNode(long millis, Duration between) {
        for (SimulatedNode node : simulation.nodes()) {
            cluster.perform(ActionKind.PAUSE, node.pid());
            simulation.run(Duration.ofMillis(millis));
            cluster.perform(ActionKind.RESUME, node.pid());
            simulation.run(between);
        }
    }

    private boolean isExtended() {
        return Clusters.leader(simulation)
                        .node()
                        .leadership()
                        .leaseRemaining()
                        .orElseThrow()
                        .compareTo(Clusters.TIMEOUT)
                > 0;
    }
}
