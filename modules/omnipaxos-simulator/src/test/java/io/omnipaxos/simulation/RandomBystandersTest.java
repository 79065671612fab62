package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class RandomBystandersTest {

    @Test
    @Tag("share")
    @Tag("seeded")
    void noFaultHarmsABystander() {
        int threads = Runtime.getRuntime().availableProcessors();

        assertThat(BystanderSimulation.run(Share.from(0), Share.of(500), threads))
                .isPositive();
    }

    @Test
    void aRunThatHasSurvivedAFreezeMayEndWithTheLossOfItsQuorum() {
        assertThat(new BystanderSimulation(798_854_492).run()).isPositive();
    }

    /** Runs always overlap during a failback, and during a readmission. A disk stalls just before one of them. */
    @ParameterizedTest
    @ValueSource(longs = {77, 9, 170})
    void aChangeThatNobodyWaitsForStopsNoOtherWork(long seed) {
        assertThat(new BystanderSimulation(seed).run()).isPositive();
    }
}
