package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Decides which parts of a job's past stay in its record. */
final class JobHistory {

    /** How many ended runs are kept. */
    static final int RUNS = 10;

    /** How many runs are kept if they overlap, or wait for a rerun. */
    static final int MAX_RUNS = 100;

    /** How many of the latest failures are kept from level 3, however many runs follow them. */
    static final int FAILURES = 3;

    /** How many ranges of missed times are kept, and how many ranges of skipped times. */
    static final int RANGES = 10;

    static final int MAX_MADE_UP = 1000;

    private JobHistory() {}

    /** Removes the oldest settled runs, except for the given number of failures. */
    static void trimRuns(List<RunRecord> runs, int failures) {
        List<RunRecord> keptFailures = new ArrayList<>(failures);
        int settled = 0;
        for (int i = runs.size() - 1; i >= 0; i--) {
            RunRecord run = runs.get(i);
            if (isSettled(run)) {
                settled++;
                if (run.outcome().isFailure() && keptFailures.size() < failures) {
                    keptFailures.add(run);
                } else if (settled > RUNS) {
                    runs.remove(i);
                }
            }
        }
        while (runs.size() > MAX_RUNS) {
            runs.remove(runs.stream()
                    .filter(run -> isSettled(run) && !keptFailures.contains(run))
                    .findFirst()
                    .orElse(runs.getFirst()));
        }
    }

    private static boolean isSettled(RunRecord run) {
        return !run.isRunning() && !run.rerunPending();
    }

    /** Adds times, or extends the schedule's latest range with them. Skipped times never displace missed ones. */
    static void addPassed(List<PassedTimes> passed, PassedTimes added, ScheduleRecord schedule, JobRecord job) {
        PassedTimes previous = passed.stream()
                .filter(times -> times.schedule().equals(schedule.key()))
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (previous != null && schedule.cron() && continues(previous, added, job)) {
            passed.remove(previous);
            passed.add(new PassedTimes(
                    previous.first(), added.last(), previous.count() + added.count(), added.reason(), schedule.key()));
            return;
        }
        passed.add(added);
        List<PassedTimes> sameKind = passed.stream()
                .filter(times -> times.reason().isMissed() == added.reason().isMissed())
                .toList();
        if (sameKind.size() > RANGES) {
            passed.remove(sameKind.getFirst());
        }
    }

    /** Each time within a range can be rerun, so a range must not grow over a time that any schedule has started. */
    private static boolean continues(PassedTimes previous, PassedTimes added, JobRecord job) {
        return previous.reason() == added.reason()
                && previous.last() < added.first()
                && job.schedules().stream()
                        .flatMap(schedule -> schedule.started().ranges().stream())
                        .noneMatch(range -> range.last() > previous.last() && range.first() < added.first());
    }

    /**
     * Trims the runs as from level 3, and returns the made-up times. A failure or a passed time can stay longer than the run that
     * made it up, and must not be rerun then.
     */
    static List<Long> trim(List<RunRecord> runs, List<PassedTimes> passed, List<Long> madeUpBefore) {
        List<Long> succeeded = new ArrayList<>(madeUpBefore);
        for (RunRecord run : runs) {
            if (run.outcome() == Outcome.SUCCEEDED) {
                succeeded.add(run.claim().scheduledAt());
            }
        }
        trimRuns(runs, FAILURES);
        while (true) {
            SortedSet<Long> madeUp = new TreeSet<>();
            for (Long time : succeeded) {
                if (looksUndone(time, runs, passed)) {
                    madeUp.add(time);
                }
            }
            if (madeUp.size() <= MAX_MADE_UP) {
                return new ArrayList<>(madeUp);
            }
            passed.remove(0);
        }
    }

    /** Every replica asks this several times for each run, so it uses no streams. */
    private static boolean looksUndone(long time, List<RunRecord> runs, List<PassedTimes> passed) {
        for (RunRecord run : runs) {
            if (run.outcome() != Outcome.SUCCEEDED && run.claim().scheduledAt() == time) {
                return true;
            }
        }
        for (PassedTimes times : passed) {
            if (times.spans(time)) {
                return true;
            }
        }
        return false;
    }
}
