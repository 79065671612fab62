package io.omnipaxos.internal.jobs.runtime;

/** What a node counts for each job. Each constant of the public {@code ScheduledJobs.Event} reads the counter of the same name. */
public enum JobCounter {
    SUCCEEDED,
    FAILED,
    INTERRUPTED,
    MISSED,
    SKIPPED,
    TIMED_OUT,
    CANCELLED,
    RETRIED
}
