package io.omnipaxos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTests {

    @Test
    void printsTheOptionsThatRepeatARun() {
        Settings settings =
                Settings.of(Map.of("target", "mariadb", "seed", "7", "duration", "2m", "kinds", "kill,stop-all"));

        assertThat(settings)
                .hasToString(
                        "-Dfaults.target=MARIADB -Dfaults.seed=7 -Dfaults.duration=120s -Dfaults.kinds=KILL,STOP_ALL");
    }

    @Test
    void externalDatabaseGetsNoFaultsOfTheServerAndItsUrlIsNotPrinted() {
        Settings settings = Settings.of(Map.of("url", "jdbc:postgresql://db:5432/scratch?password=secret"));

        assertThat(settings.faults()).contains(Fault.KILL).doesNotContain(Fault.RESTORE, Fault.DATABASE_RESTART);
        assertThat(settings.toString()).doesNotContain("secret");
    }

    @Test
    void rejectsAFaultThatDoesNotApply() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("target", "embedded", "kinds", "failover")))
                .withMessageContaining("FAILOVER does not apply to EMBEDDED");
    }

    @Test
    void printsTheOptionsOfAimedFaults() {
        Settings settings =
                Settings.of(Map.of("target", "mariadb", "count", "5", "aims", "job-after-commit", "fenced", "false"));

        assertThat(settings.toString())
                .endsWith("-Dfaults.count=5 -Dfaults.aims=JOB_AFTER_COMMIT -Dfaults.fenced=false");
    }

    @Test
    void printsTheThreadsAndTheJavaOfTheNodes() {
        Settings settings = Settings.of(Map.of("target", "mariadb", "virtual-threads", "true", "java-home", "/jdk"));

        assertThat(settings.toString()).endsWith("-Dfaults.virtual-threads=true -Dfaults.java-home=/jdk");
    }

    @Test
    void recordedReleaseGetsNoAimedFaults() {
        assertThat(Settings.of(Map.of("target", "mariadb", "release", "jars")).hasAimedFaults())
                .isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("target", "mariadb", "release", "jars", "kinds", "aimed-kill")))
                .withMessageContaining("AIMED_KILL needs the current version");
    }

    @Test
    void workSelectsItsOwnFaults() {
        Settings guides = Settings.of(Map.of("target", "mariadb", "work", "guides", "nodes", "2"));

        assertThat(guides.faults())
                .containsExactly(
                        Fault.DEPLOYMENT, Fault.KILL_IN_RUN, Fault.PAUSE_IN_RUN, Fault.DATABASE_OUTAGE, Fault.CUT_OFF);
        assertThat(guides.toString()).endsWith("0s -Dfaults.work=GUIDES -Dfaults.nodes=2");
        assertThat(Settings.of(Map.of("target", "mariadb")).faults()).noneMatch(Fault::strikesWork);
    }

    @Test
    void rejectsTwoEmbeddedNodes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("target", "embedded", "work", "all", "nodes", "2")))
                .withMessageContaining("faults.nodes");
    }

    @Test
    void printsTheOptionsOfAppends() {
        Settings settings =
                Settings.of(Map.of("target", "embedded", "appends", "100", "snapshots", "false", "nodes", "5"));

        assertThat(settings.faults()).noneMatch(Fault::needsAppends);
        assertThat(settings.toString()).endsWith("0s -Dfaults.appends=100 -Dfaults.snapshots=false -Dfaults.nodes=5");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            embedded | 0 | moving-partition             | needs faults.appends
            embedded | 1 | majority-loss                | needs faults.nodes=5
            embedded | 1 | member-replacement,lost-disk | only be combined
            mariadb  | 1 | kill                         | needs faults.target=embedded
            """)
    void rejectsFaultsThatDoNotFitTheAppends(String target, String appends, String kinds, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("target", target, "appends", appends, "kinds", kinds)))
                .withMessageContaining(message);
    }

    @Test
    void rejectsAMisspelledProperty() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("target", "embedded", "duraton", "1h")))
                .withMessageContaining("faults.duraton");
    }
}
