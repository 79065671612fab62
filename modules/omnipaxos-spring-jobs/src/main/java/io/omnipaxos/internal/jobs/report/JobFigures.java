package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the meters show of a job. A keyed job has the highest value of any key, so that one alert serves both kinds.
 *
 * @param overdue null if this node cannot tell, because it lacks the job or a current list of its keys
 * @param lastSuccess the start of the latest successful run in the history, or 0
 * @param problems the age of the oldest problem for each reason that occurs
 * @param keysByState each key counts in its worst state
 */
public record JobFigures(
        @Nullable Duration overdue,
        Duration running,
        int failures,
        boolean paused,
        long lastSuccess,
        Map<Reason, Duration> problems,
        Map<JobState, Integer> keysByState) {

    /** Describes a job without keys. */
    public static JobFigures of(JobStatus job, OpenTimes open) {
        JobProblem problem = job.problem();
        return new JobFigures(
                job.declared() ? job.overdue() : null,
                job.running(),
                JobReport.failures(job, open),
                job.paused(),
                OpenTimes.lastSuccess(job.runs()),
                problem == null ? Map.of() : Map.of(problem.reason(), problem.duration()),
                Map.of());
    }

    public int keys(JobState state) {
        return keysByState.getOrDefault(state, 0);
    }
}
