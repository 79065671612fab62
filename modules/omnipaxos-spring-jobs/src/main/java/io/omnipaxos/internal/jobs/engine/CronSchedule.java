package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * A cron expression. Times that fell into a gap between leaders are each run or missed, in order and one at a time. The times behind
 * them follow while the job catches up. Other times follow Spring's rules: those that pass during a run are skipped, and a busy
 * scheduler runs the job once, late.
 *
 * <p>Leaders with and without the adjustment for {@link DaylightSaving} share one cursor. Each time that only one of them has is left
 * out without a report if the other one leads at that time.
 */
public final class CronSchedule implements Schedule {

    private static final long MIN_DEFERRAL_MILLIS = 500;

    private final CronTimes times;

    private final boolean overlaps;
    private final boolean keyed;

    /** The times of a leader with Spring's rule, or null if all leaders have the same times. */
    private final @Nullable CronTimes springTimes;

    private final long returnedAt;

    /**
     * Creates the schedule of a method.
     *
     * @param overlaps whether the scheduler starts every time on a new thread, and so skips none
     */
    public CronSchedule(String expression, ZoneId zone, DaylightSaving rule, boolean overlaps, Times.Parser parser) {
        this.times = new CronTimes(expression, zone, rule, parser);
        this.overlaps = overlaps;
        this.keyed = false;
        this.springTimes = times.isAdjusted() ? CronTimes.ofKey(times.key(), DaylightSaving.SPRING, parser) : null;
        this.returnedAt = LONG_AGO;
    }

    private CronSchedule(CronTimes timesOfKey, long returnedAt) {
        this.times = timesOfKey;
        this.overlaps = false;
        this.keyed = true;
        this.springTimes = null;
        this.returnedAt = returnedAt;
    }

    /** Returns the schedule of a key, which begins when it is listed, and whose due time may wait long for a thread. */
    public static CronSchedule ofKey(String expression, ZoneId zone, Times.Parser parser) {
        return new CronSchedule(new CronTimes(expression, zone, DaylightSaving.KEY, parser), LONG_AGO);
    }

    /** Returns the schedule of a key that was absent until this time. Its latest time still runs, so that a brief absence loses no rare time. */
    public CronSchedule returnedAt(long time) {
        return new CronSchedule(times, time);
    }

    public CronTimes times() {
        return times;
    }

    @Override
    public String key() {
        return times.key();
    }

    @Override
    public boolean isRecorded() {
        return true;
    }

    /**
     * A new schedule has no missed past. Without an earlier cron record it also leaves out the times before this leadership, which
     * the former leader may have run under another name or without a record.
     */
    @Override
    public Declared declare(JobRecord job, Origin origin, Situation situation) {
        ScheduleRecord known = job.schedule(key());
        if (known != null
                && wasLeftOut(job, nextTime(known))
                && nextTime(known) < situation.now() - situation.gracePeriod()) {
            return new Declared(key(), true, nextTime(known), true);
        }
        long registered = Math.min(origin.registeredAt(), situation.now());
        long cursor = Math.max(registered, situation.now() - situation.gracePeriod());
        if (!keyed && !origin.coldStart() && job.schedules().stream().noneMatch(ScheduleRecord::cron)) {
            cursor = Math.max(cursor, situation.gapEnd());
        }
        return new Declared(key(), true, Math.max(cursor, origin.lastUnrecorded()), false);
    }

    @Override
    public long nextTime(ScheduleRecord record) {
        return times.firstUnstarted(record, record.cursor());
    }

    @Override
    public long expectedTime(JobRecord job, ScheduleRecord record) {
        long time = nextTime(record);
        return wasLeftOut(job, time) ? times.firstUnstarted(record, time) : time;
    }

    /** Whether the job's last leader has Spring's rule, and therefore does not have this time. */
    private boolean wasLeftOut(JobRecord job, long time) {
        return springTimes != null
                && time != NEVER
                && DaylightSaving.of(key(), job, keyed) == DaylightSaving.SPRING
                && !springTimes.includes(time);
    }

    /**
     * Moves the cursor past a repeated local time, which a node with Spring's rule would run or report as missed. The job takes a step at
     * least once within the tolerance, so that happens before the time is due.
     */
    private @Nullable Adjustment passRepeated(ScheduleRecord record, long next, long now) {
        long repeated = springTimes == null ? NEVER : springTimes.firstUnstarted(record, record.cursor());
        return repeated < next && repeated <= now + CLOCK_TOLERANCE ? Adjustment.moveTo(Math.max(repeated, now)) : null;
    }

    /** Whether the cursor is in the future, and hides a time that has not started. */
    boolean isCursorFromWrongClock(ScheduleRecord record, long now) {
        return record.cursor() > now + CLOCK_TOLERANCE && times.firstUnstarted(record, now) <= record.cursor();
    }

    /** A timer can fire slightly before the wall clock reaches its time. */
    @Override
    public long firedAt(long now) {
        long limit = now + 100;
        for (long reach = 1000; reach < now; reach *= 16) {
            if (times.after(limit - reach) <= limit) {
                return times.latest(limit - reach, limit);
            }
        }
        return now;
    }

