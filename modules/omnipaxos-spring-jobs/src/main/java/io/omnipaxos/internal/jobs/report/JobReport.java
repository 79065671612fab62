package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.engine.Assessment;
import io.omnipaxos.internal.jobs.engine.ExternalLock;
import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.report.Problems.Kind;
import io.omnipaxos.internal.jobs.runtime.Job;
import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.JobWait;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the assessment of a job into its status. */
public final class JobReport {

    private JobReport() {}

    /**
     * @param confirmed the delay that {@link JobWatch} has reported
     *
     */
    static JobStatus of(Job job, Assessment assessment, @Nullable JobProblem confirmed) {
        boolean isDelayed = assessment.delay() != null && confirmed != null;
        String leadership = job.scope().leadershipName();
        return status(
                job.name(),
                leadership.isEmpty() ? null : leadership,
                assessment,
                isDelayed
                        ? Problems.at(Objects.requireNonNull(confirmed), assessment.now())
                        : lastTime(
                                assessment.runs(),
                                assessment.record(),
                                job.openTimes(),
                                Kind.of(job),
                                assessment.now()));
    }

    /** Returns the problem of a job or key that only other nodes declare, as far as its record shows it. */
    static @Nullable JobProblem ofUndeclared(JobRecord record, OpenTimes open, boolean keyed, long now) {
        Kind kind = keyed ? Kind.KEYED : Kind.OTHER;
        long unusual = Assessment.unusuallyLongFrom(record.runs());
        return now - JobWatch.tolerance(Assessment.Cause.STILL_RUNNING).toMillis() >= unusual
                ? Problems.of(
                        Reason.STILL_RUNNING,
                        kind,
                        Problems.runningNode(record.runs()).orElseThrow(),
                        unusual,
                        now,
                        "")
                : lastTime(record.runs(), record, open, kind, now);
    }

    /**
     * Returns the status of a job that does not run on this node.
     *
     * @param schedules those that this node lists
     */
    public static JobStatus ofRecord(
            String name, JobRecord record, List<String> schedules, @Nullable JobProblem problem, long now) {
        return status(
                name,
                null,
                new Assessment(now, record, schedules, true, record.runs(), Schedule.NEVER, null, null),
                problem);
    }

    private static JobStatus status(
            String name, @Nullable String leadership, Assessment job, @Nullable JobProblem problem) {
        JobRecord record = job.record();
        boolean declared = !job.schedules().isEmpty();
        List<String> schedules = declared
                ? job.schedules()
                : record.schedules().stream()
                        .map(ScheduleRecord::key)
                        .filter(key ->
                                !key.isEmpty() && !DaylightSaving.isMarker(key) && !key.equals(ExternalLock.ANY_TIMER))
                        .toList();
        Instant runningSince = job.runs().stream()
                .filter(RunRecord::isRunning)
                .map(run -> Instant.ofEpochMilli(run.claim().startedAt()))
                .findFirst()
                .orElse(null);
        Assessment.Delay delay = job.delay();
        Assessment.Wait wait = job.waitingFor();
        return new JobStatus(
                name,
                leadership,
                schedules,
                declared,
                declared ? job.recorded() : !schedules.isEmpty(),
                record.paused(),
                record.runRequested(),
                List.copyOf(job.runs()),
                record.totals(),
                record.paused() ? null : instant(job.next()),
                runningSince,
                delay == null || delay.cause().isRun() ? Duration.ZERO : Duration.ofMillis(job.now() - delay.since()),
                Duration.ofMillis(runningSince == null ? 0 : Math.max(0, job.now() - runningSince.toEpochMilli())),
                problem,
                wait == null
                        ? null
                        : new JobWait(wait.claim().node(), wait.claim().host(), wait.alive(), instant(wait.until())));
    }

    private static @Nullable Instant instant(long time) {
        return time < Schedule.NEVER ? Instant.ofEpochMilli(time) : null;
    }

