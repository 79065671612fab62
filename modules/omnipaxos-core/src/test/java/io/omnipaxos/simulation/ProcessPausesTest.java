package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuietNodes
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

        cluster.perform(ActionKind.CRASH, Clusters.leader(simulation).pid());
        assertThat(simulation.runUntil(() -> !simulation.leaders().isEmpty(), timeouts(20)))
                .isLessThan(timeouts(1.3));
    }

    @Test
    void theFirstPauseAfterTheStartDoesNotCount() {
        simulation.nodes().forEach(node -> cluster.perform(ActionKind.CRASH, node.pid()));
        simulation.startAll().run(timeouts(4));

        pauseEachNode(380);
        assertThat(isExtended()).isFalse();
        pauseEachNode(380);
        assertThat(isExtended()).isTrue();
    }

    private void pauseEachNode(long millis) {
        for (SimulatedNode node : simulation.nodes()) {
            cluster.perform(ActionKind.PAUSE, node.pid());
            simulation.run(Duration.ofMillis(millis));
            cluster.perform(ActionKind.RESUME, node.pid());
            simulation.run(timeouts(4));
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
