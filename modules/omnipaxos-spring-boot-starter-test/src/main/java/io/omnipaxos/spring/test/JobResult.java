package io.omnipaxos.spring.test;

import io.omnipaxos.service.job.RunRecord.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * How a run of {@link TestJobs} has ended.
 *
 * @param outcome what a run record would show, or {@link Outcome#SKIPPED} if this node does not lead
 * @param failure the job's exception, or the {@link io.omnipaxos.leadership.NotLeaderException} that prevented the run
 */
public record JobResult(Outcome outcome, @Nullable Throwable failure) {

    /** Throws an {@link AssertionError} with the failure as its cause, unless the run has succeeded. */
    public void assertSucceeded() {
        if (outcome != Outcome.SUCCEEDED) {
            throw new AssertionError(
                    "Expected the run to succeed, but its outcome is " + outcome
                            + (failure == null ? "" : ": " + failure),
                    failure);
        }
    }
}
