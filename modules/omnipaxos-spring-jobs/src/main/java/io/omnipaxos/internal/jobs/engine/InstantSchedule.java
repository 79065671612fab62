package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A single time, which runs however late. The record treats it as a cron schedule, so it stays started when the key changes its
 * schedule and returns to this one.
 *
 * @param time the listed instant, rounded up so that the run does not start before it
 */
public record InstantSchedule(Instant listed, long time, String key) implements Schedule {

    public static InstantSchedule of(Instant listed) {
        long time = listed.plusNanos(999_999).toEpochMilli();
        return new InstantSchedule(listed, time, "at " + Instant.ofEpochMilli(time));
    }

    /** Whether the started ranges of any schedule cover the time. */
    public boolean countsAsStarted(JobRecord job) {
        return job.schedules().stream().anyMatch(schedule -> schedule.started().contains(time));
    }

    /** A period keeps no started ranges, so only the runs tell of its times. */
    public boolean hasRun(JobRecord job) {
        return job.runs().stream()
                .anyMatch(run -> run.claim().isScheduled() && run.claim().scheduledAt() == time);
    }

    @Override
    public boolean isRecorded() {
        return true;
    }

    @Override
    public Declared declare(JobRecord job, Origin origin, Situation situation) {
        return new Declared(key, true, time - 1, false);
    }

    @Override
    public long nextTime(ScheduleRecord record) {
        return record.cursor() < time && !record.started().contains(time) ? time : NEVER;
    }

    @Override
    public long firedAt(long now) {
        return time;
    }

    /** The started ranges also cover times between earlier runs. Such a time is reported, so that an operator can rerun it. */
    @Override
    public @Nullable Adjustment adjustment(ScheduleRecord record, Situation situation, Context context) {
        if (record.cursor() >= time || !(record.started().contains(time) || hasRun(context.job()))) {
            return null;
        }
        return context.job().mentions(time)
                ? Adjustment.moveTo(time)
                : new Adjustment(time, 0, new PassedTimes(time, time, 1, PassedTimes.Reason.PREVIOUS_RUN));
    }

    @Override
    public @Nullable Due due(JobRecord job, ScheduleRecord record, Situation situation) {
        return nextTime(record) > situation.now() ? null : new Due(time, Trigger.SCHEDULE, time);
    }
}