    @Override
    public @Nullable Adjustment adjustment(ScheduleRecord record, Situation situation, Context context) {
        long now = situation.now();
        if (!keyed) {
            // A key would forget this whenever it is dormant.
            situation.runs().observe(context.job(), now);
        }
        if (isCursorFromWrongClock(record, now)) {
            return Adjustment.moveTo(now);
        }
        long time = nextTime(record);
        if (time > now) {
            return passRepeated(record, time, now);
        }
        if (context.shared().get().hasStarted(time)) {
            return new Adjustment(time, record.deferredUntil(), null);
        }
        long pausedUntil = situation.paused() ? now : Math.min(now, context.pausedUntil());
        if (time <= pausedUntil) {
            return pass(record, pausedUntil, Reason.PAUSED, context);
        }
        if (time < returnedAt && times.after(time) <= returnedAt) {
            return pass(record, times.latest(time, returnedAt) - 1, Reason.DISABLED, context);
        }
        PreviousRuns.Latest previous = situation.runs().latest(times, context.job(), now);
        boolean catchesUp = !previous.slow()
                && now - time <= situation.gracePeriod()
                // Keys that share too few threads would never be on time again, and would keep the others waiting.
                && (!keyed || now - situation.gapEnd() <= situation.gracePeriod())
                && (overlaps || previous.hasDelayed(time, situation.gapEnd()));
        if (time <= situation.busyUntil() && situation.skipsWhileBusy() && !catchesUp) {
            return pass(record, situation.busyUntil(), Reason.PREVIOUS_RUN, context);
        }
        if (time > situation.gapEnd() && time <= previous.startedAt() && !catchesUp) {
            return pass(record, previous.startedAt(), Reason.PREVIOUS_RUN, context);
        }
        if (isExpired(time, record, situation)) {
            if (keyed && times.after(time) > now && time <= context.batchUntil().getAsLong()) {
                // It was waiting behind other keys when the gap began.
                return new Adjustment(record.cursor(), now, null);
            }
            long last = times.latest(record.cursor(), Math.min(situation.gapEnd(), now - situation.gracePeriod() - 1));
            boolean ranElsewhere =
                    last <= context.runElsewhereUntil() && context.missedBecause(last) == Reason.NOT_DECLARED;
            long until = situation.mayCatchUp() && !ranElsewhere ? last - 1 : last;
            if (time <= until) {
                return pass(record, context.sameReasonUntil(time, until), context.missedBecause(time), context);
            }
        } else if (time <= Math.min(context.runElsewhereUntil(), situation.gapEnd())
                && !wasDeferred(time, record, situation)) {
            return pass(record, Math.min(context.runElsewhereUntil(), situation.gapEnd()), Reason.DISABLED, context);
        } else if (time > situation.gapEnd() && !catchesUp && !situation.draining() && times.after(time) <= now) {
            long until = times.latest(time, now) - 1;
            return time <= previous.end()
                    ? pass(record, Math.min(until, previous.end()), Reason.PREVIOUS_RUN, context)
                    : pass(record, until, Reason.SCHEDULER_BUSY, context);
        }
        // The keys that have started since its time show the next holder that this one was waiting behind them.
        boolean isWitnessed = time <= context.lastKeyStart() && times.after(time) > now;
        return isWitnessed ? null : deferral(time, record, situation, previous);
    }

    @Override
    public @Nullable Due due(JobRecord job, ScheduleRecord record, Situation situation) {
        long time = nextTime(record);
        long now = situation.now();
        return time > now
                        || situation.runs().latest(times, job, now).holdsBack(time, situation.gapEnd())
                        || awaitsRerun(job, time, times.after(time) - time, now)
                ? null
                : new Due(time, isExpired(time, record, situation) ? Trigger.CATCH_UP : Trigger.SCHEDULE, time);
    }

    /** The latest time of a key does not expire while it waits behind other keys. */
    private boolean isExpired(long time, ScheduleRecord record, Situation situation) {
        if (time > situation.gapEnd()) {
            return false;
        }
        long until = keyed && times.after(time) > situation.now() ? situation.gapEnd() : situation.now();
        return waitingSince(time, record, situation) < until - situation.gracePeriod();
    }

    private static long waitingSince(long time, ScheduleRecord record, Situation situation) {
        boolean fromWrongClock = record.deferredUntil() > situation.now() + situation.gracePeriod() + CLOCK_TOLERANCE;
        return fromWrongClock ? time : Math.max(time, record.deferredUntil());
    }

    /** Tells the next leader that a time has waited for a drain or for a scheduler thread, which is no gap. */
    private @Nullable Adjustment deferral(
            long time, ScheduleRecord record, Situation situation, PreviousRuns.Latest previous) {
        long step = deferralStep(situation);
        boolean waitedForRun =
                !previous.running() || (!situation.draining() && previous.holdsBack(time, situation.gapEnd()));
        long busyUntil = Math.max(situation.busyUntil(), waitedForRun ? previous.end() : LONG_AGO);
        // A time usually starts right after a gap. During a drain it cannot, and might expire within one step.
        long gapEnd = situation.draining() && !isExpired(time, record, situation) ? LONG_AGO : situation.gapEnd();
        long since = Math.max(waitingSince(time, record, situation), Math.max(busyUntil, gapEnd));
        return situation.running() || situation.now() - since < step
                ? null
                : new Adjustment(record.cursor(), situation.now() + step, null);
    }

    /** Whether a leader with the job has written a deferral after this time, and so meant to run it. */
    private boolean wasDeferred(long time, ScheduleRecord record, Situation situation) {
        return waitingSince(time, record, situation) - time >= deferralStep(situation);
    }

    private long deferralStep(Situation situation) {
        return Math.max(MIN_DEFERRAL_MILLIS, situation.gracePeriod() / (keyed ? 4 : 10));
    }

    private Adjustment pass(ScheduleRecord record, long until, Reason reason, Context context) {
        return times.pass(record, until, reason, context.shared().get());
    }
}
