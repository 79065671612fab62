package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.report.JobCondition;
import io.omnipaxos.internal.jobs.report.KeyScan;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks jobs for problems. It keeps nothing: the keys of a job come from the {@link KeyScan} that all readers share. Thread-safe. */
public final class JobScan {

    private final ScheduledJobs jobs;
    private final Predicate<JobStatus> runsElsewhere;

    /** Creates a scan that judges only the jobs of this node. */
    public JobScan(ScheduledJobs jobs) {
        this(jobs, job -> false);
    }

    JobScan(ScheduledJobs jobs, Predicate<JobStatus> runsElsewhere) {
        this.jobs = jobs;
        this.runsElsewhere = runsElsewhere;
    }

    /** Describes each problem that has a {@link Reason} in one line, in the order of the jobs' names. */
    public List<String> describeProblems() {
        return all().stream()
                .filter(job -> job.status().declared())
                .flatMap(job -> job.problems().stream())
                .filter(problem -> problem.reason() != null)
                .map(JobScan::describe)
                .toList();
    }

    private static String describe(Problem problem) {
        String key = problem.key() == null ? "" : "/" + problem.key();
        String others = problem.count() == 1 ? "" : " (1 of " + problem.count() + " keys)";
        return problem.job() + key + others + ": " + problem.reason() + " since " + problem.since() + ": "
                + problem.message();
    }

    /** All jobs, without their keys. */
    List<JobCheck> all() {
        return jobs.all().stream().map(this::check).toList();
    }

    /** A job or key as it is now. Only the keys of a keyed job can come from an earlier scan. */
    Optional<JobCheck> find(String name) {
        return jobs.find(name).map(this::check);
    }

    private JobCheck check(JobStatus job) {
        JobRecord record = jobs.record(job.name());
        NodeJobs node = jobs.node();
        return node.keyedJob(job.name())
                .map(report -> JobCheck.ofKeyed(record, report.sum()))
                .orElseGet(() -> JobCheck.of(JobCondition.of(
                        job,
                        record,
                        node.unfinished().of(job.name()),
                        runsElsewhere,
                        node.clock().millis())))
                .with(node.unfinished().sum(job.name()));
    }
}
