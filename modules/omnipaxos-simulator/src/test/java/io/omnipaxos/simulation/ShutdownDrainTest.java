package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.leadership.Leadership;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that never ends, on nodes that drain for 20 election timeouts, and for 50 when they shut down. */
@QuietNodes
@Tag("component")
class ShutdownDrainTest {

    private static final String NAME = "bills";

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;
    private long holder;

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aShutdownKeepsTheLeaseForItsOwnTimeout(boolean named, boolean allNodes) {
        Leadership leadership = start(named);
        long token = leadership.admit().fencingToken();

        (allNodes ? List.of(1L, 2L, 3L) : List.of(holder)).forEach(pid -> cluster.perform(ActionKind.SHUT_DOWN, pid));

        assertThat(simulation.runUntil(() -> !leadership.holdsLease(token), timeouts(52)))
                .isGreaterThan(timeouts(48));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherHandoversKeepTheDrainTimeout(boolean named) {
        Leadership leadership = start(named);
        long token = leadership.admit().fencingToken();

        var unused = leadership.resign();

        assertThat(simulation.runUntil(() -> !leadership.holdsLease(token), timeouts(22)))
                .isGreaterThan(timeouts(19));
    }

    private Leadership start(boolean named) {
        for (SimulatedNode node : simulation.nodes()) {
            node.configure(node.settings().toBuilder()
                    .shutdownDrainTimeout(timeouts(50))
                    .build());
        }
        cluster.waitsForLeader = true;
        cluster.names = pid -> List.of(NAME);
        simulation.startAll().run(timeouts(10));
        holder = named ? cluster.holder(NAME) : Clusters.leader(simulation).pid();
        return named
                ? cluster.name(holder, NAME)
                : simulation.node(holder).node().leadership();
    }
}
