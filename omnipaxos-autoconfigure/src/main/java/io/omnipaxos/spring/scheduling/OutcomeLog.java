package io.omnipaxos.spring.scheduling;

import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the first of a series of failed or skipped runs, and the success that ends the series. Spring's error handler logs each
 * exception, but names neither the job nor its time. Guarded by the job.
 */
final class OutcomeLog {

    private static final Logger LOGGER = LoggerFactory.getLogger(ScheduledJobs.class);

    private Outcome logged = Outcome.SUCCEEDED;

    void ended(String job, Claim claim, Outcome outcome) {
        if (outcome == logged) {
            return;
        }
        if (outcome == Outcome.SUCCEEDED) {
            logged = outcome;
            LOGGER.info("The job {} has succeeded again", job);
        } else if (outcome == Outcome.FAILED || outcome == Outcome.SKIPPED) {
            logged = outcome;
            Reason reason = outcome == Outcome.FAILED ? Reason.FAILED : Reason.SKIPPED;
            LOGGER.warn(
                    "The job {} did not succeed for {}: {}",
                    job,
                    Instant.ofEpochMilli(claim.scheduledAt()),
                    reason.text());
        }
    }
}
