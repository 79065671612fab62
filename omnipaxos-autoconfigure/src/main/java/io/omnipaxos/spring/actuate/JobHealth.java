package io.omnipaxos.spring.actuate;

import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds the jobs that do not run, and why. It leaves the status alone, because a late job must not restart its node. */
record JobHealth(@Nullable ScheduledJobs jobs) {

    private static final int LISTED_JOBS = 20;

    void check(HealthReport report) {
        if (jobs == null) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (JobStatus job : jobs.all()) {
            JobProblem problem = job.problem();
            if (problem != null) {
                problems.add(
                        job.name() + ": " + problem.reason() + " since " + problem.since() + ": " + problem.message());
            }
        }
        if (problems.size() > LISTED_JOBS) {
            List<String> rest = problems.subList(LISTED_JOBS, problems.size());
            String more = "and " + rest.size() + " more";
            rest.clear();
            problems.add(more);
        }
        if (!problems.isEmpty()) {
            report.withDetail("jobProblems", problems);
        }
    }
}
