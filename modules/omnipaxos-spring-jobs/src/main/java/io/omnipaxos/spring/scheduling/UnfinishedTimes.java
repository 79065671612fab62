package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cron times of a job that failed, timed out, were interrupted, missed or skipped behind a run, and have neither succeeded in a rerun nor been
 * dismissed.
 *
 * @param times the requested part of them, by name and then oldest first
 * @param count the number of all of them
 * @param dropped how many more were removed to bound the list, since all times were last dismissed
 * @param asOf stands for this state of the list in {@link ScheduledJobs#dismissUnfinished(String, long)}
 */
public record UnfinishedTimes(List<Time> times, long count, long dropped, long asOf) {

    /**
     * One unfinished time.
     *
     * @param name of the job, or {@code job/key}
     * @param reason {@code FAILED}, {@code TIMED_OUT}, {@code INTERRUPTED}, {@code MISSED} or {@code SKIPPED}
     * @param rerunning whether a rerun is waiting or in progress
     * @param attempt that of the time's latest run, or 0 if it has had none since an operator's request
     * @param nextAttempt when a retry is due, or null
     */
    public record Time(
            String name,
            Instant scheduledTime,
            JobProblem.Reason reason,
            boolean rerunning,
            int attempt,
            @Nullable Instant nextAttempt) {}
}
