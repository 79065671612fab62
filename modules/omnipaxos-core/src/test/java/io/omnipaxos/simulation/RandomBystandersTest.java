package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.Share;
import io.omnipaxos.simulation.BystanderSimulation.KnownDefect;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@QuietNodes
class RandomBystandersTest {

    @Test
    @Tag("share")
    @Tag("seeded")
    void noFaultHarmsABystander() {
        int threads = Runtime.getRuntime().availableProcessors();

        assertThat(BystanderSimulation.run(Share.from(0), Share.of(500), threads))
                .isPositive();
    }

    /** Fails once the defect is fixed, so that its exemption is removed. */
    @ParameterizedTest
    @EnumSource
    void knownDefectStillOccurs(KnownDefect defect) {
        Set<KnownDefect> others = EnumSet.complementOf(EnumSet.of(defect));

        assertThatThrownBy(() -> new BystanderSimulation(defect.seed, others).run())
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith(defect.name());
    }
}
