package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.OverdueRule.Delay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes a job for operators. Guarded by the job. */
final class JobReport {

    private final JobOptions options;
    private final JobLeadership tenure;
    private final JobRuns runs;
    private final UnfinishedRuns unfinished;
    private final JobPlanner planner;
    private final OverdueRule rule;

    /** The timers that the job had last. A scheduler that is shut down cancels them, just as the application does to remove a job. */
    private volatile List<JobTimer> watched = List.of();

    private volatile @Nullable JobProblem reported;

    JobReport(
            JobOptions options,
            JobLeadership tenure,
            JobRuns runs,
            UnfinishedRuns unfinished,
            JobPlanner planner,
            OverdueRule rule) {
        this.options = options;
        this.tenure = tenure;
        this.runs = runs;
        this.unfinished = unfinished;
        this.planner = planner;
        this.rule = rule;
    }

    /** Called with each step of the job. Returns whether it has a timer that is not cancelled. */
    boolean observe(JobRecord record, List<JobTimer> timers, long now) {
        rule.observe(record, now);
        List<JobTimer> active = new ArrayList<>(timers);
        active.removeIf(JobTimer::isCancelled);
        if (!active.isEmpty() && !active.equals(watched)) {
            watched = List.copyOf(active);
        }
        return !active.isEmpty();
    }

    /** Returns null if the job is on time. */
    @Nullable
    Delay delay(JobRecord record, List<JobTimer> timers, long now) {
        return observe(record, timers, now) || tenure.isAdmitting()
                ? rule.apply(record, latestRuns(record), watched, unfinished.describe(record, now), now)
                : null;
    }

    void onTime() {
        rule.onTime();
    }

    /** Stops watching a timer that the application has cancelled. Needs no lock. */
    void forget(JobTimer timer) {
        watched = watched.stream().filter(other -> other != timer).toList();
    }

    /** Sets the delay that {@link JobWatch} has confirmed. Needs no lock. */
    void setReported(@Nullable JobProblem problem) {
        reported = problem;
    }

    boolean isReported() {
        return reported != null;
    }

    JobStatus status(JobRecord record, List<JobTimer> timers, long now) {
        Delay delay = delay(record, timers, now);
        List<JobTimer> declared = timers.isEmpty() ? watched : timers;
        List<RunRecord> latest = latestRuns(record);
        long next = Schedule.NEVER;
        for (JobTimer timer : declared) {
            ScheduleRecord schedule = record.schedule(timer.schedule().key());
            next = Math.min(
                    next, schedule == null ? Schedule.NEVER : timer.schedule().expectedTime(record, schedule));
        }
        JobProblem confirmed = reported;
        return JobStatus.of(
                        options.name(),
                        options.leadership().isEmpty() ? null : options.leadership(),
                        declared.stream().map(timer -> timer.schedule().key()).toList(),
                        declared.stream().anyMatch(planner::isRecorded),
                        record,
                        latest,
                        next,
                        now)
                .with(
                        delay == null || delay.reason() == Reason.STILL_RUNNING
                                ? Duration.ZERO
                                : Duration.ofMillis(now - delay.since()),
                        delay != null && confirmed != null ? confirmed.at(now) : lastTime(record, latest, now),
                        unfinished.describe(record, now));
    }

    private List<RunRecord> latestRuns(JobRecord record) {
        List<RunRecord> latest = new ArrayList<>(record.runs());
        boolean added = latest.addAll(runs.unrecorded(tenure.token()));
        for (RunRecord living : unfinished.living(record)) {
            if (latest.stream().noneMatch(run -> run.isRunning() && run.id().equals(living.id()))) {
                latest.removeIf(run -> run.id().equals(living.id()));
                added = latest.add(living);
            }
        }
        if (added) {
            latest.sort(Comparator.comparingLong(run -> run.claim().startedAt()));
        }
        return latest;
    }

    /** What went wrong with the latest time that is over. It counts until a later run has ended. */
    private static @Nullable JobProblem lastTime(JobRecord record, List<RunRecord> latest, long now) {
        RunRecord last = null;
        for (RunRecord run : latest) {
            last = run.isRunning() ? last : run;
        }
        long lastStart = last == null ? Schedule.LONG_AGO : last.claim().startedAt();
        for (PassedTimes passed : record.passedTimes()) {
            if (passed.reason().isMissed() && passed.last() > lastStart) {
                return JobProblem.of(Reason.MISSED, passed.first(), now, "");
            }
        }
        if (last == null) {
            return null;
        }
        Reason reason =
                switch (last.outcome()) {
                    case FAILED -> Reason.FAILED;
                    case TIMED_OUT -> Reason.TIMED_OUT;
                    case INTERRUPTED -> Reason.INTERRUPTED;
                    case SKIPPED -> Reason.SKIPPED;
                    case RUNNING, SUCCEEDED, CANCELLED -> null;
                };
        String detail = last.error() == null ? "" : "Error: " + last.error();
        return reason == null ? null : JobProblem.of(reason, last.claim().scheduledAt(), now, detail);
    }
}
