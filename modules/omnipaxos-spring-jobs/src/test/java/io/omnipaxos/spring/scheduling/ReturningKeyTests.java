package io.omnipaxos.spring.scheduling;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.omnipaxos.service.job.PassedTimes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key is removed and listed again while it still has its record. Virtual time begins at 00:00:00. */
@Tag("component")
class ReturningKeyTests {

    private final KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));

    @ParameterizedTest
    @CsvSource({"30s, 00:40, 2", "50s, 01:00, 4"})
    void timesOfItsAbsenceAreSkippedExceptTheLatest(String absence, String latest, long skipped) {
        keys.node();
        keys.node();

        removeAfterTwelveSeconds(JobKey.cron("a", "*/10 * * * * *", UTC), absence);

        assertThat(keys.times("a")).containsExactly("00:10", latest);
        assertThat(keys.record("a").passedTimes())
                .extracting(PassedTimes::reason, PassedTimes::count)
                .containsExactly(tuple(PassedTimes.Reason.DISABLED, skipped));
        assertThat(keys.events).isEmpty();
    }

    @Test
    void briefAbsenceDoesNotLoseADailyTime() {
        keys.node();

        removeAfterTwelveSeconds(JobKey.cron("a", "30 0 0 * * *", UTC), "30s");

        assertThat(keys.times("a")).containsExactly("00:30");
    }

    private void removeAfterTwelveSeconds(JobKey key, String absence) {
        keys.put(key);
        keys.pass("12s");
        keys.table.clear();
        keys.pass(absence);
        keys.put(key);
        keys.pass("7s");
    }
}
