package io.omnipaxos.spring.scheduling;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.Duration;
import java.util.List;

/**
 * Decides for how long a job needs no step, unless its record or its leadership changes. Its leader never sleeps past a due time.
 * Guarded by the job.
 */
final class JobSleep {

    /** The job needs every tick. */
    static final long NONE = Schedule.LONG_AGO;

    /** For a job that waits for the log or for another node. */
    private static final long WAIT_MILLIS = 1000;

    /** A queued run only needs to be deferred in time, which is rarely necessary more often. */
    private static final int QUEUED_STEPS_PER_GRACE_PERIOD = 10;

    /** Bounds the effect of a change that is not announced, such as a cancelled timer. */
    static final long SWEEP_MILLIS = 60_000;

    /** Times that need no precision are rounded to this, so that their jobs wake together. */
    private static final long ROUNDING_MILLIS = 100;

    private final Leadership leadership;
    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobRuns runs;
    private final OtherLeaders otherLeaders;
    private final JobPlanner planner;
    private final List<JobTimer> timers;
    private final long queuedMillis;

    private long expectedAt = Schedule.NEVER;
    private long behindSince = Schedule.NEVER;

    /**
     * What the ticker does with a job.
     *
     * @param until when it takes its next step, or {@link #NONE}
     * @param behindSince since when it may have a delay, or {@link Schedule#NEVER}
     */
    record Plan(long until, long behindSince) {}

    JobSleep(
            Leadership leadership,
            JobLeadership tenure,
            JobWriter writer,
            JobRuns runs,
            OtherLeaders otherLeaders,
            JobPlanner planner,
            List<JobTimer> timers,
            Duration gracePeriod) {
        this.queuedMillis =
                Math.max(WAIT_MILLIS, Math.min(SWEEP_MILLIS, gracePeriod.toMillis() / QUEUED_STEPS_PER_GRACE_PERIOD));
        this.leadership = leadership;
        this.tenure = tenure;
        this.writer = writer;
        this.runs = runs;
        this.otherLeaders = otherLeaders;
        this.planner = planner;
        this.timers = timers;
    }

    /** @param inTransition whether the job is being adopted, follows signs of life, or has timers that are being removed */
    Plan plan(JobRecord record, boolean inTransition) {
        long now = tenure.now();
        boolean active = runs.hasWork() || tenure.isDraining() || (inTransition && !writer.isBusy());
        boolean waiting = writer.isBusy() || timers.isEmpty() || otherLeaders.isComparing() || !hasKnownLeader();
        boolean queued = false;
        long due = Schedule.NEVER;
        for (JobTimer timer : timers) {
            ScheduleRecord schedule =
                    planner.isRecorded(timer) ? record.schedule(timer.schedule().key()) : null;
            active |= timer.isActive();
            waiting |= schedule == null && !timer.schedule().equals(KeySchedules.OFF);
            queued |= timer.isQueued();
            due = schedule == null ? due : Math.min(due, nextStep(timer.schedule(), schedule, record.paused()));
        }
        for (RunRecord run : record.runs()) {
            due = run.isRunning() && !tenure.isAdmitting()
                    ? Math.min(due, run.claim().startedAt())
                    : due;
        }
        if (!active && !waiting && !queued && due > now) {
            behindSince = Schedule.NEVER;
        } else if (behindSince > now) {
            long unwatched = Math.max(tenure.clockGapEnd(), now - JobWatch.PATIENCE_MILLIS);
            behindSince = Math.min(now, Math.max(expectedAt, unwatched));
        }
        expectedAt = due;
        long latest = rounded(now + (waiting ? WAIT_MILLIS : queued ? queuedMillis : SWEEP_MILLIS));
        return new Plan(active ? NONE : until(due, latest, waiting || queued), behindSince);
    }

    private long until(long due, long latest, boolean waiting) {
        if (tenure.isAdmitting()) {
            return due > tenure.now() ? Math.min(due, latest) : waiting ? latest : NONE;
        }
        // Another node only has to tell the watch that it is behind, unless the record shows the run before that.
        return behindSince == Schedule.NEVER ? Math.min(latest, rounded(due + JobWatch.PATIENCE_MILLIS)) : latest;
    }

    /** The leader of a paused job only passes over its times, which for a period happens when the next one is due. */
    private long nextStep(Schedule schedule, ScheduleRecord record, boolean paused) {
        long time = schedule.nextTime(record);
        if (!paused) {
            return time;
        } else if (!tenure.isAdmitting()) {
            return Schedule.NEVER;
        } else if (schedule instanceof PeriodicSchedule periodic) {
            return time + OverdueRule.millis(periodic.period());
        }
        return time > tenure.now() || schedule instanceof CronSchedule ? time : Schedule.NEVER;
    }

    /** A lease can return without an announcement. */
    private boolean hasKnownLeader() {
        return tenure.isAdmitting()
                || leadership
                        .leader()
                        .filter(leader -> leader.pid() != tenure.pid())
                        .isPresent();
    }

    private static long rounded(long time) {
        return time - Math.floorMod(time, ROUNDING_MILLIS);
    }
}
