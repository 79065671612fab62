package io.omnipaxos.internal.jobs.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In 2027, New York changes its clocks on March 14 at 07:00 UTC and on November 7 at 06:00 UTC. */
class KeyDaylightSavingTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 30 2 * * *    | America/New_York    | 03-13T07:30 03-14T07:00 03-15T06:30
            0 0,30 2,3 * * * | America/New_York   | 03-13T08:30 03-14T07:00 03-14T07:30 03-15T06:00
            0 30 1 * * *    | America/New_York    | 11-06T05:30 11-07T05:30 11-08T06:30
            0 0,30 1,2 * * * | America/New_York   | 11-07T05:00 11-07T05:30 11-07T07:00
            @daily          | America/Havana      | 03-13T05:00 03-14T05:00 03-15T04:00
            0 15 2 * * *    | Australia/Lord_Howe | 10-01T15:45 10-02T15:30 10-03T15:15
            0 30 * * * *    | America/New_York    | 11-07T05:30 11-07T06:30 11-07T07:30
            @hourly         | America/New_York    | 11-07T05:00 11-07T06:00 11-07T07:00
            0 */30 1 * * *  | America/New_York    | 11-07T05:30 11-07T06:00 11-07T06:30
            """)
    void aTimeOfDayComesOnceADayAndAnIntervalContinues(String expression, String zone, String expected) {
        CronTimes times = CronSchedule.ofKey(expression, ZoneId.of(zone), SpringTimes.PARSER)
                .times();
        List<Long> all = List.of(expected.split(" ")).stream()
                .map(KeyDaylightSavingTests::at)
                .toList();

        for (int i = 1; i < all.size(); i++) {
            long next = all.get(i);
            assertThat(LongStream.iterate(all.get(i - 1), time -> time < next, time -> time + 300_000)
                            .map(times::after))
                    .containsOnly(next);
            assertThat(times.includes(next)).isTrue();
        }
    }

    private static long at(String time) {
        return Instant.parse("2027-" + time + ":00Z").toEpochMilli();
    }
}
