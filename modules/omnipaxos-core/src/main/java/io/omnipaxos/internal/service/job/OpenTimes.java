package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Claim;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.RunRecord.Trigger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished cron times of one job or key.
 *
 * @param ranges oldest first
 * @param dropped the number of times that have left the list without a success or a dismissal
 * @param lastSuccess the start of a successful run that the record may no longer have, or 0
 */
public record OpenTimes(List<Range> ranges, long dropped, long lastSuccess) {

    public static final OpenTimes NONE = new OpenTimes(List.of(), 0, 0);

    /** In place of the schedule in the claim of a {@linkplain Range#isRepetition repetition}. */
    public static final String AGAIN = "again";

    /** Bounds the work of splitting a range. The counts of its parts are estimates beyond that. */
    private static final int MAX_COUNTED = 10_000;

    /**
     * The time of a run, or consecutive times without one.
     *
     * @param outcome of the time's latest run; null if the times were missed, and {@code SKIPPED} if they passed behind a run
     * @param index of the log entry that added it, or 0 if it was taken from the record's history
     * @param attempt that of the latest run, or 0 if the attempts begin anew
     * @param retryAt when the next attempt is due; 0 if none follows, and {@link #CHOSEN} if an operator has asked for it
     */
    public record Range(
            String schedule,
            long first,
            long last,
            long count,
            @Nullable Outcome outcome,
            long index,
            int attempt,
            long retryAt) {

        public static final long CHOSEN = 1;

        /** Whether an attempt is waiting or in progress. */
        public boolean isRetried() {
            return retryAt != 0;
        }

        /**
         * Whether it runs a cron time again that has succeeded. The record and the fencing table accept one success for a time, so it
         * has a time of its own within the same second.
         */
        public boolean isRepetition() {
            return first % 1000 != 0 && schedule.startsWith("cron");
        }

        boolean hasRun() {
            return outcome != null && outcome != Outcome.SKIPPED;
        }

        Range withRetry(int latestAttempt, long due) {
            return new Range(schedule, first, last, count, outcome, index, latestAttempt, due);
        }

        public boolean spans(long time) {
            return first <= time && time <= last;
        }

        /**
         * Returns its times in ascending order.
         *
         * @param cron returns the function to the next time of a schedule, or null if this JVM cannot parse it
         */
        public LongStream times(Function<String, @Nullable LongUnaryOperator> cron) {
            LongUnaryOperator next = first == last ? null : cron.apply(schedule);
            return next == null
                    ? LongStream.of(first, last).distinct()
                    : LongStream.iterate(first, time -> time <= last, next);
        }

        private List<Range> without(long time, Function<String, @Nullable LongUnaryOperator> cron) {
            if (!spans(time)) {
                return List.of(this);
            } else if (first == last) {
                return List.of();
            }
            LongUnaryOperator next = cron.apply(schedule);
            if (time != first && time != last && (next == null || next.applyAsLong(time - 1) != time)) {
                return List.of(this);
            }
            long following = next == null ? Math.max(last, time + 1) : next.applyAsLong(time);
            List<Range> parts = new ArrayList<>(before(time, cron));
            if (following <= last) {
                parts.add(part(
                        following,
                        last,
                        count - 1 - parts.stream().mapToLong(Range::count).sum()));
            }
            return List.copyOf(parts);
        }

        private List<Range> before(long time, Function<String, @Nullable LongUnaryOperator> cron) {
            if (time > last) {
                return List.of(this);
            }
            LongSummaryStatistics earlier = times(cron)
                    .takeWhile(other -> other < time)
                    .limit(MAX_COUNTED)
                    .summaryStatistics();
            if (earlier.getCount() == 0) {
                return List.of();
            }
            long end = earlier.getCount() < MAX_COUNTED ? earlier.getMax() : time - 1;
            return List.of(part(first, end, time == last ? count - 1 : earlier.getCount()));
        }

        private Range part(long from, long to, long times) {
            return new Range(schedule, from, to, Math.max(1, times), outcome, index, attempt, retryAt);
        }
    }

