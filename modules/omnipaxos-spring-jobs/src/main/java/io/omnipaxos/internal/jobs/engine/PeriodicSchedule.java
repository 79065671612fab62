package io.omnipaxos.internal.jobs.engine;

import io.omnipaxos.internal.service.job.JobCommand.Declared;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fixed rate or a fixed delay, which continues from the cluster's last run.
 *
 * @param fixedDelay whether the period counts from the end of a run instead of its start
 * @param staggered whether the job has an earlier schedule that differs only in its initial delay
 * @param keyed whether it belongs to a key, which has no timer that could run it without a record
 */
public record PeriodicSchedule(
        boolean fixedDelay, Duration period, Duration initialDelay, boolean staggered, boolean keyed)
        implements Schedule {

    /** A failover costs a shorter period little, and a record would cost it two writes per run. */
    private static final Duration MIN_RECORDED = Duration.ofSeconds(10);

    public PeriodicSchedule(boolean fixedDelay, Duration period, Duration initialDelay) {
        this(fixedDelay, period, initialDelay, false, false);
    }

    public static PeriodicSchedule ofKey(boolean fixedDelay, Duration period) {
        return new PeriodicSchedule(fixedDelay, period, Duration.ZERO, false, true);
    }

    /** Returns this schedule with a key that none of the job's earlier ones has, unless one of them is equal to it. */
    PeriodicSchedule distinctFrom(List<Schedule> earlier) {
        boolean isTaken = earlier.stream().anyMatch(other -> other.key().equals(key()) && !other.equals(this));
        return new PeriodicSchedule(fixedDelay, period, initialDelay, isTaken, keyed);
    }

    @Override
    public String key() {
        return (fixedDelay ? "fixedDelay " : "fixedRate ") + period + (staggered ? " after " + initialDelay : "");
    }

    @Override
    public boolean isRecorded() {
        return keyed || period.compareTo(MIN_RECORDED) >= 0;
    }

    /** After a cold start the first run is Spring's. A changed period counts from the job's last run. Neither has a missed past. */
    @Override
    public Declared declare(JobRecord job, Origin origin, Situation situation) {
        long lastRun = origin.lastUnrecorded();
        if (!origin.coldStart() && !staggered) {
            for (RunRecord run : job.runs()) {
                lastRun = run.claim().isScheduled()
                        ? Math.max(lastRun, run.claim().startedAt())
                        : lastRun;
            }
        }
        long first = lastRun == LONG_AGO ? origin.registeredAt() + millis(initialDelay) : lastRun + millis(period);
        boolean hasPast =
                first + millis(period) <= situation.now() || (first < situation.now() && isPassed(job, first));
        return new Declared(key(), false, hasPast ? situation.now() : first, origin.coldStart());
    }

    /** The former period may have reported the time as missed or skipped. */
    private static boolean isPassed(JobRecord job, long time) {
        return job.passedTimes().stream().anyMatch(passed -> passed.spans(time));
    }

    @Override
    public long nextTime(ScheduleRecord record) {
        return record.cursor();
    }

    @Override
    public long firedAt(long now) {
        return now;
    }

    @Override
    public @Nullable Adjustment adjustment(ScheduleRecord record, Situation situation, Context context) {
        long now = situation.now();
        if (record.cursor() > now + Math.max(millis(period), millis(initialDelay)) + CLOCK_TOLERANCE) {
            // From a time that has run, the next rule would move the cursor ahead again.
            long next = now + millis(period);
            return Adjustment.moveTo(runFor(next, context.job()) == null ? next : next + 1);
        }
        RunRecord started = runFor(record.cursor(), context.job());
        if (started != null) {
            // The cold start of a second leadership can reset the cursor to a time that the first one has started.
            long end = started.claim().startedAt() + Math.max(0, started.durationMillis());
            return Adjustment.moveTo((fixedDelay ? end : record.cursor()) + millis(period));
        }
        long afterRun = situation.busyUntil() + millis(period);
        // During a long run the cursor moves once per period, so that a successor does not find the job overdue.
        boolean isEarly = record.cursor() < afterRun && (!situation.running() || record.cursor() <= now);
        return fixedDelay && isEarly ? Adjustment.moveTo(afterRun) : passOverdue(record.cursor(), situation, context);
    }

    private @Nullable RunRecord runFor(long time, JobRecord job) {
        for (RunRecord run : job.runs()) {
            RunRecord.Claim claim = run.claim();
            if (claim.scheduledAt() == time
                    && claim.isScheduled()
                    && claim.schedule().equals(key())) {
                return run;
            }
        }
        return null;
    }

    /** Of several periods that are due, only the latest one runs. */
    private @Nullable Adjustment passOverdue(long first, Situation situation, Context context) {
        long until = situation.now() - millis(period);
        if (first > until) {
            return null;
        }
        Reason reason = Reason.SCHEDULER_BUSY;
        if (situation.paused()) {
            reason = Reason.PAUSED;
        } else if (first <= context.pausedUntil()) {
            reason = Reason.PAUSED;
            until = Math.min(until, context.pausedUntil());
        } else if (first <= situation.busyUntil() || situation.draining()) {
            reason = Reason.PREVIOUS_RUN;
        } else if (first <= situation.gapEnd() && !waitsForFirstThread(first, situation, context)) {
            reason = context.missedBecause(first);
            until = context.sameReasonUntil(first, until);
        }
        long count = (until - first) / millis(period) + 1;
        long last = first + (count - 1) * millis(period);
        return new Adjustment(last + millis(period), situation.now(), new PassedTimes(first, last, count, reason));
    }

    /** A new key is due as soon as it is listed, which is just before it has a holder. */
    private boolean waitsForFirstThread(long first, Situation situation, Context context) {
        return keyed && context.job().runs().isEmpty() && first + millis(period) > situation.gapEnd();
    }

    /** A fixed rate keeps its phase unless the run is overdue, in which case the runs that it replaces are not made up. */
    @Override
    public @Nullable Due due(JobRecord job, ScheduleRecord record, Situation situation) {
        long time = record.cursor();
        long now = situation.now();
        if (time > now || awaitsRerun(job, time, millis(period), now)) {
            return null;
        }
        // After a slow write, a run can be claimed before the later periods are passed over. Those must stay in the
        // record.
        boolean keepsPhase = !fixedDelay
                && (time > Math.max(situation.gapEnd(), record.deferredUntil()) || now - time >= millis(period));
        return new Due(time, Trigger.SCHEDULE, (keepsPhase ? time : now) + millis(period));
    }

    /** Applications write {@code Long.MAX_VALUE} for a job that runs once, or never. */
    private static long millis(Duration duration) {
        return duration.compareTo(Duration.ofMillis(NEVER)) > 0 ? NEVER : duration.toMillis();
    }
}
