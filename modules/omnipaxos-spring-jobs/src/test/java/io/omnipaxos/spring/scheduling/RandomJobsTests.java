package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.Share;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link RandomJobScenario}. {@code -Dseed=} runs one seed and shows its whole transcript, and {@code -Dfrom=} sets the first. */
@Tag("component")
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

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "46805142, a slow job skips a time that passes just before its late run",
        "63168376, a deferred time waits behind the older backlog of another job",
        "84479543, the first period of a key ends within a tick of its adoption",
        "169336081, the older backlog of another job has the only thread",
        "186790541, the node of an asynchronous run is paused",
        "231349681, the backlog of a gap waits behind a long run",
        "231349854, a frozen leader seems to lack the job",
        "231350912, a node crashes while its runs send signs of life",
        "291772935, a claim that an outage has lost reserves the only thread",
        "291775727, claims that an outage has lost reserve all threads",
        "291773011, the first period of a key ends just after its adoption",
        "291773781, a withdrawn call expires in an outage",
        "291775824, the times of a gap expire faster than the log is written",
        "291776506, a new node does not see a leadership that is shorter than a tick"
    })
    void jobsKeepTheirPromisesInRareSituations(long seed, String situation) {
        jobsKeepTheirPromisesUnderRandomFaults(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 1058})
    void theSameSeedGivesTheSameTranscript(long seed) {
        assertThat(RandomJobScenario.run(seed))
                .hasToString(RandomJobScenario.run(seed).toString());
    }
}
