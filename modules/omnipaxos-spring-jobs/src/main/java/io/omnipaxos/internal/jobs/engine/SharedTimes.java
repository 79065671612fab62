package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.service.job.StartedTimes;
import java.util.List;

/**
 * The times that a cron schedule has in common with the other cron schedules of its job. The first schedule that can start such a
 * time does so. If none can, the last one to pass over it accounts for it.
 */
record SharedTimes(JobRecord job, List<Other> others) {

    /** @param until up to when the leader follows this schedule */
    record Other(CronTimes times, ScheduleRecord record, long until) {}

    /** The ranges of a schedule also cover instants that are not its times. Runs tell of a schedule that the record has dropped. */
    boolean hasStarted(long time) {
        return others.stream()
                        .anyMatch(other -> other.record().started().contains(time)
                                && other.times().includes(time))
                || job.runs().stream()
                        .anyMatch(
                                run -> run.claim().isScheduled() && run.claim().scheduledAt() == time);
    }

    /** Whether another schedule has the time, and has yet to reach it. */
    boolean awaitsOther(long time) {
        return others.stream()
                .anyMatch(other -> other.record().cursor() < time
                        && time <= other.until()
                        && other.times().includes(time));
    }

    /** Where the first range of started times after a time begins, in any schedule of the job. */
    long nextStartedRange(long time) {
        return job.schedules().stream()
                .flatMap(schedule -> schedule.started().ranges().stream())
                .mapToLong(StartedTimes.Range::first)
                .filter(first -> first > time)
                .reduce(Schedule.NEVER, Math::min);
    }
}
