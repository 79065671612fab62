package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.InstantSchedule;
import io.omnipaxos.internal.jobs.engine.PeriodicSchedule;
import io.omnipaxos.internal.jobs.engine.RequestOnlySchedule;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.TimerSpec;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.spring.scheduling.JobKey;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;

/** Turns the values of a {@link JobKey}, which come from the application's data, into a schedule. */
final class KeySchedules {

    /** Each run costs two log writes. */
    private static final Duration MIN_PERIOD = Duration.ofSeconds(1);

    /** The record stores the expression with each run. */
    private static final int MAX_EXPRESSION_LENGTH = 500;

    /** Spring's Sunday can be 0, which Quartz does not have. */
    private static final Pattern QUARTZ_WEEKDAY = Pattern.compile("(\\S+\\s+){3}\\?\\s+\\S+\\s+[1-7]\\S*");

    private static final int MAX_ZONE_LENGTH = 100;
    private static final Instant LAST_INSTANT = Instant.parse("9999-12-31T23:59:59.999Z");

    private KeySchedules() {}

    /** @throws IllegalArgumentException with the cause and its fix, if the schedule is invalid */
    static Schedule of(ListedKey key) {
        Object value = key.value();
        if (value == null) {
            throw new IllegalArgumentException("Its schedule is null");
        }
        return switch (key.kind()) {
            case CRON -> cron(((String) value).strip(), key.zone());
            case FIXED_RATE -> PeriodicSchedule.ofKey(false, period((Duration) value));
            case FIXED_DELAY -> PeriodicSchedule.ofKey(true, period((Duration) value));
            case INSTANT -> instant((Instant) value);
        };
    }

    /** As {@link #of}, and also refuses a cron expression that has no time after {@code now}. */
    static Schedule checked(ListedKey key, long now) {
        Schedule schedule = of(key);
        if (schedule instanceof CronSchedule cron && cron.times().after(now) == Schedule.NEVER) {
            throw new IllegalArgumentException(
                    "The schedule '" + cron.key() + "' has no time. To switch the key off, use the expression -");
        }
        return schedule;
    }

    static TimerSpec timer(Schedule schedule) {
        return new TimerSpec(schedule, false, false, false, ZoneOffset.UTC);
    }

    /** Whether the expression has the question mark of Quartz and a numeric day of the week, which Quartz counts differently. */
    static boolean mayCountWeekdaysAsQuartz(ListedKey key) {
        return key.value() instanceof String expression
                && QUARTZ_WEEKDAY.matcher(expression.strip()).matches();
    }

    private static Schedule cron(String expression, @Nullable String zone) {
        if (expression.equals(Scheduled.CRON_DISABLED)) {
            return RequestOnlySchedule.OFF;
        }
        if (expression.length() > MAX_EXPRESSION_LENGTH) {
            throw new IllegalArgumentException(
                    "Its cron expression has more than " + MAX_EXPRESSION_LENGTH + " characters");
        }
        String[] fields = expression.split("\\s+", -1);
        if (fields.length == 5) {
            boolean hasBothDays = !fields[2].matches("[*?].*") && !fields[4].matches("[*?].*");
            throw new IllegalArgumentException("The cron expression '" + expression
                    + "' has five fields, but the first of six is the second. "
                    + (hasBothDays
                            ? "Unix cron runs if the day of the month or the day of the week matches, and Spring only if"
                                    + " both do. Use a key with six fields for each of the two"
                            : "Use '0 " + expression + "'"));
        }
        ZoneId id = zone(zone);
        try {
            // The record has the expression with single spaces, and other nodes parse that.
            return CronSchedule.ofKey(expression.replaceAll("\\s+", " "), id, SpringTimes.PARSER);
        } catch (RuntimeException invalid) {
            throw new IllegalArgumentException("Its cron expression is invalid: " + invalid.getMessage(), invalid);
        }
    }

    private static ZoneId zone(@Nullable String zone) {
        try {
            return ZoneId.of(zone == null ? "" : zone.strip());
        } catch (DateTimeException unknown) {
            String shown = zone == null ? "null" : "'" + KeyText.cut(zone, MAX_ZONE_LENGTH) + "'";
            throw new IllegalArgumentException(
                    "The time zone " + shown + " is unknown. Use an ID such as Europe/Berlin or UTC", unknown);
        }
    }

    private static Duration period(Duration period) {
        if (period.compareTo(MIN_PERIOD) < 0) {
            throw new IllegalArgumentException("Its period is " + period + ", but must be at least one second");
        }
        return period;
    }

    private static Schedule instant(Instant instant) {
        if (instant.isBefore(Instant.EPOCH) || instant.isAfter(LAST_INSTANT)) {
            throw new IllegalArgumentException("Its instant is " + instant + ", but must be in the years 1970 to 9999");
        }
        return InstantSchedule.of(instant);
    }
}
