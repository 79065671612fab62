package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.keys.ListedKey;
import io.omnipaxos.internal.jobs.keys.ListedKey.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One key of a {@linkplain KeyedJobs keyed job}, with its schedule. The factory methods accept any values, so that one bad row
 * cannot fail the whole list: a key with an invalid schedule is reported and does not run.
 *
 * <p>A key is also invalid if it is listed with two schedules, or is blank, not valid Unicode or longer than
 * {@link #MAX_LENGTH}. An invalid key keeps its record.
 *
 * <p>Unlike in Quartz, weekday 1 is Monday. The shortest fixed rate or delay is one second.
 */
public final class JobKey {

    /** The maximum number of characters in a key. */
    public static final int MAX_LENGTH = 200;

    private final ListedKey listed;

    private JobKey(@Nullable String key, Kind kind, @Nullable Object value, @Nullable String zone) {
        this.listed = new ListedKey(key == null ? "" : key, kind, value, zone);
    }

    /** Runs at the times of a Spring cron expression in a time zone. The expression {@code -} switches the key off. */
    public static JobKey cron(String key, String expression, ZoneId zone) {
        return new JobKey(key, Kind.CRON, expression, Objects.toString(zone, null));
    }

    /** As {@link #cron(String, String, ZoneId)}, with a zone such as {@code Europe/Berlin}. An unknown zone fails only this key. */
    public static JobKey cron(String key, String expression, String zone) {
        return new JobKey(key, Kind.CRON, expression, zone);
    }

    /** Runs when the key is first listed, and then once in each period. */
    public static JobKey fixedRate(String key, Duration period) {
        return new JobKey(key, Kind.FIXED_RATE, period, null);
    }

    /** Runs when the key is first listed, and then this long after the end of each run. */
    public static JobKey fixedDelay(String key, Duration delay) {
        return new JobKey(key, Kind.FIXED_DELAY, delay, null);
    }

    /**
     * Runs once at an instant, or as soon as possible if it has passed. It does not run again while the key stays
     * listed.
     *
     * <p>A changed instant is a new time. If it lies between earlier runs of the key, it can be recorded as skipped;
     * {@link ScheduledJobs#rerun} runs it. A paused instant runs when it is resumed.
     */
    public static JobKey at(String key, Instant instant) {
        return new JobKey(key, Kind.INSTANT, instant, null);
    }

    /** Returns the key, which is case-sensitive text. */
    public String key() {
        return listed.key();
    }

    /**
     * A null element becomes a blank key, which is reported as invalid.
     *
     * @hidden
     */
    public static List<ListedKey> listed(@Nullable Collection<JobKey> keys) {
        if (keys == null) {
            throw new IllegalStateException("The key supplier returned null. Return an empty list for no keys");
        }
        return new ArrayList<>(keys)
                .stream()
                        .map(key -> key == null ? new ListedKey("", Kind.CRON, null, null) : key.listed)
                        .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JobKey that && listed.equals(that.listed);
    }

    @Override
    public int hashCode() {
        return listed.hashCode();
    }

    @Override
    public String toString() {
        return key() + " (" + listed.kind() + " " + listed.value() + (listed.zone() == null ? "" : " " + listed.zone())
                + ")";
    }
}
