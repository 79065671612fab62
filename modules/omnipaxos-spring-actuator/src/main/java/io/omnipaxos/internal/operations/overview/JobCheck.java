package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.jobs.report.JobCondition;
import io.omnipaxos.internal.jobs.report.JobRow;
import io.omnipaxos.internal.jobs.report.JobState;
import io.omnipaxos.internal.jobs.report.KeyScan;
import io.omnipaxos.internal.jobs.report.UnfinishedReport;
import io.omnipaxos.internal.operations.overview.Problem.Kind;
import io.omnipaxos.internal.operations.overview.Problem.Severity;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job or a key with its problems in the form of the pages.
 *
 * @param problems worst first
 * @param keyed null unless it is a keyed job
 *
 */
record JobCheck(
        JobStatus status,
        JobRecord record,
        JobRow row,
        List<Problem> problems,
        KeyScan.@Nullable Sum keyed,
        UnfinishedReport.Sum unfinished) {

    static JobCheck of(JobCondition job) {
        String name = job.status().name();
        JobRow row = job.row();
        List<Problem> problems = new ArrayList<>();
        if (job.problem() != null) {
            problems.add(problem(job.problem(), name));
        }
        if (row.isIn(JobState.PAUSED)) {
            problems.add(paused(name));
        }
        return new JobCheck(job.status(), job.record(), row, problems, null, UnfinishedReport.Sum.NONE);
    }

    /** A keyed job has the problems of its keys and of its supplier. */
    static JobCheck ofKeyed(JobRecord record, KeyScan.Sum keyed) {
        String job = keyed.status().name();
        List<Problem> problems = new ArrayList<>();
        for (KeyScan.Worst worst : keyed.keys().worst()) {
            problems.add(
                    problem(worst.problem(), KeyNames.jobName(job, worst.key())).times(worst.count()));
        }
        if (keyed.unlisted() != null) {
            problems.add(problem(keyed.unlisted(), job));
        }
        if (record.paused()) {
            problems.add(paused(job));
        } else if (keyed.row().isIn(JobState.PAUSED)) {
            Top<JobRow> keys =
                    Top.of(keyed.keys().rows().stream().filter(key -> key.isIn(JobState.PAUSED)), 1, JobRow.BY_NAME);
            keys.sorted().forEach(first -> problems.add(paused(first.name()).times(keys.seen())));
        }
        problems.sort(Comparator.comparing(Problem::kind));
        return new JobCheck(keyed.status(), record, keyed.row(), problems, keyed, UnfinishedReport.Sum.NONE);
    }

    /** Unfinished times are a problem of their own once no failure stands for them. */
    JobCheck with(UnfinishedReport.Sum times) {
        List<Problem> all = new ArrayList<>(problems);
        boolean isReported = row.isIn(JobState.FAILED) || row.isIn(JobState.MISSED);
        long count = times.count() + times.dropped();
        if (count > 0 && !isReported && row.state() != JobState.UNDECLARED) {
            String message = (count == 1 ? "1 earlier time is" : count + " earlier times are") + " unfinished. "
                    + (times.frequent() + times.infrequent() + times.dropped() == 0
                            ? "A retry follows"
                            : "Use rerun-unfinished or dismiss-unfinished");
            all.add(Problem.of(Kind.JOB_UNFINISHED, Severity.WARNING, message, null)
                    .onJob(KeyNames.jobOf(status.name()), KeyNames.keyOf(status.name()), null));
        }
        return new JobCheck(status, record, count > 0 ? row.withUnfinished() : row, all, keyed, times);
    }

    private static Problem problem(JobProblem reported, String name) {
        Reason reason = reported.reason();
        Kind kind = switch (JobState.of(reason)) {
            case FAILED -> Kind.JOB_FAILED;
            case HUNG -> Kind.JOB_HUNG;
            case MISSED -> Kind.JOB_MISSED;
            case INVALID -> reason == Reason.INVALID_KEY ? Kind.KEY_INVALID : Kind.SUPPLIER_FAILING;
            default -> Kind.JOB_OVERDUE;
        };
        Severity severity = reason == Reason.WAITING_FOR_NODE ? Severity.WARNING : Severity.ERROR;
        return Problem.of(kind, severity, reported.message(), reported.since())
                .onJob(KeyNames.jobOf(name), KeyNames.keyOf(name), reason);
    }

    private static Problem paused(String name) {
        return Problem.of(Kind.JOB_PAUSED, Severity.WARNING, "an operator has paused it", null)
                .onJob(KeyNames.jobOf(name), KeyNames.keyOf(name), null);
    }
}
