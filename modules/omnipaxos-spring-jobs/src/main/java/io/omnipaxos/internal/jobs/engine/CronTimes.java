package io.omnipaxos.internal.jobs.engine;

import static io.omnipaxos.internal.jobs.engine.Schedule.LONG_AGO;
import static io.omnipaxos.internal.jobs.engine.Schedule.NEVER;

import io.omnipaxos.internal.jobs.engine.Schedule.Adjustment;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The times of a cron expression in a zone, in milliseconds since the epoch. Immutable. */
public final class CronTimes {

    private static final String KEY_PREFIX = "cron ";

    /** Further times are estimated, so that a wrong clock cannot keep the leader busy. */
    private static final int MAX_COUNTED = 10_000;

    private static final Pattern KEY = Pattern.compile("cron (.+) \\((.+)\\)");

    private final Times times;
    private final String text;
    private final ZoneId zone;
    private final String key;

    public CronTimes(String expression, ZoneId zone, DaylightSaving rule, Times.Parser parser) {
        this.times = parser.parse(expression, zone, rule);
        this.text = expression.strip().replaceAll("\\s+", " ");
        this.zone = zone;
        this.key = KEY_PREFIX + text + " (" + zoneName() + ")";
    }

    /** Returns null if the key is not that of a cron schedule, or if this JVM does not know its syntax or its zone. */
    public static @Nullable CronTimes ofKey(String key, DaylightSaving rule, Times.Parser parser) {
        Matcher parts = KEY.matcher(key);
        try {
            return parts.matches() ? new CronTimes(parts.group(1), ZoneId.of(parts.group(2)), rule, parser) : null;
        } catch (IllegalArgumentException | DateTimeException unknown) {
            return null;
        }
    }

    /** Identifies the schedule in a record, and so is part of the stored format. */
    String key() {
        return key;
    }

    /** Whether its times can differ from Spring's. */
    boolean isAdjusted() {
        return times.isAdjusted() && !zone.getRules().isFixedOffset();
    }

    ZoneId zone() {
        return zone;
    }

    String zoneName() {
        String id = zone.normalized().getId();
        return id.equals("Z") ? "UTC" : id;
    }

    boolean differsOnlyInZone(CronTimes other) {
        return text.equals(other.text) && !key.equals(other.key);
    }

    public boolean includes(long time) {
        return after(time - 1) == time;
    }

    public long after(long time) {
        return times.after(time);
    }

    long firstUnstarted(ScheduleRecord record, long from) {
        long time = after(from);
        while (record.started().contains(time)) {
            time = after(record.started().endOfRange(time));
        }
        return time;
    }

    /** The last time in {@code (from, limit]}, which must have one. Found by bisection, because Spring only searches forward. */
    long latest(long from, long limit) {
        long low = from;
        long high = limit;
        while (high - low > 1) {
            long middle = low + (high - low) / 2;
            if (after(middle) <= limit) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return after(low);
    }

    /**
     * Passes over the unstarted times from the cursor up to a limit. Stops before a time that has started, because an operator can
     * rerun each time within the resulting range.
     */
    Adjustment pass(ScheduleRecord record, long limit, Reason reason, SharedTimes shared) {
        long first = NEVER;
        long last = LONG_AGO;
        long count = 0;
        long time = firstUnstarted(record, record.cursor());
        long until = Math.min(limit, shared.nextStartedRange(time) - 1);
        for (int seen = 0; time <= until && seen < MAX_COUNTED; seen++, time = firstUnstarted(record, time)) {
            if (shared.hasStarted(time)) {
                until = count > 0 ? time - 1 : until;
            } else if (!shared.awaitsOther(time)) {
                first = Math.min(first, time);
                last = time;
                count++;
            }
        }
        if (count > 0 && time <= until) {
            last = latest(time - 1, until);
            count += 1 + Math.round((double) count * (last - time) / (time - first));
        }
        return new Adjustment(until, 0, count == 0 ? null : new PassedTimes(first, last, count, reason));
    }
}
