package io.omnipaxos.spring.scheduling;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.omnipaxos.internal.jobs.engine.CronTimes;
import io.omnipaxos.internal.jobs.keys.KeyList;
import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class KeyListTests {

    private static final long NOW = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    private static final String DAILY = "0 0 2 * * *";
    private static final JobKey GOOD = JobKey.cron("good", DAILY, UTC);

    private static KeyList list(JobKey... keys) {
        return KeyList.NONE.next(JobKey.listed(Arrays.asList(keys)), NOW);
    }

    static Stream<Arguments> invalidKeys() {
        return Stream.of(
                arguments(null, "null or blank"),
                arguments(JobKey.cron(null, DAILY, UTC), "null or blank"),
                arguments(JobKey.cron(" ", DAILY, UTC), "null or blank"),
                arguments(JobKey.cron("k".repeat(201), DAILY, UTC), "more than 200 characters"),
                arguments(JobKey.cron("k" + (char) 0xD800, DAILY, UTC), "unpaired surrogate"),
                arguments(JobKey.cron("k", null, UTC), "schedule is null"),
                arguments(JobKey.cron("k", "", UTC), "cron expression is invalid"),
                arguments(JobKey.cron("k", "0 0 25 * * *", UTC), "cron expression is invalid"),
                arguments(JobKey.cron("k", "30 2 * * MON", UTC), "Use '0 30 2 * * MON'"),
                arguments(JobKey.cron("k", "0 0 1 * 1", UTC), "Use a key with six fields for each of the two"),
                arguments(JobKey.cron("k", "0 0 0 30 2 *", UTC), "has no time"),
                arguments(JobKey.cron("k", "1,".repeat(300) + DAILY, UTC), "more than 500 characters"),
                arguments(JobKey.cron("k", DAILY, "Europe/Atlantis"), "'Europe/Atlantis' is unknown"),
                arguments(JobKey.cron("k", DAILY, (String) null), "zone null is unknown"),
                arguments(JobKey.fixedRate("k", Duration.ofMillis(999)), "at least one second"),
                arguments(JobKey.fixedDelay("k", Duration.ofSeconds(-1)), "at least one second"),
                arguments(JobKey.at("k", null), "schedule is null"),
                arguments(JobKey.at("k", Instant.MAX), "years 1970 to 9999"));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("invalidKeys")
    void anInvalidKeyFailsAlone(JobKey key, String error) {
        KeyList list = list(key, GOOD);

        assertThat(list.valid()).containsOnlyKeys("good");
        assertThat(list.invalid().values())
                .singleElement()
                .satisfies(invalid -> assertThat(invalid.error()).contains(error));
        assertThat(list.next(JobKey.listed(Arrays.asList(GOOD, key)), NOW + 1).invalid())
                .isEqualTo(list.invalid());
    }

    @Test
    void keysWithTheSameScheduleShareItsParsedForm() {
        KeyList first = list(JobKey.cron("a", "0 0 2 * * *", "UTC"));

        KeyList next = first.next(
                JobKey.listed(
                        List.of(JobKey.cron("b", "0 0 2 * * *", "UTC"), JobKey.cron("c", "0 0 2 * * *", "Asia/Tokyo"))),
                NOW);

        assertThat(next.valid().get("b")).isSameAs(first.valid().get("a"));
        assertThat(next.valid().get("c").schedule()).contains("Asia/Tokyo");
    }

    @Test
    void aRepeatedKeyIsValidOnlyWithOneSchedule() {
        assertThat(list(GOOD, JobKey.cron("good", " 0 0  2 * * * ", "UTC")).valid())
                .containsOnlyKeys("good");

        KeyList list = list(GOOD, JobKey.fixedRate("good", Duration.ofDays(1)), GOOD);
        assertThat(list.valid()).isEmpty();
        assertThat(list.invalid().get("good").error()).contains("more than once");
    }

    @Test
    void keysAreAnyCaseSensitiveText() {
        List<String> texts = List.of("a", "A", " a", "a/b", "a\0\n", "'; --", "${x}", "🌍", "k".repeat(200));

        assertThat(list(texts.stream()
                                .map(text -> JobKey.cron(text, DAILY, UTC))
                                .toArray(JobKey[]::new))
                        .valid())
                .containsOnlyKeys(texts);
    }

    @Test
    void randomExpressionsAreRefusedOrCanBeReadFromTheRecord() {
        Random random = new Random(1);
        List<String> fields = List.of(
                "*", "*", "*", "*", "1", "1", "?", "L", "1W", "5#2", "*/0", "0-", "31", "L-40", "-", "2,", "(", "\n",
                "é");
        int valid = 0;
        for (int i = 0; i < 2000; i++) {
            String expression = random.ints(5 + random.nextInt(3), 0, i % 2 == 0 ? 8 : fields.size())
                    .mapToObj(fields::get)
                    .collect(Collectors.joining(" "));
            KeyList list = list(JobKey.cron("k", expression, "Europe/Berlin"));

            assertThat(list.valid().size() + list.invalid().size()).isOne();
            for (KeyList.Valid key : list.valid().values()) {
                assertThat(CronTimes.ofKey(key.schedule(), DaylightSaving.KEY, SpringTimes.PARSER))
                        .as(expression)
                        .isNotNull();
                valid++;
            }
        }
        assertThat(valid).isGreaterThan(20);
    }
}
