package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.spring.timers.CronRule;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives times from the text of a schedule as records store it, so that a node without the job's code can do it too. */
final class ScheduleTimes {

    private static final Pattern CRON = Pattern.compile("cron (.+) \\((.+)\\)");
    private static final Pattern PERIOD = Pattern.compile("fixed(?:Rate|Delay) (PT\\S+).*");

    private static final int MAX_VISITED = 200;

    /** Applications write a longer period for a job that runs once. */
    private static final Duration MAX_PERIOD = Duration.ofDays(36_500);

    private ScheduleTimes() {}

    /** Returns the next times of a job. Those of a fixed delay assume runs that take no time. */
    static List<Instant> next(JobStatus job, JobRecord record, Instant now, int limit) {
        Instant first = job.nextRun();
        if (first == null) {
            return List.of();
        }
        Instant from = first.isAfter(now) ? first : now;
        Stream<Instant> later = job.schedules().stream()
                .flatMap(schedule -> Stream.concat(
                                cronTimes(job.name(), record, schedule, from), periodicTimes(schedule, record, from))
                        .limit(limit));
        return Stream.concat(Stream.of(first), later)
                .distinct()
                .sorted()
                .limit(limit)
                .toList();
    }

    /** Returns the first times of a range and its last one, newest first. */
    static List<Instant> within(String job, JobRecord record, PassedTimes range, Predicate<Instant> wanted, int limit) {
        Instant first = Instant.ofEpochMilli(range.first());
        Instant last = Instant.ofEpochMilli(range.last());
        Stream<Instant> between = cronTimes(job, record, range.schedule(), first)
                .takeWhile(time -> time.isBefore(last))
                .limit(MAX_VISITED);
        return Stream.concat(Stream.of(last, first), between)
                .distinct()
                .filter(wanted)
                .limit(limit)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private static Stream<Instant> cronTimes(String job, JobRecord record, String schedule, Instant after) {
        Matcher parts = CRON.matcher(schedule);
        if (!parts.matches()) {
            return Stream.empty();
        }
        try {
            CronRule cron = new CronRule(parts.group(1), DaylightSaving.of(schedule, record, KeyNames.isKey(job)));
            return Stream.iterate(cron.next(after.atZone(ZoneId.of(parts.group(2)))), Objects::nonNull, cron::next)
                    .map(ZonedDateTime::toInstant);
        } catch (IllegalArgumentException | DateTimeException unknownToThisJvm) {
            return Stream.empty();
        }
    }

    private static Stream<Instant> periodicTimes(String schedule, JobRecord record, Instant after) {
        Matcher parts = PERIOD.matcher(schedule);
        ScheduleRecord recorded = record.schedule(schedule);
        if (!parts.matches() || recorded == null) {
            return Stream.empty();
        }
        Duration period = Duration.parse(parts.group(1));
        Instant due = Instant.ofEpochMilli(recorded.cursor());
        return period.compareTo(MAX_PERIOD) > 0
                ? Stream.empty()
                : Stream.iterate(due.isAfter(after) ? due : after.plus(period), time -> time.plus(period));
    }
}
