package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.jobs.runtime.CurrentRun;
import java.time.Instant;
import java.util.Optional;

/**
 * A run of a {@code @LeaderOnly @Scheduled} method.
 *
 * @param job the name of the job
 * @param scheduledTime when the run was due, regardless of when it started. For a cron schedule it is the same on every node,
 *     and a rerun keeps it, so it serves as an idempotency key together with the job's name
 */
public record ScheduledRun(String job, Instant scheduledTime) {

    /**
     * Returns the run that the calling thread belongs to. It follows the work to other threads as the fencing token does.
     *
     * @return empty if the method was called directly, or if {@code omnipaxos.scheduling.record-runs} is false. A test supplies
     *     a run with {@code TestJobs}
     */
    public static Optional<ScheduledRun> current() {
        return Optional.ofNullable(CurrentRun.KEY.get()).map(run -> new ScheduledRun(run.job(), run.scheduledTime()));
    }
}
