package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.Share;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link RandomJobScenario}. {@code -Dseed=} runs one seed and shows its whole transcript, and {@code -Dfrom=} sets the first. */
class RandomJobsTests {

    static final int SEEDS = 400;

    static LongStream seeds() {
        Long seed = Long.getLong("seed");
        long from = Long.getLong("from", 0);
        return seed == null ? LongStream.range(from, from + Share.of(SEEDS)) : LongStream.of(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("share")
    void jobsKeepTheirPromisesUnderRandomFaults(long seed) {
        assertThat(RandomJobScenario.run(seed)).anyMatch(line -> line.parts().contains("call"));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    void theSameSeedGivesTheSameTranscript(long seed) {
        assertThat(RandomJobScenario.run(seed))
                .hasToString(RandomJobScenario.run(seed).toString());
    }
}
