package io.omnipaxos.internal.overview;

import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.internal.overview.Problem.Kind;
import io.omnipaxos.internal.overview.Problem.Severity;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.JobWait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A job or a key with its problems.
 *
 * @param key null for a job
 * @param problems worst first
 * @param keys null unless it is a keyed job
 */
record JobCheck(
        String job,
        @Nullable String key,
        JobStatus status,
        JobRecord record,
        List<Problem> problems,
        JobState state,
        @Nullable KeyScan keys) {

    static final Comparator<JobCheck> BY_NAME =
            Comparator.comparing(check -> check.status().name());
    static final Comparator<JobCheck> WORST_FIRST =
            Comparator.comparing(JobCheck::state).thenComparing(BY_NAME);

    private static final int HUNG_FACTOR = 10;
    private static final Duration MIN_HUNG = Duration.ofMinutes(1);
    private static final Duration HUNG_WITHOUT_HISTORY = Duration.ofHours(1);

    /** @param runsElsewhere whether another node runs a job that this node lacks; a removed job has no problems */
    static JobCheck of(JobStatus status, JobRecord record, Predicate<JobStatus> runsElsewhere) {
        String job = KeyNames.jobOf(status.name());
        String key = KeyNames.keyOf(status.name());
        JobProblem reported = status.problem();
        boolean isActive = status.declared() || reported != null || runsElsewhere.test(status);
        List<Problem> problems = new ArrayList<>();
        if (reported != null) {
            problems.add(problem(reported, job, key));
        } else if (isActive && !status.declared()) {
            RunRecord last = status.lastRun();
            if (last != null && last.outcome().isFailure() && last.outcome() != Outcome.CANCELLED) {
                problems.add(failure(last).onJob(job, key, null));
            }
        }
        if (isActive && isRunningTooLong(status) && problems.stream().noneMatch(each -> each.kind() == Kind.JOB_HUNG)) {
            problems.add(Problem.of(
                            Kind.JOB_HUNG,
                            Severity.WARNING,
                            "its run is taking unusually long. If it hangs, cancel it with the action cancel-job",
                            status.runningSince())
                    .onJob(job, key, null));
        }
        if (isActive && status.paused()) {
            problems.add(paused(job, key));
        }
        return of(status, record, problems, isActive, null);
    }

    /** A keyed job has the problems of its keys and of its supplier. */
    static JobCheck ofKeyed(JobRecord record, KeyScan keys) {
        JobStatus status = keys.job();
        List<Problem> problems = new ArrayList<>(keys.problems());
        if (record.paused()) {
            problems.removeIf(problem -> problem.kind() == Kind.JOB_PAUSED);
            problems.add(paused(status.name(), null));
        }
        return of(status, record, problems, status.declared() || keys.isActive(), keys);
    }

    private static JobCheck of(
            JobStatus status, JobRecord record, List<Problem> problems, boolean isActive, @Nullable KeyScan keys) {
        problems.sort(Comparator.comparing(Problem::kind));
        JobState state = !problems.isEmpty()
                ? JobState.of(problems.get(0).kind())
                : !isActive ? JobState.UNDECLARED : status.runningSince() == null ? JobState.OK : JobState.RUNNING;
        return new JobCheck(
                KeyNames.jobOf(status.name()),
                KeyNames.keyOf(status.name()),
                status,
                record,
                List.copyOf(problems),
                state,
                keys);
    }

    private static Problem problem(JobProblem reported, String job, @Nullable String key) {
        Kind kind =
                switch (reported.reason()) {
                    case FAILED, TIMED_OUT, INTERRUPTED, SKIPPED -> Kind.JOB_FAILED;
                    case STILL_RUNNING, ABANDONED_RUNS -> Kind.JOB_HUNG;
                    case MISSED -> Kind.JOB_MISSED;
                    case INVALID_KEY -> Kind.KEY_INVALID;
                    case KEYS_NOT_LISTED -> Kind.SUPPLIER_FAILING;
                    case NO_LEADER,
                            NOT_DECLARED,
                            NOT_STARTED,
                            SCHEDULER_BUSY,
                            SCHEDULER_REJECTS,
                            ASYNC_QUEUED,
                            WAITING_FOR_NODE,
                            WRITE_FAILED -> Kind.JOB_OVERDUE;
                };
        return Problem.of(kind, Severity.ERROR, reported.message(), reported.since())
                .onJob(job, key, reported.reason());
    }

    private static Problem failure(RunRecord run) {
        return Problem.of(
                Kind.JOB_FAILED,
                Severity.ERROR,
                "its last run ended as " + run.outcome() + (run.error() == null ? "" : ". Error: " + run.error()),
                Instant.ofEpochMilli(run.claim().scheduledAt()));
    }

    private static Problem paused(String job, @Nullable String key) {
        return Problem.of(Kind.JOB_PAUSED, Severity.WARNING, "an operator has paused it", null)
                .onJob(job, key, null);
    }

    /** Without this rule, a hung nightly job would look healthy until the next night. */
    private static boolean isRunningTooLong(JobStatus status) {
        JobWait wait = status.waitingFor();
        if (status.running().compareTo(MIN_HUNG) < 0 || (wait != null && !wait.alive())) {
            return false;
        }
        long limit = status.runs().stream()
                .filter(run -> run.outcome() == Outcome.SUCCEEDED)
                .mapToLong(run -> HUNG_FACTOR * run.durationMillis())
                .max()
                .orElse(HUNG_WITHOUT_HISTORY.toMillis());
        return status.running().toMillis() > limit;
    }

    /** A job can be in several states, such as failed and paused. */
    boolean isIn(JobState wanted) {
        return state == wanted
                || (wanted == JobState.RUNNING && status.runningSince() != null)
                || problems.stream().anyMatch(problem -> JobState.of(problem.kind()) == wanted);
    }

    /** When the latest run started. */
    long lastStart() {
        if (keys != null) {
            return keys.latest().isEmpty() ? 0 : keys.latest().get(0).lastStart();
        }
        List<RunRecord> runs = status.runs();
        return runs.isEmpty() ? 0 : runs.get(runs.size() - 1).claim().startedAt();
    }

    long lastPassed() {
        List<PassedTimes> passed = record.passedTimes();
        return passed.isEmpty() ? 0 : passed.get(passed.size() - 1).last();
    }
}
