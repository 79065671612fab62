package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.Turn;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The place of a run in the record of its job.
 *
 * @param id its sequence is 0 if the run is not claimed in the log
 * @param isRepeatedAfter whether the job starts such a run again
 * @param isAwaited whether the job has {@code waitForUnfinished}
 * @param jobRecord reads the current record
 * @param hasUnfinishedRun whether a time is listed as unfinished because of a run, which the record may no longer have
 */
public record RunIdentity(
        String job,
        Turn id,
        Claim claim,
        Predicate<Outcome> isRepeatedAfter,
        boolean isAwaited,
        Supplier<JobRecord> jobRecord,
        LongPredicate hasUnfinishedRun) {

    boolean isRecorded() {
        return id.sequence() != 0;
    }

    /** Whether an earlier run had the same time. */
    boolean repeatsTime() {
        return claim.attempt() > 1
                || (claim.trigger() == Trigger.MANUAL_RERUN && hasUnfinishedRun.test(claim.scheduledAt()))
                || jobRecord.get().runs().stream()
                        .anyMatch(run -> !run.id().equals(id) && run.claim().scheduledAt() == claim.scheduledAt());
    }

    /** Whether an operator has confirmed that a time runs again, or has asked to repeat a run that has reported its failure. */
    boolean isConfirmed() {
        return claim.schedule().equals(OpenTimes.AGAIN) || (claim.attempt() == 1 && repeatsFailure());
    }

    private boolean repeatsFailure() {
        return claim.trigger() == Trigger.MANUAL_RERUN
                && jobRecord.get().runs().stream()
                        .anyMatch(run -> run.claim().scheduledAt() == claim.scheduledAt()
                                && run.outcome().isFailure()
                                && run.outcome() != Outcome.INTERRUPTED);
    }

    /** A record without this run proves nothing, because the node may be replaying its log after a restart. */
    boolean isOnRecord(long time) {
        JobRecord record = jobRecord.get();
        return record.runs().stream().noneMatch(run -> run.id().equals(id))
                || record.mentions(time)
                || hasUnfinishedRun.test(time);
    }
}
