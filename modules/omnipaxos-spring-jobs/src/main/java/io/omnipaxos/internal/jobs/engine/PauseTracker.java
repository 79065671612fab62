package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.service.job.JobRecord;

/** Notes when an operator's pause ended. That can happen while the job has no leader, so each node does it for the time when it leads. */
public final class PauseTracker {

    private long seenAt;
    private long endedAt;

    /** The earliest reading since the clock was set back to before the end of the pause. Either reading may be the wrong one. */
    private long setBackTo;

    public PauseTracker() {
        this(new DormantJob());
    }

    PauseTracker(DormantJob past) {
        seenAt = past.pauseSeenAt;
        endedAt = past.pausedUntil;
        setBackTo = past.clockSetBackTo;
    }

    void save(DormantJob past) {
        past.pauseSeenAt = seenAt;
        past.pausedUntil = endedAt;
        past.clockSetBackTo = setBackTo;
    }

    /**
     * Follows the record.
     *
     * @param watchedUntil until when a change of the record would have been noticed
     */
    public void observe(JobRecord record, long now, long watchedUntil) {
        if (record.paused()) {
            seenAt = now;
            endedAt = Schedule.LONG_AGO;
        } else if (seenAt != Schedule.LONG_AGO) {
            // The command that resumes the job sets lastSeen. It is much older if this node is replaying its log.
            endedAt = Math.min(Math.max(seenAt, watchedUntil), record.lastSeen());
            seenAt = Schedule.LONG_AGO;
        }
        setBackTo = now < endedAt ? Math.min(setBackTo, now) : Schedule.NEVER;
    }

    /** Returns the end of the latest pause, which is now if that was not seen yet. */
    public long pausedUntil(long now) {
        if (seenAt != Schedule.LONG_AGO) {
            return now;
        }
        return now < endedAt ? Math.min(setBackTo, now) : endedAt;
    }
}
