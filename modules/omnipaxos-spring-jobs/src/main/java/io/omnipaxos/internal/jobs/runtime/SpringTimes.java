package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.jobs.engine.CronTimes;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.Times;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.spring.timers.CronRule;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The times of Spring's cron parser. Thread-safe. */
public final class SpringTimes implements Times {

    public static final Times.Parser PARSER = SpringTimes::new;

    private final CronRule rule;
    private final ZoneId zone;

    // The steps of a run ask in turn for the time after the cursor, and for the one after that.
    private volatile Answer last = Answer.NONE;
    private volatile Answer earlier = Answer.NONE;

    private record Answer(long after, long time) {
        static final Answer NONE = new Answer(Long.MIN_VALUE, 0);
    }

    private SpringTimes(String expression, ZoneId zone, DaylightSaving daylightSaving) {
        this.rule = new CronRule(expression, daylightSaving);
        this.zone = zone;
    }

    /** Implements {@link JobService.Schedules} with the expression that was in force then, which this node may no longer have. */
    public static @Nullable LongUnaryOperator nextTime(String job, JobRecord record, String schedule) {
        CronTimes times = CronTimes.ofKey(schedule, DaylightSaving.of(schedule, record, KeyNames.isKey(job)), PARSER);
        return times == null ? null : times::after;
    }

    @Override
    public long after(long time) {
        Answer known = earlier;
        if (known.after() == time) {
            return known.time();
        }
        known = last;
        if (known.after() != time) {
            ZonedDateTime next = rule.next(Instant.ofEpochMilli(time).atZone(zone));
            earlier = known;
            known = new Answer(
                    time, next == null ? Schedule.NEVER : next.toInstant().toEpochMilli());
            last = known;
        }
        return known.time();
    }

    @Override
    public boolean isAdjusted() {
        return rule.isAdjusted();
    }
}
