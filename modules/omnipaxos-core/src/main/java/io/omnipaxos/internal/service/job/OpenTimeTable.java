package io.omnipaxos.internal.service.job;

import io.omnipaxos.internal.service.job.JobCommand.Adopt;
import io.omnipaxos.internal.service.job.JobCommand.Advance;
import io.omnipaxos.internal.service.job.JobCommand.Dismiss;
import io.omnipaxos.internal.service.job.JobCommand.Finish;
import io.omnipaxos.internal.service.job.JobCommand.Remove;
import io.omnipaxos.internal.service.job.JobCommand.Start;
import io.omnipaxos.internal.service.job.OpenTimes.Range;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RerunState;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import io.omnipaxos.service.job.ScheduleRecord;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the unfinished times of all jobs from the commands that their records accept. It needs no writes of its own, and no
 * {@linkplain JobRules rule} depends on it, so a node without it has the same records. One thread writes, and any thread reads.
 *
 * <p>The same holds for retries: a leader states its {@link Retries} after each command, and only such commands list skipped times or
 * make an attempt due. So the entries of an earlier release have the same effect as they had there.
 *
 * <p>A snapshot of a node without the table has only the histories, so a table is complete only {@linkplain #completeFrom from an index}. That matters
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
    private final NameIndex<OpenTimes> byName = new NameIndex<>();

    private volatile long completeFrom;

    OpenTimeTable(JobService.Schedules schedules, long completeFrom) {
        this.schedules = schedules;
        this.completeFrom = completeFrom;
    }

    OpenTimes get(String name) {
        return Objects.requireNonNullElse(byName.get(name), OpenTimes.NONE);
    }

    SortedMap<String, OpenTimes> view() {
        return byName.sorted();
    }

    /** The digit 0 follows the slash. */
    SortedMap<String, OpenTimes> ofKeys(String job) {
        return byName.sorted().subMap(KeyNames.jobName(job, ""), job + "0");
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
        } else {
            byName.put(name, times.limit(KeyNames.isKey(name) ? MAX_RANGES_OF_KEY : MAX_RANGES));
        }
    }

    /**
     * Where a command comes from.
     *
     * @param completeFrom that of the node that wrote it
     * @param retries null unless the job's leader has written it, and its release has retries
     */
    record Origin(long index, long completeFrom, @Nullable Retries retries) {

        static final Origin HISTORY = new Origin(0, INCOMPLETE, null);
    }

    /** Lists the unfinished times in a history. */
    void addHistory(String name, JobRecord record) {
        OpenTimes times = OpenTimes.NONE;
        for (PassedTimes passed : record.passedTimes()) {
            times = passed.reason().isMissed() ? passed(name, times, passed, record, Origin.HISTORY) : times;
        }
        for (RunRecord run : record.runs()) {
            times = ended(
                    name, times, RunRecord.running(run.id(), run.claim()), run.outcome(), 0, record, Origin.HISTORY);
        }
        for (long time : record.madeUpTimes()) {
            times = without(name, times, time, record);
        }
        put(name, times);
    }

    void accepted(String name, JobCommand command, JobRecord before, JobRecord after, Origin origin) {
        if (completeFrom == INCOMPLETE) {
            completeFrom = origin.index() - 1;
        }
        OpenTimes former = get(name);
        OpenTimes times = command instanceof Remove ? OpenTimes.NONE : former;
        if (command instanceof Advance advance && advance.passed() != null) {
            times = passed(name, times, advance.passed(), after, origin);
        }
        if (command instanceof Advance advance && advance.to() < advance.from()) {
            // A clock was ahead, so these times are still to come.
            times = times.rewound(advance.schedule(), advance.to(), key -> schedules.nextTime(name, after, key));
        }
        for (RunRecord run : before.runs()) {
            if (command instanceof Finish finish && finish.run().equals(run.id())) {
                long end = run.claim().startedAt() + finish.durationMillis();
                times = keepLastSuccess(ended(name, times, run, finish.outcome(), end, after, origin), before, after);
            } else if (command instanceof Adopt adopt
                    && run.isRunning()
                    && run.id().token() != adopt.turn().token()) {
                times = keepLastSuccess(
                        ended(name, times, run, Outcome.INTERRUPTED, adopt.now(), after, origin), before, after);
            }
        }
        if (!times.ranges().isEmpty()) {
            times = switch (command) {
                case Start _, Finish _ ->
                    times.drop(range -> range.index() <= origin.completeFrom() && !after.mentions(range.first()));
                case Adopt _
                when Retries.NONE.equals(origin.retries()) ->
                    withoutRetries(times, range -> range.retryAt() != Range.CHOSEN);
                case JobCommand.RequestRerun(long time)
                when origin.retries() == null ->
                    times.update(range -> range.hasRun() && range.first() == time, range -> range.withRetry(0, 0));
                case JobCommand.Cancel(var runs) ->
                    withoutRetries(
                            times,
                            range -> after.runs().stream()
                                    .anyMatch(run -> runs.contains(run.id())
                                            && run.claim().scheduledAt() == range.first()));
                default -> times;
            };
        }
        if (!times.equals(former)) {
            put(name, times);
        }
    }

    private static OpenTimes withoutRetries(OpenTimes times, Predicate<Range> test) {
        return times.update(test, range -> range.withRetry(range.attempt(), 0));
    }

    private OpenTimes passed(String name, OpenTimes times, PassedTimes passed, JobRecord record, Origin origin) {
        Retries retries = origin.retries();
        boolean isDisplaced = passed.reason().isBehindWork() && followsRerun(passed, record);
        boolean isSkipped = passed.reason().isBehindWork() && !isDisplaced && retries != null;
        String cron = passed.count() > 0 && (passed.reason().isMissed() || isDisplaced || isSkipped)
                ? cronKey(passed.schedule(), record)
                : null;
        if (cron == null) {
            return times;
        }
        long retryAt = isDisplaced && retries != null && retries.maxRetries() > 0 ? passed.first() : 0;
        Range added = new Range(
                cron,
                passed.first(),
                passed.last(),
                passed.count(),
                isSkipped ? Outcome.SKIPPED : null,
                origin.index(),
                0,
                retryAt);
        Range previous = times.ranges().isEmpty() || retries == null
                ? null
                : times.ranges().getLast();
        if (previous == null || !continues(name, previous, added, record)) {
            return times.plus(added);
        }
        long count = previous.count() + added.count();
        return times.update(
                previous::equals,
                range -> new Range(
                        cron, range.first(), added.last(), count, range.outcome(), added.index(), 0, range.retryAt()));
    }

    private boolean continues(String name, Range previous, Range added, JobRecord record) {
        LongUnaryOperator next = previous.outcome() == added.outcome()
                        && previous.isRetried() == added.isRetried()
                        && previous.schedule().equals(added.schedule())
                ? schedules.nextTime(name, record, added.schedule())
                : null;
        return next != null && next.applyAsLong(previous.last()) == added.first();
    }

    /** Reruns that have started go before the due times. Making up for one time must not silently cost another. */
    private static boolean followsRerun(PassedTimes skipped, JobRecord record) {
        return record.runs().stream()
                .filter(run -> run.claim().trigger() == Trigger.MANUAL_RERUN)
                .anyMatch(run -> run.isRunning() || run.claim().startedAt() + run.durationMillis() >= skipped.first());
    }

    /** @param run as it was before the command */
    private OpenTimes ended(
            String name, OpenTimes times, RunRecord run, Outcome outcome, long end, JobRecord record, Origin origin) {
        Claim claim = run.claim();
        long time = claim.scheduledAt();
        if (outcome == Outcome.SUCCEEDED) {
            return without(name, times, time, record);
        } else if (!OpenTimes.leavesOpen(outcome)) {
            return run.isRunning() ? withoutRetries(times, range -> range.first() == time) : times;
        }

        Range known = times.at(time);
        String cron = known != null
                ? known.schedule()
                : OpenTimes.isCronTime(claim) ? cronKey(claim.schedule(), record) : null;
        // A late report of a run undoes neither a dismissal nor what has become of its retries.
        boolean isLate = OpenTimes.leavesOpen(run.outcome());
        if (cron == null || (isLate && !times.hasRun(time)) || record.rerunState(time) == RerunState.SUCCEEDED) {
            return times;
        }
        Retries retries = Objects.requireNonNullElse(origin.retries(), Retries.NONE);
        long retryAt = claim.attempt() <= retries.maxRetries() && !run.cancelRequested()
                ? end + retries.delayAfter(claim.attempt())
                : 0;
        long index = known != null && known.isRetried() ? known.index() : origin.index();
        Range range = new Range(cron, time, time, 1, outcome, index, claim.attempt(), retryAt);
        return without(name, times, time, record)
                .plus(isLate && known != null ? range.withRetry(known.attempt(), known.retryAt()) : range);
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
                        .filter(other -> other.cron() && !other.key().isEmpty())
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

    /** Applies a command that concerns no record, and returns whether it has changed anything. */
    boolean apply(String name, JobCommand command, JobRecord record, long index) {
        OpenTimes former = get(name);
        switch (command) {
            case Dismiss dismiss -> {
                return dismiss(name, dismiss, record);
            }
            case JobCommand.Choose choice -> put(name, choose(name, former, choice, record, index));
            case JobCommand.Cancel(var runs) when runs.isEmpty() -> put(name, withoutRetries(former, range -> true));
            default -> {}
        }
        return !get(name).equals(former);
    }

    /** Without the confirmation, only a time that has surely never started is accepted. */
    private OpenTimes choose(String name, OpenTimes times, JobCommand.Choose choice, JobRecord record, long index) {
        long time = choice.time();
        String cron = cronKey("", record);
        boolean hasStarted = record.schedules().stream()
                .anyMatch(schedule -> schedule.started().contains(time));
        if (cron == null
                || (hasStarted && !choice.again())
                || record.runs().stream()
                        .anyMatch(run -> run.isRunning() && run.claim().scheduledAt() == time)
                || times.ranges().stream().anyMatch(range -> range.first() / 1000 == time / 1000)) {
            return times;
        }
        // The index keeps a repetition from the time of an earlier one, whose commit may still be stored.
        long own = !hasStarted
                ? time
                : LongStream.range(index, index + 999)
                        .map(number -> time + 1 + number % 999)
                        .filter(other -> record.rerunState(other) != RerunState.SUCCEEDED)
                        .findFirst()
                        .orElse(time);
        return without(name, times, own, record).plus(new Range(cron, own, own, 1, null, index, 0, Range.CHOSEN));
    }

    private boolean dismiss(String name, Dismiss command, JobRecord record) {
        OpenTimes former = get(name);
        Long time = command.time();
        List<Range> later = former.ranges().stream()
                .filter(range -> range.index() > command.asOf())
                .toList();
        put(name, time == null ? new OpenTimes(later, 0, former.lastSuccess()) : without(name, former, time, record));
        boolean changed = !get(name).equals(former);
        if (time == null && !KeyNames.isKey(name)) {
            for (String key : ofKeys(name).keySet()) {
                changed |= dismiss(key, command, record);
            }
        }
        return changed;
    }
}
