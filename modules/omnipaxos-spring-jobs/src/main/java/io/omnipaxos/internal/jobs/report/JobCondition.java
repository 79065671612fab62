package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobStatus;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A job or a key as health, meters and pages judge it.
 *
 * @param problem that of the status, or that of the record if only other nodes declare the job
 * @param active false for a removed job, which has no problems
 */
public record JobCondition(
        JobStatus status,
        JobRecord record,
        OpenTimes open,
        @Nullable JobProblem problem,
        boolean active) {

    /**
     * Judges a status.
     *
     * @param runsElsewhere whether another node runs a job that this node lacks
     */
    public static JobCondition of(
            JobStatus status, JobRecord record, OpenTimes open, Predicate<JobStatus> runsElsewhere, long now) {
        if (status.declared() || status.problem() != null) {
            return new JobCondition(status, record, open, status.problem(), true);
        }
        return runsElsewhere.test(status)
                ? new JobCondition(
                        status,
                        record,
                        open,
                        JobReport.ofUndeclared(record, open, KeyNames.isKey(status.name()), now),
                        true)
                : new JobCondition(status, record, open, null, false);
    }

    public JobRow row() {
        int conditions = problem == null ? 0 : JobState.of(problem.reason()).bit();
        if (active && status.paused()) {
            conditions |= JobState.PAUSED.bit();
        }
        if (active && status.runningSince() != null) {
            conditions |= JobState.RUNNING.bit();
        }
        if (active && (!open.ranges().isEmpty() || open.dropped() > 0)) {
            conditions |= JobState.UNFINISHED.bit();
        }
        List<RunRecord> runs = status.runs();
        List<PassedTimes> passed = record.passedTimes();
        return JobRow.of(
                status,
                active,
                conditions,
                runs.isEmpty() ? 0 : runs.getLast().claim().startedAt(),
                passed.isEmpty() ? 0 : passed.getLast().last());
    }
}
