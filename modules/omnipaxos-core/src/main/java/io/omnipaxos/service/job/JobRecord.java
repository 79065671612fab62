package io.omnipaxos.service.job;

import io.omnipaxos.service.job.RunRecord.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows about one job.
 *
 * @param turn of the last command that a leader wrote
 * @param lastSeen when a leader last declared the job
 * @param runRequested whether an operator has asked for a run that has not started yet
 * @param runs the latest ones and, from feature level 3, the latest failures; oldest first
 * @param passedTimes the latest missed and skipped times, oldest first; empty below feature level 3
 * @param requestedReruns the times that an operator has asked to rerun and that have not started yet, in the order of the requests
 * @param madeUpTimes those of the failed and passed times in this record for which another run has succeeded
 */
public record JobRecord(
        Turn turn,
        long lastSeen,
        boolean paused,
        boolean runRequested,
        List<ScheduleRecord> schedules,
        List<RunRecord> runs,
        Totals totals,
        List<PassedTimes> passedTimes,
        List<Long> requestedReruns,
        List<Long> madeUpTimes) {

    /**
     * For the library only.
     *
     * @hidden
     */
    public static final int MAX_REQUESTED_RERUNS = 100;

    /**
     * Counts over the lifetime of the record.
     *
     * @param started runs that were claimed and not returned
     * @param interrupted those of them whose result is unknown
     * @param missed cron times that had no leader within the grace period
     * @param skipped cron times that passed during a run, a pause, or while the scheduler was busy
     */
    public record Totals(long started, long interrupted, long missed, long skipped) {

        /**
         * For the library only.
         *
         * @hidden
         */
        public Totals plus(long moreStarted, long moreInterrupted, long moreMissed, long moreSkipped) {
            return new Totals(
                    started + moreStarted, interrupted + moreInterrupted, missed + moreMissed, skipped + moreSkipped);
        }
    }

    /** The record of a job without a past. */
    public static final JobRecord EMPTY =
            new JobRecord(Turn.NONE, 0, false, false, List.of(), List.of(), new Totals(0, 0, 0, 0));

    public JobRecord {
        schedules = List.copyOf(schedules);
        runs = List.copyOf(runs);
        passedTimes = List.copyOf(passedTimes);
        requestedReruns = List.copyOf(requestedReruns);
        madeUpTimes = List.copyOf(madeUpTimes);
    }

    /** Creates a record with the parts of feature level 2. */
    public JobRecord(
            Turn turn,
            long lastSeen,
            boolean paused,
            boolean runRequested,
            List<ScheduleRecord> schedules,
            List<RunRecord> runs,
            Totals totals) {
        this(turn, lastSeen, paused, runRequested, schedules, runs, totals, List.of(), List.of(), List.of());
    }

    /** Whether neither a leader nor an operator has written anything. */
    public boolean isEmpty() {
        return equals(EMPTY);
    }

    public @Nullable ScheduleRecord schedule(String key) {
        for (ScheduleRecord schedule : schedules) {
            if (schedule.key().equals(key)) {
                return schedule;
            }
        }
        return null;
    }

    /** Whether the record has a run, a requested rerun or a passed range for a time. No other past time can run again. */
    public boolean mentions(long time) {
        return requestedReruns.contains(time)
                || runs.stream().anyMatch(run -> run.claim().scheduledAt() == time)
                || passedTimes.stream().anyMatch(times -> times.spans(time));
    }

    /** Whether a time can be rerun. The caller must check that a time within a passed range belongs to the schedule. */
    public RerunState rerunState(long time) {
        List<RunRecord> own =
                runs.stream().filter(run -> run.claim().scheduledAt() == time).toList();
        if (madeUpTimes.contains(time) || own.stream().anyMatch(run -> run.outcome() == Outcome.SUCCEEDED)) {
            return RerunState.SUCCEEDED;
        } else if (own.stream().anyMatch(RunRecord::isRunning)) {
            return RerunState.RUNNING;
        } else if (requestedReruns.contains(time)) {
            return RerunState.WAITING;
        } else if (!mentions(time)) {
            return RerunState.UNKNOWN;
        }
        return requestedReruns.size() < MAX_REQUESTED_RERUNS ? RerunState.POSSIBLE : RerunState.TOO_MANY;
    }

    /** The oldest interrupted run that waits to be run again. */
    public @Nullable RunRecord pendingRerun() {
        for (RunRecord run : runs) {
            if (run.rerunPending()) {
                return run;
            }
        }
        return null;
    }
}