    public OpenTimes {
        ranges = List.copyOf(ranges);
    }

    /** Whether a run with this outcome leaves its time unfinished. */
    public static boolean leavesOpen(Outcome outcome) {
        return outcome.isFailure() && outcome != Outcome.CANCELLED;
    }

    /** The time of an extra run is never a whole second. */
    public static boolean isCronTime(Claim claim) {
        return claim.trigger() != Trigger.MANUAL
                && !claim.schedule().startsWith("fixed")
                && (claim.isScheduled()
                        || claim.scheduledAt() % 1000 == 0
                        || !claim.schedule().startsWith("cron"));
    }

    /** Returns the scheduled time as the application sees it. */
    public static Instant scheduledTime(Claim claim) {
        Instant time = Instant.ofEpochMilli(claim.scheduledAt());
        return claim.schedule().equals(AGAIN) ? time.truncatedTo(ChronoUnit.SECONDS) : time;
    }

    /** Returns the start of the latest successful run, or 0. */
    public static long lastSuccess(List<RunRecord> runs) {
        long last = 0;
        for (RunRecord run : runs) {
            if (run.outcome() == Outcome.SUCCEEDED) {
                last = Math.max(last, run.claim().startedAt());
            }
        }
        return last;
    }

    public long count() {
        return count(range -> true);
    }

    public long count(Predicate<Range> test) {
        return ranges.stream().filter(test).mapToLong(Range::count).sum();
    }

    /** Returns whether a time is listed because of a run, which may have committed. */
    public boolean hasRun(long time) {
        return ranges.stream().anyMatch(range -> range.hasRun() && range.first() == time);
    }

    /** Returns the range that begins with a time, or null. */
    public @Nullable Range at(long time) {
        return ranges.stream()
                .filter(range -> range.first() == time)
                .findFirst()
                .orElse(null);
    }

    /** Whether a time is tried again without an operator. */
    public boolean isRetried(long time) {
        return ranges.stream().anyMatch(range -> range.isRetried() && range.spans(time));
    }

    /** Whether nothing is left of the times from one to another. That is not known once times were dropped. */
    public boolean isSettled(long first, long last) {
        return dropped == 0 && ranges.stream().noneMatch(range -> range.first() <= last && first <= range.last());
    }

    OpenTimes plus(Range added) {
        List<Range> all = new ArrayList<>(ranges);
        all.add(added);
        all.sort(Comparator.comparingLong(Range::first));
        return new OpenTimes(all, dropped, lastSuccess);
    }

    OpenTimes without(long time, Function<String, @Nullable LongUnaryOperator> cron) {
        return replace(range -> range.without(time, cron));
    }

    /** Removes the missed times of a schedule that follow its cursor. */
    OpenTimes rewound(String schedule, long cursor, Function<String, @Nullable LongUnaryOperator> cron) {
        return replace(range ->
                !range.hasRun() && range.schedule().equals(schedule) ? range.before(cursor + 1, cron) : List.of(range));
    }

    OpenTimes update(Predicate<Range> test, UnaryOperator<Range> change) {
        return replace(range -> List.of(test.test(range) ? change.apply(range) : range));
    }

    OpenTimes replace(Function<Range, List<Range>> parts) {
        return new OpenTimes(ranges.stream().map(parts).flatMap(List::stream).toList(), dropped, lastSuccess);
    }

    OpenTimes drop(Predicate<Range> test) {
        long count = count(test);
        return count == 0
                ? this
                : new OpenTimes(ranges.stream().filter(test.negate()).toList(), dropped + count, lastSuccess);
    }

    /** Drops the oldest ranges beyond a limit: skipped times first, and those with a retry last. */
    OpenTimes limit(int limit) {
        return ranges.size() <= limit
                ? this
                : drop(ranges.stream()
                        .sorted(Comparator.comparing(Range::isRetried)
                                .thenComparing(range -> range.outcome() != Outcome.SKIPPED))
                        .limit(ranges.size() - limit)
                        .toList()::contains);
    }

    OpenTimes withLastSuccess(long time) {
        return new OpenTimes(ranges, dropped, time);
    }
}
