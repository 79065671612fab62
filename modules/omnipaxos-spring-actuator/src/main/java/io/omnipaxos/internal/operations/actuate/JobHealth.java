package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.operations.overview.JobScan;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;

/** Adds the jobs that do not run, and unfinished run-once work. It leaves the status alone, because a late job must not restart its node. */
final class JobHealth {

    private static final int LISTED_PROBLEMS = 20;

    private final @Nullable JobScan jobs;
    private final Supplier<List<String>> unfinishedRunOnce;

    JobHealth(@Nullable ScheduledJobs jobs, Supplier<List<String>> unfinishedRunOnce) {
        this.unfinishedRunOnce = unfinishedRunOnce;
        this.jobs = jobs == null ? null : new JobScan(jobs);
    }

    void check(Health.Builder report) {
        if (jobs != null) {
            list(report, "jobProblems", jobs.describeProblems());
        }
        list(report, "unfinishedRunOnce", unfinishedRunOnce.get());
    }

    private static void list(Health.Builder report, String detail, List<String> all) {
        List<String> problems = new ArrayList<>(all);
        if (problems.size() > LISTED_PROBLEMS) {
            List<String> rest = problems.subList(LISTED_PROBLEMS, problems.size());
            String more = "and " + rest.size() + " more";
            rest.clear();
            problems.add(more);
        }
        if (!problems.isEmpty()) {
            report.withDetail(detail, problems);
        }
    }
}
