package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.leader;
import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class SlowSuccessorTest {

    @ParameterizedTest
    @ValueSource(longs = {30_000, 100_000})
    void line8_followerWithAHigherPidDoesNotOvertakeTheSuccessor(long syncMicros) {
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(1, 3)));
        perform(simulation, ActionKind.TRANSFER, leader(simulation).pid(), 2);
        simulation.run(timeouts(3));
        perform(simulation, ActionKind.SLOW_DISK, 1, syncMicros);

        perform(simulation, ActionKind.TRANSFER, 2, 1);
        simulation.run(timeouts(4));

        assertThat(leader(simulation).pid()).isOne();
    }
}
