package io.omnipaxos.internal.service.job;

import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.internal.service.job.JobCommand.Adopt;
import io.omnipaxos.internal.service.job.JobCommand.Advance;
import io.omnipaxos.internal.service.job.JobCommand.Dismiss;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.Remove;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.internal.service.job.OpenTimes.Range;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RerunState;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives the unfinished times of all jobs from the commands that their records accept. It needs no writes of its own, and no
 * {@linkplain JobRules rule} depends on it, so a node without it has the same records. One thread writes, and any thread reads.
 *
 * <p>A snapshot of such a node has only the histories, so a table is complete only {@linkplain #completeFrom from an index}. That matters
 * for safety: a run deletes the stored commit of each time that is neither in the history nor in its node's table, and a rerun would then
 * commit again. So the commands of a run carry that index, and every node drops the times that the run's node may not know.
 */
final class OpenTimeTable {

    /** In place of an index: for a writer without the table, and until the first command after a snapshot without it. */
    static final long INCOMPLETE = Long.MAX_VALUE;

    static final int MAX_RANGES = 100;

    /** They must fit into the heap that is budgeted for a key. */
    static final int MAX_RANGES_OF_KEY = 10;

    private final JobService.Schedules schedules;
    private final SortedMap<String, OpenTimes> byName = new ConcurrentSkipListMap<>();

    /** The same times. Each command of a run reads them, and a search among thousands of keys is slow. */
    private final Map<String, OpenTimes> hashed = Collections.synchronizedMap(new LinkedHashMap<>());

    private volatile long completeFrom;

    OpenTimeTable(JobService.Schedules schedules, long completeFrom) {
        this.schedules = schedules;
        this.completeFrom = completeFrom;
    }

    OpenTimes get(String name) {
        return hashed.getOrDefault(name, OpenTimes.NONE);
    }

    SortedMap<String, OpenTimes> view() {
        return byName;
    }

    /** The digit 0 follows the slash. */
    SortedMap<String, OpenTimes> ofKeys(String job) {
        return byName.subMap(KeyNames.jobName(job, ""), job + "0");
    }

    boolean has(String name, long time, JobRecord record) {
        OpenTimes times = get(name);
        return !without(name, times, time, record).equals(times);
    }

    long completeFrom() {
        return completeFrom;
    }

    void put(String name, OpenTimes times) {
        if (times.equals(OpenTimes.NONE)) {
            byName.remove(name);
            hashed.remove(name);
        } else {
            String shared = name.intern();
            OpenTimes kept = times.newest(KeyNames.isKey(name) ? MAX_RANGES_OF_KEY : MAX_RANGES);
            hashed.put(shared, kept);
            byName.put(shared, kept);
        }
    }

    /** Lists the unfinished times in a history. */
    void addHistory(String name, JobRecord record) {
        OpenTimes times = OpenTimes.NONE;
        for (PassedTimes passed : record.passedTimes()) {
            times = passed.reason().isMissed() ? passed(times, passed, record, 0) : times;
        }
        for (RunRecord run : record.runs()) {
            times = ended(name, times, run.claim(), Outcome.RUNNING, run.outcome(), record, 0);
        }
        for (long time : record.madeUpTimes()) {
            times = without(name, times, time, record);
        }
        put(name, times);
    }

    /** @param writerCompleteFrom the {@link #completeFrom} of the node that wrote the command */
    void accepted(
            String name, JobCommand command, JobRecord before, JobRecord after, long index, long writerCompleteFrom) {
        if (completeFrom == INCOMPLETE) {
            completeFrom = index - 1;
        }
        OpenTimes former = get(name);
        OpenTimes times = command instanceof Remove ? OpenTimes.NONE : former;
        if (command instanceof Advance advance && advance.passed() != null) {
            times = passed(times, advance.passed(), after, index);
        }
        if (command instanceof Advance advance && advance.to() < advance.from()) {
            // A clock was ahead, so these times are still to come.
            times = times.rewound(advance.schedule(), advance.to(), key -> schedules.nextTime(name, after, key));
        }
        for (RunRecord run : before.runs()) {
            Outcome outcome = newOutcome(run, command);
            if (outcome != null) {
                times = ended(name, times, run.claim(), run.outcome(), outcome, after, index);
                times = keepLastSuccess(times, before, after);
            }
        }
        if ((command instanceof Start || command instanceof Finish)
                && !times.ranges().isEmpty()) {
            times = times.drop(range -> range.index() <= writerCompleteFrom && !after.mentions(range.first()));
        }
        if (!times.equals(former)) {
            put(name, times);
        }
    }

    private static @Nullable Outcome newOutcome(RunRecord run, JobCommand command) {
        if (command instanceof Finish finish && finish.run().equals(run.id())) {
            return finish.outcome();
        }
        return command instanceof Adopt adopt
                        && run.isRunning()
                        && run.id().token() != adopt.turn().token()
                ? Outcome.INTERRUPTED
                : null;
    }

    private static OpenTimes passed(OpenTimes times, PassedTimes passed, JobRecord record, long index) {
        boolean isOpen = passed.count() > 0 && (passed.reason().isMissed() || isDisplaced(passed, record));
        String cron = isOpen ? cronKey(passed.schedule(), record) : null;
        return cron == null
                ? times
                : times.plus(new Range(cron, passed.first(), passed.last(), passed.count(), null, index));
    }

    /** An operator's reruns go before the due times. Making up for one time must not silently cost another. */
    private static boolean isDisplaced(PassedTimes skipped, JobRecord record) {
        return (skipped.reason() == PassedTimes.Reason.PREVIOUS_RUN
                        || skipped.reason() == PassedTimes.Reason.SCHEDULER_BUSY)
                && record.runs().stream()
                        .filter(run -> run.claim().trigger() == Trigger.MANUAL_RERUN)
                        .anyMatch(run ->
                                run.isRunning() || run.claim().startedAt() + run.durationMillis() >= skipped.first());
    }

    private OpenTimes ended(
            String name, OpenTimes times, Claim claim, Outcome former, Outcome outcome, JobRecord record, long index) {
        long time = claim.scheduledAt();
        if (outcome == Outcome.SUCCEEDED) {
            return without(name, times, time, record);
        }
        String cron = leavesOpen(outcome) ? cronKey(claim.schedule(), record) : null;
        // The time of an extra run is never a whole second.
        boolean isCronTime = claim.trigger() != Trigger.MANUAL && (claim.isScheduled() || time % 1000 == 0);
        // A late report of a run does not undo a dismissal.
        boolean wasDismissed = leavesOpen(former) && !times.hasRun(time);
        return cron == null || !isCronTime || wasDismissed || record.rerunState(time) == RerunState.SUCCEEDED
                ? times
                : without(name, times, time, record).plus(new Range(cron, time, time, 1, outcome, index));
    }

    private static boolean leavesOpen(Outcome outcome) {
        return outcome.isFailure() && outcome != Outcome.CANCELLED;
    }

    /** Returns null for a period. The run of an adopted method may name none of its schedules. */
    private static @Nullable String cronKey(String schedule, JobRecord record) {
        if (schedule.startsWith("fixed")) {
            return null;
        }
        ScheduleRecord named = record.schedule(schedule);
        return named != null && named.cron()
                ? named.key()
                : record.schedules().stream()
                        .filter(ScheduleRecord::cron)
                        .map(ScheduleRecord::key)
                        .findFirst()
                        .orElse(null);
    }

    private OpenTimes without(String name, OpenTimes times, long time, JobRecord record) {
        return times.ranges().isEmpty()
                ? times
                : times.without(time, schedule -> schedules.nextTime(name, record, schedule));
    }

    /** Stores the last success only while the history lacks one, so that a healthy key needs no entry. */
    private static OpenTimes keepLastSuccess(OpenTimes times, JobRecord before, JobRecord after) {
        long kept = OpenTimes.lastSuccess(after.runs()) != 0
                ? 0
                : Math.max(times.lastSuccess(), OpenTimes.lastSuccess(before.runs()));
        return kept == times.lastSuccess() ? times : times.withLastSuccess(kept);
    }

    /** Returns whether it has changed anything. */
    boolean dismiss(String name, Dismiss command, JobRecord record) {
        OpenTimes former = get(name);
        Long time = command.time();
        put(
                name,
                time == null
                        ? OpenTimes.NONE.withLastSuccess(former.lastSuccess())
                        : without(name, former, time, record));
        boolean changed = !get(name).equals(former);
        if (time == null && !KeyNames.isKey(name)) {
            for (String key : ofKeys(name).keySet()) {
                changed |= dismiss(key, command, record);
            }
        }
        return changed;
    }
}
