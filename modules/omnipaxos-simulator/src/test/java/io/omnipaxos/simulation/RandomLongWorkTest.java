package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuietNodes
@Tag("share")
@Tag("seeded")
class RandomLongWorkTest {

    @Test
    void longWorkBreaksNoInvariantAndSurvivesAnOrdinaryDay() {
        int threads = Runtime.getRuntime().availableProcessors();

        assertThat(LongWorkSimulation.run(Share.from(0), Share.of(500), threads))
                .isPositive();
    }
}
