package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Describes a job for operators. Guarded by the job. */
final class JobReport {

    private final JobOptions options;
    private final JobLeadership tenure;
    private final JobRuns runs;
    private final JobPlanner planner;

    JobReport(JobOptions options, JobLeadership tenure, JobRuns runs, JobPlanner planner) {
        this.options = options;
        this.tenure = tenure;
        this.runs = runs;
        this.planner = planner;
    }

    JobStatus status(JobRecord record, List<JobTimer> timers, long now) {
        List<RunRecord> latest = new ArrayList<>(record.runs());
        if (latest.addAll(runs.unrecorded(tenure.token()))) {
            latest.sort(Comparator.comparingLong(run -> run.claim().startedAt()));
        }
        long next = Schedule.NEVER;
        for (JobTimer timer : timers) {
            ScheduleRecord schedule = record.schedule(timer.schedule().key());
            next = Math.min(
                    next, schedule == null ? Schedule.NEVER : timer.schedule().nextTime(schedule));
        }
        return JobStatus.of(
                options.name(),
                options.leadership().isEmpty() ? null : options.leadership(),
                timers.stream().map(timer -> timer.schedule().key()).toList(),
                timers.stream().anyMatch(planner::isRecorded),
                record,
                latest,
                next,
                now);
    }
}
