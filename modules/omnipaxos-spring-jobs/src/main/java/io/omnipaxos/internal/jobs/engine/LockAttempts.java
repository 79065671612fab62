package io.omnipaxos.internal.jobs.engine;

import static io.omnipaxos.internal.jobs.engine.Schedule.LONG_AGO;

import io.omnipaxos.internal.jobs.engine.JobInput.LockTried.Result;
import io.omnipaxos.internal.jobs.engine.Schedule.Adjustment;
import io.omnipaxos.internal.jobs.engine.Schedule.Context;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times for which one timer of this node has tried an {@link ExternalLock}. The job's leader judges a cron time without a run by its
 * own timer: a time that the lock has refused is skipped, and one that it could not try runs late or is missed.
 */
final class LockAttempts {

    /** For how long a time is left to the timers of other nodes, and to their writes. */
    private static final long SETTLE_MILLIS = 2000;

    /** Covers the way from a timer to its lock, and the difference between the clocks of two nodes. */
    private static final long MARGIN_MILLIS = 500;

    private static final int LEFT_OUT_THRESHOLD = 3;

    private final Step step;
    private final int timer;
    private final Schedule schedule;
    private final long registeredAt;

    // The latest span in which the timer has left no time out, other than during its own attempts.
    private long triedFrom = LONG_AGO;
    private long triedUntil = LONG_AGO;

    private long failedAt = LONG_AGO;

    /** The time whose late attempt is on its way. */
    private long late = LONG_AGO;

    private long triedLate = LONG_AGO;

    private long leftOut = LONG_AGO;

    /** Stays at the threshold, so that the notice is emitted once. */
    private int leftOutSinceRun;

    LockAttempts(Step step, int timer, Schedule schedule, long registeredAt) {
        this.step = step;
        this.timer = timer;
        this.schedule = schedule;
        this.registeredAt = registeredAt;
    }

    void ended(JobInput.LockTried attempt, ExternalLock lock, ObservedRuns observed) {
        long now = step.view().now();
        late = attempt.late() ? LONG_AGO : late;
        if (!attempt.decided()) {
            failedAt = now;
        } else if (attempt.late()) {
            triedLate = attempt.time();
        } else {
            boolean continues = triedUntil != LONG_AGO
                    && triedFrom <= attempt.time()
                    && attempt.time() <= OverdueRule.timeAfter(schedule, triedUntil);
            triedFrom = continues ? triedFrom : attempt.time();
            triedUntil = Math.max(now, attempt.time());
        }
        if (lock.atLeastMillis() == 0 && leftOutSinceRun < LEFT_OUT_THRESHOLD) {
            countLeftOut(attempt, observed);
        }
    }

    /** Without a minimum duration, the lock alone lets a slower node repeat a short run, and a method with local state may depend on that. */
    private void countLeftOut(JobInput.LockTried attempt, ObservedRuns observed) {
        View view = step.view();
        if (attempt.result() == Result.RAN) {
            leftOutSinceRun = 0;
        } else if (attempt.result() == Result.LEFT_OUT
                && !attempt.late()
                && attempt.time() != leftOut
                && !view.record().paused()
                && observed.runsFor(attempt.time(), view.record())
                        .anyMatch(run -> run.claim().node() != view.pid())) {
            leftOut = attempt.time();
            if (++leftOutSinceRun == LEFT_OUT_THRESHOLD) {
                step.emit(new JobNotice.TimesLeftOut(leftOutSinceRun));
            }
        }
    }

    /** When the next attempt is due on this node, unless another node runs the job first. */
    long dueTime(List<RunRecord> runs) {
        long served = Math.max(triedUntil, failedAt);
        for (RunRecord run : runs) {
            boolean fromEnd = !(schedule instanceof PeriodicSchedule periodic) || periodic.fixedDelay();
            if (run.claim().isScheduled() && run.claim().startedAt() >= registeredAt) {
                served = Math.max(served, run.claim().startedAt() + (fromEnd ? Math.max(0, run.durationMillis()) : 0));
            }
        }
        return served == LONG_AGO && schedule instanceof PeriodicSchedule periodic
                ? registeredAt + OverdueRule.millis(periodic.initialDelay())
                : OverdueRule.timeAfter(schedule, Math.max(registeredAt, served));
    }

