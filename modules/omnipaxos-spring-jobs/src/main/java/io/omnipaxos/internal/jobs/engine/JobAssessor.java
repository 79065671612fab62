package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes a job for operators. */
final class JobAssessor {

    private final Step step;
    private final JobLeadership tenure;
    private final JobRuns runs;
    private final AwaitedRuns awaited;
    private final @Nullable ObservedRuns observed;
    private final JobPlanner planner;
    private final OverdueRule rule;
    private final List<JobTimer> timers;

    /** The timers that the job had last. A scheduler that is shut down cancels them, just as the application does to remove a job. */
    private List<JobTimer> watched;

    JobAssessor(
            Step step,
            JobLeadership tenure,
            JobRuns runs,
            AwaitedRuns awaited,
            @Nullable ObservedRuns observed,
            JobPlanner planner,
            OverdueRule rule,
            List<JobTimer> timers) {
        this.step = step;
        this.tenure = tenure;
        this.runs = runs;
        this.awaited = awaited;
        this.observed = observed;
        this.planner = planner;
        this.rule = rule;
        this.timers = timers;
        this.watched = List.copyOf(timers);
    }

    /** Called with each tick. Returns whether the job has a timer that is not cancelled. */
    boolean observe() {
        rule.observe();
        List<JobTimer> active = new ArrayList<>(timers);
        active.removeIf(JobTimer::isCancelled);
        if (!active.isEmpty()) {
            watched = active;
        }
        return !active.isEmpty();
    }

    void forget(int timer) {
        watched = watched.stream().filter(other -> other.id() != timer).toList();
    }

    boolean watches(int timer) {
        return watched.stream().anyMatch(other -> other.id() == timer);
    }

    Assessment assess() {
        JobRecord record = step.view().record();
        List<RunRecord> latest = latestRuns(record);
        Assessment.Wait wait = awaited.describe(record);
        Assessment.Delay delay = observe() || tenure.isAdmitting() ? rule.apply(record, latest, watched, wait) : null;
        List<JobTimer> declared = timers.isEmpty() ? watched : timers;
        long next = Schedule.NEVER;
        for (JobTimer timer : declared) {
            ScheduleRecord schedule = record.schedule(timer.schedule().key());
            if (observed != null && timer.schedule().isRecorded()) {
                next = Math.min(next, timer.attempts().dueTime(latest));
            } else if (schedule != null) {
                next = Math.min(next, timer.schedule().expectedTime(record, schedule));
            }
        }
        return new Assessment(
                step.view().now(),
                record,
                declared.stream().map(timer -> timer.schedule().key()).toList(),
                declared.stream().anyMatch(planner::isRecorded),
                latest,
                next,
                delay,
                wait);
    }

    private List<RunRecord> latestRuns(JobRecord record) {
        List<RunRecord> latest = new ArrayList<>(record.runs());
        boolean added = latest.addAll(runs.unrecorded(tenure.token()));
        for (RunRecord living : awaited.living(record)) {
            if (latest.stream().noneMatch(run -> run.isRunning() && run.id().equals(living.id()))) {
                latest.removeIf(run -> run.id().equals(living.id()));
                added = latest.add(living);
            }
        }
        if (added) {
            latest.sort(Comparator.comparingLong(run -> run.claim().startedAt()));
        }
        return observed == null ? latest : observed.with(latest);
    }
}
