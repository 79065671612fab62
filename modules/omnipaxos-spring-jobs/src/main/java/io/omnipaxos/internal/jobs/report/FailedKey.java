package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.keys.CauseSignature;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RerunState;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key whose latest time has failed or was missed.
 *
 * @param run null if the time was missed
 * @param isRerunnable whether a rerun of all keys includes it
 */
public record FailedKey(
        String key,
        JobProblem.Reason reason,
        long time,
        @Nullable RunRecord run,
        boolean isRerunnable) {

    /** The log accepts a rerun also after a later run. So none is requested if such a run could be claimed before the request commits. */
    private static final long DUE_MILLIS = 2000;

    /**
     * Returns null if the record shows no failed or missed time.
     *
     * @param record the key's own, with its errors and without the pause of its job
     */
    static @Nullable FailedKey of(JobCondition key, JobRecord record, long now) {
        JobProblem problem = JobReport.lastTime(record.runs(), record, key.open(), Problems.Kind.KEYED, now);
        if (problem == null) {
            return null;
        }
        RunRecord run = null;
        long time = Schedule.LONG_AGO;
        if (problem.reason() == JobProblem.Reason.MISSED) {
            for (PassedTimes passed : record.passedTimes()) {
                if (passed.reason().isMissed() && passed.last() <= now + Schedule.CLOCK_TOLERANCE) {
                    time = Math.max(time, passed.last());
                }
            }
        } else {
            run = record.runs().stream()
                    .filter(ended -> !ended.isRunning())
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
            time = run.claim().scheduledAt();
        }
        Instant next = key.status().nextRun();
        boolean isBusy =
                key.status().runningSince() != null || (next != null && next.toEpochMilli() <= now + DUE_MILLIS);
        return new FailedKey(
                Objects.requireNonNull(KeyNames.keyOf(key.status().name())),
                problem.reason(),
                time,
                run,
                !isBusy && allowsRerun(record, time));
    }

    static boolean isFailed(JobRow key) {
        return key.isIn(JobState.FAILED) || key.isIn(JobState.MISSED);
    }

    private static boolean allowsRerun(JobRecord record, long time) {
        return record.rerunState(time) == RerunState.POSSIBLE
                && !record.paused()
                && !record.runRequested()
                && record.requestedReruns().isEmpty()
                && record.runs().stream()
                        .noneMatch(run -> run.isRunning()
                                || run.rerunPending()
                                || (run.outcome() == RunRecord.Outcome.SUCCEEDED
                                        && run.claim().scheduledAt() > time));
    }

    CauseSignature cause() {
        return run == null ? CauseSignature.MISSED : CauseSignature.of(key, run);
    }

    /** Whether it belongs to the cause with this id. */
    public boolean hasCause(String id) {
        CauseSignature cause = cause();
        return id.equals(cause.id()) || id.equals(cause.siteId());
    }
}
