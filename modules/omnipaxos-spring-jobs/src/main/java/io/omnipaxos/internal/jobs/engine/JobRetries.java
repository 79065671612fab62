package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.internal.service.job.OpenTimes.Range;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RerunState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which unfinished time gets its next attempt. The leader requests the rerun as an operator would, but only when it has a thread
 * and nothing else is due. So a retry neither goes before a due time nor outlasts a pause or a dismissal.
 */
final class JobRetries {

    private final Step step;
    private final JobPolicy policy;
    private final JobWriter writer;

    JobRetries(Step step, JobPolicy policy, JobWriter writer) {
        this.step = step;
        this.policy = policy;
        this.writer = writer;
    }

    /** Returns the range whose attempt is due first, now or later, or null. */
    @Nullable
    Range next(JobRecord record) {
        Range next = null;
        for (Range range : step.view().openTimes().ranges()) {
            if (range.isRetried()
                    && (!record.paused() || range.retryAt() == Range.CHOSEN)
                    && (next == null || dueTime(range) < dueTime(next))
                    && isIdle(record.rerunState(range.first()))) {
                next = range;
            }
        }
        return next;
    }

    private static boolean isIdle(RerunState state) {
        return state == RerunState.POSSIBLE || state == RerunState.UNKNOWN;
    }

    /** A time beyond the delay comes from a clock that was ahead. */
    long dueTime(Range range) {
        long now = step.view().now();
        long delay = policy.retries().delayAfter(range.attempt());
        return range.retryAt() > now + delay + Schedule.CLOCK_TOLERANCE ? now : range.retryAt();
    }

    /** Writes the next command on the way to the claim of a time. The record accepts a request only for a time in its history. */
    void request(long time, JobRecord record, long token) {
        writer.write(
                record.mentions(time)
                        ? new JobCommand.RequestRerun(time)
                        : new JobCommand.Recall(time)
                                .response(
                                        writer.nextTurn(token),
                                        record.schedules().getFirst()),
                List.of());
    }

    /** Returns the number of the run that a requested rerun becomes. */
    int nextAttempt(long time) {
        Range range = step.view().openTimes().at(time);
        return range == null ? 1 : range.attempt() + 1;
    }

    /** Whether a time stands for a {@linkplain Range#isRepetition repetition}. */
    boolean isRepetition(long time) {
        Range range = step.view().openTimes().at(time);
        return range != null
                ? range.isRepetition()
                : step.view().record().runs().stream()
                        .anyMatch(run -> run.claim().scheduledAt() == time
                                && run.claim().schedule().equals(OpenTimes.AGAIN));
    }
}
