package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.JobWait;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A scheduled job as the endpoint shows it; see {@link JobStatus}. Times and durations are in ISO 8601.
 *
 * @param overdue the age of the oldest due time that has not run
 * @param history the latest runs and the latest failures, newest first; null in the list of all jobs
 * @param lastFailure the latest run that has failed, timed out, or was cancelled or interrupted
 * @param passedTimes the latest missed and skipped times, newest first; null in the list of all jobs
 * @param requestedReruns the scheduled times whose rerun has not started yet; null in the list of all jobs
 * @param problem why the job does not run, or null
 * @param waitingFor the run of a former leadership that keeps the next one from starting, or null
 * @param unfinished the number of unfinished cron times, with those of its keys
 */
@Description
public record JobDescription(
        String name,
        @Nullable String leadership,
        List<String> schedules,
        boolean declared,
        boolean recorded,
        boolean paused,
        boolean runRequested,
        @Nullable RunDescription lastRun,
        @Nullable String nextRun,
        @Nullable String runningSince,
        String overdue,
        TotalsDescription totals,
        @Nullable List<RunDescription> history,
        @Nullable RunDescription lastFailure,
        @Nullable List<PassedTimesDescription> passedTimes,
        @Nullable List<String> requestedReruns,
        @Nullable ProblemDescription problem,
        @Nullable WaitDescription waitingFor,
        long unfinished) {

    /**
     * One run.
     *
     * @param trigger a {@link RunRecord.Trigger}
     * @param attempt 1, or more for a retry or an automatic rerun
     * @param outcome a {@link RunRecord.Outcome}
     * @param duration null unless its node has reported the end
     * @param host null for a run that was recorded below feature level 3
     * @param frames the first stack frames of the application's code in the error, innermost first
     * @param traceId that of a run with an error, or null
     */
    @Description
    public record RunDescription(
            String scheduledTime,
            String startedAt,
            long node,
            long fencingToken,
            String trigger,
            int attempt,
            String outcome,
            @Nullable String duration,
            @Nullable String error,
            @Nullable String host,
            boolean cancelRequested,
            List<String> frames,
            @Nullable String traceId) {

        static RunDescription of(RunRecord run) {
            RunError error = RunError.parse(Objects.requireNonNullElse(run.error(), ""));
            return new RunDescription(
                    time(run.claim().scheduledAt()),
                    time(run.claim().startedAt()),
                    run.claim().node(),
                    run.id().token(),
                    run.claim().trigger().name(),
                    run.claim().attempt(),
                    run.outcome().name(),
                    run.durationMillis() < 0
                            ? null
                            : Duration.ofMillis(run.durationMillis()).toString(),
                    run.error() == null ? null : error.description(),
                    run.host(),
                    run.cancelRequested(),
                    error.frames(),
                    error.traceId());
        }
    }

    /**
     * Consecutive times of a schedule for which no run started.
     *
     * @param outcome MISSED or SKIPPED
     * @param reason a {@link PassedTimes.Reason}
     * @param madeUp those of them for which a run has succeeded since
     */
    @Description
    public record PassedTimesDescription(
            String schedule,
            String first,
            String last,
            long count,
            String outcome,
            String reason,
            List<String> madeUp) {

        static PassedTimesDescription of(PassedTimes times, JobRecord record) {
            return new PassedTimesDescription(
                    times.schedule(),
                    time(times.first()),
                    time(times.last()),
                    times.count(),
                    times.reason().isMissed() ? "MISSED" : "SKIPPED",
                    times.reason().name(),
                    record.madeUpTimes().stream()
                            .filter(times::spans)
                            .map(JobDescription::time)
                            .toList());
        }
    }

    /** See {@link JobProblem}. */
    @Description
    public record ProblemDescription(String reason, String since, String message) {}

    /** See {@link JobWait}. */
    @Description
    public record WaitDescription(
            long node,
            @Nullable String host,
            boolean alive,
            @Nullable String until) {

        static @Nullable WaitDescription of(@Nullable JobWait wait) {
            return wait == null
                    ? null
                    : new WaitDescription(wait.node(), wait.host(), wait.alive(), Objects.toString(wait.until(), null));
        }
    }

    /** See {@link JobRecord.Totals}. */
    @Description
    public record TotalsDescription(long started, long interrupted, long missed, long skipped) {}

    /** Describes a job without its history. */
    public static JobDescription of(JobStatus job, ScheduledJobs jobs) {
        return of(job, jobs, null, null, null);
    }

    static JobDescription withHistory(JobStatus job, ScheduledJobs jobs) {
        JobRecord record = jobs.record(job.name());
        List<RunDescription> history = new ArrayList<>();
        job.runs().forEach(run -> history.add(0, RunDescription.of(run)));
        List<PassedTimesDescription> passed = new ArrayList<>();
        record.passedTimes().forEach(times -> passed.add(0, PassedTimesDescription.of(times, record)));
        return of(
                job,
                jobs,
                history,
                passed,
                record.requestedReruns().stream().map(JobDescription::time).toList());
    }

    private static JobDescription of(
            JobStatus job,
            ScheduledJobs jobs,
            @Nullable List<RunDescription> history,
            @Nullable List<PassedTimesDescription> passedTimes,
            @Nullable List<String> requestedReruns) {
        RunRecord last = job.lastRun();
        JobProblem problem = job.problem();
        JobRecord.Totals totals = job.totals();
        return new JobDescription(
                job.name(),
                job.leadership(),
                job.schedules(),
                job.declared(),
                job.recorded(),
                job.paused(),
                job.runRequested(),
                last == null ? null : RunDescription.of(last),
                Objects.toString(job.nextRun(), null),
                Objects.toString(job.runningSince(), null),
                job.overdue().toString(),
                new TotalsDescription(totals.started(), totals.interrupted(), totals.missed(), totals.skipped()),
                history,
                job.runs().stream()
                        .filter(run -> run.outcome().isFailure())
                        .reduce((earlier, later) -> later)
                        .map(RunDescription::of)
                        .orElse(null),
                passedTimes,
                requestedReruns,
                problem == null
                        ? null
                        : new ProblemDescription(
                                problem.reason().name(), problem.since().toString(), problem.message()),
                WaitDescription.of(job.waitingFor()),
                jobs.unfinished(job.name(), 0, 0).count());
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
