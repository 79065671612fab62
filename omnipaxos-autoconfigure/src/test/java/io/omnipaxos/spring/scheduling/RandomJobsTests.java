package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.Share;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link RandomJobScenario}. {@code -Dseed=} runs one seed and shows its whole transcript, and {@code -Dfrom=} sets the first. */
class RandomJobsTests {

    static final int SEEDS = 400;

    static LongStream seeds() {
        return Share.seeds(SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("share")
    @Tag("seeded")
    void jobsKeepTheirPromisesUnderRandomFaults(long seed) {
        assertThat(RandomJobScenario.run(seed))
                .as("seed %d", seed)
                .anyMatch(line -> line.parts().contains("call"));
    }

    @Test
    void aJobThatChangesItsLeadershipWaitsForARunThatOutlivesTheFormerOne() {
        jobsKeepTheirPromisesUnderRandomFaults(619720642);
    }

    @Test
    void aHandoverWaitsForAResultBehindARefusedClaim() {
        jobsKeepTheirPromisesUnderRandomFaults(760952464);
    }

    @Test
    void aSlowJobSkipsATimeThatPassesJustBeforeItsLateRun() {
        jobsKeepTheirPromisesUnderRandomFaults(46805142);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 1058})
    void theSameSeedGivesTheSameTranscript(long seed) {
        assertThat(RandomJobScenario.run(seed))
                .hasToString(RandomJobScenario.run(seed).toString());
    }
}
