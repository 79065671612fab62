package io.omnipaxos.internal.jobs.engine;

import org.jspecify.annotations.Nullable;

/**
 * All that a machine needs to remember while it has no run and no write in progress. A key spends most of its life in this form, which
 * takes a tenth of the machine's memory. Each field is described by the class that saves it.
 */
public final class DormantJob {

    // JobTimer
    @Nullable
    TimerSpec spec;

    int timer;
    JobTimer.Phase phase = JobTimer.Phase.IDLE;
    long registeredAt;
    long scheduledUntil = Schedule.LONG_AGO;
    long lastCatchUp = Schedule.LONG_AGO;
    boolean punctual;
    boolean queuedForRetry;

    // JobPlanner
    long delayWriteBegunAt = Schedule.NEVER;
    long slowWriteEndedAt = Schedule.LONG_AGO;
    long claimWindow;

    // JobLeadership
    View.Gap clockGap = View.Gap.NONE;
    long gapEnd = Schedule.LONG_AGO;
    long admittingSince = Schedule.LONG_AGO;
    long token;
    long pid;
    boolean admitting;
    boolean gapBegun;
    boolean sawLeader;
    boolean coldStart;
    boolean awaitsFirstLeader = true;

    // JobWriter and JobAdoption
    long sequence;
    boolean failing;
    long ownToken;
    boolean timersChanged;

    // PauseTracker
    long pauseSeenAt = Schedule.LONG_AGO;
    long pausedUntil = Schedule.LONG_AGO;
    long clockSetBackTo = Schedule.NEVER;

    // OtherLeaders
    long lackedSince = Schedule.NEVER;
    long lackedUntil = Schedule.LONG_AGO;

    // OverdueRule and JobSleep
    long declaredAt = Schedule.NEVER;
    long waitingSince = Schedule.NEVER;
    long expectedAt = Schedule.NEVER;
    long behindSince = Schedule.NEVER;

    /** See {@link JobMachine#behindSince}. */
    public long behindSince() {
        return behindSince;
    }
}
