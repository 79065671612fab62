package io.omnipaxos.internal.jobs.engine;

import static io.omnipaxos.internal.jobs.engine.Schedule.LONG_AGO;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.Turn;
import java.util.HashMap;
import java.util.Map;

/** Follows the runs of a cron schedule in the record, which also covers work that continues on other threads. Not thread-safe. */
final class PreviousRuns {

    /** When each run was last seen in progress. Unlike its recorded duration, this includes the time in an executor's queue. */
    private final Map<Turn, Long> lastSeen = new HashMap<>();

    /**
     * The run that started last.
     *
     * @param backlogSince the time of the first of the runs that have followed each other without a break, up to this one
     * @param end now while it is running
     * @param slow whether a current run, or the last one that ended, has taken as long as the interval to the next time. Such a job cannot work
     *     off a backlog, and overlaps itself even when it is on time, if its scheduler allows that
     */
    record Latest(long backlogSince, long startedAt, long end, boolean running, boolean slow) {

        /**
         * Whether a due time must wait for this run. The times of a gap run one at a time. Any other time waits at most until the run
         * has lasted for one interval, so that runs overlap only if they would also have overlapped without a delay.
         */
        boolean holdsBack(long time, long gapEnd) {
            return running && (!slow || time <= Math.min(gapEnd, startedAt));
        }

        /** Whether a time has waited behind the late runs that follow a gap. */
        boolean hasDelayed(long time, long gapEnd) {
            return time <= startedAt || (time <= end && backlogSince <= gapEnd);
        }
    }

    void observe(JobRecord job, long now) {
        for (RunRecord run : job.runs()) {
            if (run.isRunning() && lastSeen.put(run.id(), now) == null) {
                lastSeen.keySet()
                        .retainAll(job.runs().stream().map(RunRecord::id).toList());
            }
        }
    }

    Latest latest(CronTimes times, JobRecord job, long now) {
        RunRecord latest = null;
        long endedAfter = 0;
        long runningSince = now;
        long backlogSince = LONG_AGO;
        for (RunRecord run : job.runs()) {
            Claim claim = run.claim();
            // A run that started in the future did so under a wrong clock.
            if (claim.isScheduled() && claim.schedule().equals(times.key()) && claim.startedAt() <= now) {
                if (latest == null || claim.scheduledAt() > latest.claim().startedAt() + duration(latest)) {
                    backlogSince = claim.scheduledAt();
                }
                latest = run;
                endedAfter = run.isRunning() ? endedAfter : duration(run);
                runningSince = run.isRunning() ? Math.min(runningSince, claim.startedAt()) : runningSince;
            }
        }
        if (latest == null) {
            return new Latest(LONG_AGO, LONG_AGO, LONG_AGO, false, false);
        }
        Claim claim = latest.claim();
        long end = latest.isRunning() ? now : Math.min(now, claim.startedAt() + endedAfter);
        long interval = times.after(claim.scheduledAt()) - claim.scheduledAt();
        boolean slow = Math.max(endedAfter, now - runningSince) >= interval;
        return new Latest(backlogSince, claim.startedAt(), end, latest.isRunning(), slow);
    }

    private long duration(RunRecord run) {
        long seen = lastSeen.getOrDefault(run.id(), LONG_AGO) - run.claim().startedAt();
        return Math.max(0, Math.max(seen, run.durationMillis()));
    }
}
