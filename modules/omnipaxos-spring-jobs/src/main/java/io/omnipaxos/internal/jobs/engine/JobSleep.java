package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.List;

/**
 * Decides for how long a job needs no step, unless its record or its leadership changes. Its leader never sleeps past a due time.
 */
final class JobSleep {

    /** The job needs every tick. */
    private static final long NONE = Effect.WakeAt.NEXT_TICK.time();

    /** For a job that waits for the log or for another node. */
    private static final long WAIT_MILLIS = 1000;

    /** A queued run only needs to be deferred in time, which is rarely necessary more often. */
    private static final int QUEUED_STEPS_PER_GRACE_PERIOD = 10;

    /** Bounds the effect of a change that is not announced, such as a cancelled timer. */
    private static final long SWEEP_MILLIS = 60_000;

    /** Times that need no precision are rounded to this, so that their jobs wake together. */
    private static final long ROUNDING_MILLIS = 100;

    private final Step step;

    private final JobLeadership tenure;
    private final JobWriter writer;
    private final JobRuns runs;
    private final OtherLeaders otherLeaders;
    private final JobPlanner planner;
    private final List<JobTimer> timers;
    private final long queuedMillis;

    /** The times of a job with an external lock are not due by its record. */
    private final boolean polls;

    private long expectedAt;
    private long behindSince;

    JobSleep(
            Step step,
            JobPolicy policy,
            JobLeadership tenure,
            JobWriter writer,
            JobRuns runs,
            OtherLeaders otherLeaders,
            JobPlanner planner,
            List<JobTimer> timers,
            DormantJob past) {
        this.step = step;

        this.tenure = tenure;
        this.writer = writer;
        this.runs = runs;
        this.otherLeaders = otherLeaders;
        this.planner = planner;
        this.timers = timers;
        this.polls = policy.externalLock() != null;
        this.queuedMillis = Math.clamp(policy.gracePeriod() / QUEUED_STEPS_PER_GRACE_PERIOD, WAIT_MILLIS, SWEEP_MILLIS);
        this.expectedAt = past.expectedAt;
        this.behindSince = past.behindSince;
    }

    void save(DormantJob past) {
        past.expectedAt = expectedAt;
        past.behindSince = behindSince;
    }

    /** Since when the job may have a delay, or {@link Schedule#NEVER}. */
    long behindSince() {
        return behindSince;
    }

    /**
     * Returns when the job takes its next step.
     *
     * @param inTransition whether the job is being adopted, or follows signs of life
     */
    long plan(JobRecord record, boolean inTransition) {
        long now = tenure.now();
        boolean active = runs.hasWork() || tenure.isDraining() || (inTransition && !writer.isBusy());
        boolean waiting =
                polls || writer.isBusy() || timers.isEmpty() || otherLeaders.isComparing() || !hasKnownLeader();
        boolean queued = false;
        long due = Schedule.NEVER;
        for (JobTimer timer : timers) {
            ScheduleRecord schedule =
                    planner.isRecorded(timer) ? record.schedule(timer.schedule().key()) : null;
            active |= timer.isActive();
            waiting |= schedule == null && !timer.schedule().equals(RequestOnlySchedule.OFF);
            queued |= timer.isQueued();
            if (schedule != null) {
                due = Math.min(due, nextStep(timer.schedule(), schedule, record.paused()));
            }
        }
        for (RunRecord run : record.runs()) {
            if (run.isRunning() && !tenure.isAdmitting()) {
                due = Math.min(due, run.claim().startedAt());
            }
        }
        if (!active && !waiting && !queued && due > now) {
            behindSince = Schedule.NEVER;
        } else if (behindSince > now) {
            long unwatched = Math.max(tenure.clockGapEnd(), now - JobMachine.PATIENCE_MILLIS);
            behindSince = Math.min(now, Math.max(expectedAt, unwatched));
        }
        expectedAt = due;
        long latest = rounded(now + (waiting ? WAIT_MILLIS : queued ? queuedMillis : SWEEP_MILLIS));
        OpenTimes.Range retry =
                tenure.isAdmitting() && !queued ? planner.retries().next(record) : null;
        if (retry != null) {
            long retryAt = planner.retries().dueTime(retry);
            latest = Math.min(latest, retryAt > now ? retryAt : rounded(now + WAIT_MILLIS));
        }
        return active ? NONE : until(due, latest, waiting || queued);
    }

    private long until(long due, long latest, boolean waiting) {
        if (tenure.isAdmitting()) {
            return due > tenure.now() ? Math.min(due, latest) : waiting ? latest : NONE;
        }
        // Another node only has to tell the watch that it is behind, unless the record shows the run before that.
        return behindSince == Schedule.NEVER ? Math.min(latest, rounded(due + JobMachine.PATIENCE_MILLIS)) : latest;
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
        if (tenure.isAdmitting()) {
            return true;
        }
        Leader leader = step.view().leader();
        return leader != null && leader.pid() != tenure.pid();
    }

    private static long rounded(long time) {
        return time - Math.floorMod(time, ROUNDING_MILLIS);
    }
}
