package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.engine.CronSchedule;
import io.omnipaxos.internal.jobs.engine.PeriodicSchedule;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.runtime.SpringTimes;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A schedule as the checks of the random simulation understand it, without the engine's code.
 *
 * @param millis the interval, which for a cron expression divides a minute, or the instant
 */
record Cadence(Kind kind, long millis) {

    private static final Pattern CRON = Pattern.compile("\\*/(\\d+) ");

    private static final Map<String, Cadence> PARSED = new ConcurrentHashMap<>();

    enum Kind {
        CRON,
        RATE,
        DELAY,
        INSTANT
    }

    /** Returns null for an entry of the record that has no times. */
    static Cadence of(String key) {
        return PARSED.computeIfAbsent(key, Cadence::parse);
    }

    private static Cadence parse(String key) {
        String argument = key.substring(key.indexOf(' ') + 1);
        Matcher cron = CRON.matcher(key);
        if (key.startsWith("fixed")) {
            return new Cadence(
                    key.startsWith("fixedRate") ? Kind.RATE : Kind.DELAY,
                    Duration.parse(argument).toMillis());
        } else if (key.startsWith("at ")) {
            return new Cadence(Kind.INSTANT, Instant.parse(argument).toEpochMilli());
        }
        return !key.endsWith(" is off") && cron.find()
                ? new Cadence(Kind.CRON, Long.parseLong(cron.group(1)) * 1000)
                : null;
    }

    boolean isCron() {
        return kind == Kind.CRON;
    }

    /** Whether a method with this schedule runs without a record. */
    boolean isShort() {
        return !isCron() && millis < 10_000;
    }

    long next(long cursor) {
        return switch (kind) {
            case CRON -> (cursor / millis + 1) * millis;
            case RATE, DELAY -> cursor;
            case INSTANT -> cursor < millis ? millis : Schedule.NEVER;
        };
    }

    Schedule schedule(boolean overlaps, long initialDelay) {
        return isCron()
                ? new CronSchedule(expression(), ZoneOffset.UTC, DaylightSaving.METHOD, overlaps, SpringTimes.PARSER)
                : new PeriodicSchedule(kind == Kind.DELAY, Duration.ofMillis(millis), Duration.ofMillis(initialDelay));
    }

    JobKey key(String key) {
        return switch (kind) {
            case CRON -> JobKey.cron(key, expression(), ZoneOffset.UTC);
            case RATE -> JobKey.fixedRate(key, Duration.ofMillis(millis));
            case DELAY -> JobKey.fixedDelay(key, Duration.ofMillis(millis));
            case INSTANT -> JobKey.at(key, Instant.ofEpochMilli(millis));
        };
    }

    private String expression() {
        return "*/" + millis / 1000 + " * * * * *";
    }
}