    /** Accounts for the leader's next time, or has it tried late. Returns null if the cursor stays. */
    @Nullable
    Adjustment account(
            ScheduleRecord record, Context context, JobLeadership tenure, ExternalLock lock, long gracePeriod) {
        if (!(schedule instanceof CronSchedule cron)) {
            return null;
        }
        long now = tenure.now();
        long time = cron.nextTime(record);
        if (cron.isCursorFromWrongClock(record, now)) {
            return Adjustment.moveTo(now);
        } else if (time <= now && context.shared().get().hasStarted(time)) {
            return Adjustment.moveTo(time);
        }
        long settled = now - SETTLE_MILLIS;
        if (time > settled || (time > registeredAt && tenure.gapEnd() > settled)) {
            return null;
        }
        JobRecord job = context.job();
        long untriedUntil = Math.min(now, Math.max(registeredAt, Math.max(failedAt, tenure.clockGapEnd())));
        long overtakenUntil = overtakenUntil(time, job, now);
        record Span(Reason reason, long until) {}
        for (Span span : List.of(
                new Span(Reason.PAUSED, job.paused() ? now : context.pausedUntil()),
                new Span(Reason.PREVIOUS_RUN, lockedUntil(time, job, lock, now)),
                new Span(Reason.DISABLED, takenByOtherUntil(job, lock)),
                time > untriedUntil
                        ? new Span(Reason.SCHEDULER_BUSY, overtakenUntil)
                        : new Span(
                                Reason.NO_LEADER,
                                Math.min(untriedUntil, missedUntil(time, overtakenUntil, now - gracePeriod))))) {
            if (time <= span.until()) {
                return cron.times()
                        .pass(
                                record,
                                Math.min(span.until(), settled),
                                span.reason(),
                                context.shared().get());
            }
        }
        if (time <= untriedUntil
                && time != late
                && Math.abs(now - Math.max(failedAt, tenure.clockGapEnd())) >= SETTLE_MILLIS) {
            tryLate(time, cron.times().after(now), job, lock, tenure);
        }
        return null;
    }

    /** A late run must not hold the lock when the next time is due. */
    private void tryLate(long time, long next, JobRecord job, ExternalLock lock, JobLeadership tenure) {
        long holds = Math.max(lock.atLeastMillis(), OverdueRule.longestSuccess(job.runs()));
        long deadline = Math.min(
                time + lock.maxDelayMillis(), Math.min(next, lock.nextTime().getAsLong()) - holds - MARGIN_MILLIS);
        if (tenure.isAdmitting() && tenure.now() <= deadline) {
            late = time;
            step.emit(new Effect.TryLate(timer, time, deadline));
        }
    }

    /** A time does not expire while it waits for a thread. */
    private long missedUntil(long time, long overtakenUntil, long expiredUntil) {
        return overtakenUntil >= time || time == late ? overtakenUntil : expiredUntil;
    }

    /** The instant before the next time that has run or was tried. The lock then no longer shows whether an earlier one has run. */
    private long overtakenUntil(long time, JobRecord job, long now) {
        long next = job.runs().stream()
                .map(RunRecord::claim)
                .filter(claim -> claim.isScheduled() && claim.scheduledAt() > time)
                .mapToLong(RunRecord.Claim::scheduledAt)
                .reduce(triedFrom > time ? triedFrom : Schedule.NEVER, Math::min);
        return next > now ? LONG_AGO : next - 1;
    }

    private long lockedUntil(long time, JobRecord job, ExternalLock lock, long now) {
        return job.runs().stream()
                .filter(run -> run.outcome() != RunRecord.Outcome.SKIPPED
                        && run.claim().startedAt() <= time)
                .mapToLong(run -> lock.heldUntil(run, now))
                .reduce(
                        Math.max(time == triedLate ? time : LONG_AGO, triedFrom <= time ? triedUntil : LONG_AGO),
                        Math::max);
    }

    /** Before this node started, nodes without the job may have run it, as after a rollback. */
    private static long takenByOtherUntil(JobRecord job, ExternalLock lock) {
        boolean isRecorded = job.runs().stream()
                .anyMatch(run -> Math.abs(run.claim().startedAt() - lock.takenAt()) <= MARGIN_MILLIS);
        return isRecorded ? LONG_AGO : lock.takenAt();
    }
}