    /**
     * What went wrong with the latest time that is over. It counts until a later run has ended, or it is dismissed. Times in the future come from a clock
     * that was ahead, so they are not missed, and hide no missed time.
     */
    static @Nullable JobProblem lastTime(List<RunRecord> runs, JobRecord record, OpenTimes open, Kind kind, long now) {
        long future = now + Schedule.CLOCK_TOLERANCE;
        RunRecord last = null;
        long lastStart = Schedule.LONG_AGO;
        for (RunRecord run : runs) {
            if (!run.isRunning()) {
                last = isOrdinarySkip(run) || (last != null && leavesFailure(last, run)) ? last : run;
                if (run.claim().startedAt() <= future) {
                    lastStart = run.claim().startedAt();
                }
            }
        }
        for (PassedTimes passed : record.passedTimes()) {
            boolean isDismissed =
                    !passed.schedule().startsWith("fixed") && open.isSettled(passed.first(), passed.last());
            if (passed.reason().isMissed() && passed.last() > lastStart && passed.last() <= future && !isDismissed) {
                return Problems.of(Reason.MISSED, kind, "", passed.first(), now, "");
            }
        }
        if (last == null || isDismissed(last, runs, record, open)) {
            return null;
        }
        Reason reason = switch (last.outcome()) {
            case FAILED -> Reason.FAILED;
            case TIMED_OUT -> Reason.TIMED_OUT;
            case INTERRUPTED -> Reason.INTERRUPTED;
            case SKIPPED -> Reason.SKIPPED;
            case RUNNING, SUCCEEDED, CANCELLED -> null;
        };
        String detail = last.error() == null
                ? ""
                : "Error: " + RunError.parse(last.error()).description();
        if (reason == null) {
            return null;
        }
        JobProblem problem =
                Problems.of(reason, kind, Problems.node(last), last.claim().scheduledAt(), now, detail);
        OpenTimes.Range time = open.at(last.claim().scheduledAt());
        return time != null && time.isRetried() ? Problems.retried(problem, time, detail) : problem;
    }

    /** The list lacks a time of an adopted method that one of several tenants has completed, and all times of a job without cron. */
    private static boolean isDismissed(RunRecord run, List<RunRecord> runs, JobRecord record, OpenTimes open) {
        return isSettled(run, open)
                && record.schedules().stream().anyMatch(ScheduleRecord::cron)
                && runs.stream()
                        .noneMatch(other -> other.outcome() == RunRecord.Outcome.SUCCEEDED
                                && other.claim().scheduledAt() == run.claim().scheduledAt());
    }

    /** Whether a run has left a time unfinished, and that has been dismissed or made up since. A run without a record leaves none. */
    private static boolean isSettled(RunRecord run, OpenTimes open) {
        long time = run.claim().scheduledAt();
        return OpenTimes.leavesOpen(run.outcome())
                && OpenTimes.isCronTime(run.claim())
                && run.id().sequence() != 0
                && open.isSettled(time, time);
    }

    /** Returns the consecutive failures, or 0 if none of them needs an operator. A full list drops times before their last retry. */
    static int failures(JobStatus job, OpenTimes open) {
        int failures = job.consecutiveFailures();
        boolean areHandled = failures > 0
                && open.dropped() == 0
                && (job.problem() == null || !open.ranges().isEmpty())
                && job.runs().reversed().stream()
                        .filter(run -> OpenTimes.leavesOpen(run.outcome()))
                        .limit(failures)
                        .allMatch(run -> isSettled(run, open)
                                || open.isRetried(run.claim().scheduledAt()));
        return areHandled ? 0 : failures;
    }

    /** Two replicas can share the tenants of an adopted method's time. Their runs then begin with different calls. */
    private static boolean leavesFailure(RunRecord earlier, RunRecord later) {
        return earlier.outcome().isFailure()
                && earlier.claim().isScheduled()
                && later.claim().isScheduled()
                && earlier.claim().scheduledAt() == later.claim().scheduledAt()
                && earlier.claim().attempt() != later.claim().attempt();
    }

    /** Whether the lock of an adopted method has left the time to another caller. Only such a skip states its cause. */
    static boolean isOrdinarySkip(RunRecord run) {
        return run.outcome() == RunRecord.Outcome.SKIPPED && run.error() != null;
    }
}
