package io.omnipaxos.internal.service.job;

import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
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

    /** Bounds the work of splitting a range. The counts of its parts are estimates beyond that. */
    private static final int MAX_COUNTED = 10_000;

    /**
     * The time of a run, or consecutive missed times.
     *
     * @param outcome of the time's latest run; null if the times were missed
     * @param index of the log entry that added it, or 0 if it was taken from the record's history
     */
    public record Range(
            String schedule,
            long first,
            long last,
            long count,
            @Nullable Outcome outcome,
            long index) {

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
            return new Range(schedule, from, to, Math.max(1, times), outcome, index);
        }
    }

    public OpenTimes {
        ranges = List.copyOf(ranges);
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
        return ranges.stream().anyMatch(range -> range.outcome() != null && range.first() == time);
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
        return replace(range -> range.outcome() == null && range.schedule().equals(schedule)
                ? range.before(cursor + 1, cron)
                : List.of(range));
    }

    private OpenTimes replace(Function<Range, List<Range>> parts) {
        return new OpenTimes(ranges.stream().map(parts).flatMap(List::stream).toList(), dropped, lastSuccess);
    }

    OpenTimes drop(Predicate<Range> test) {
        long count = count(test);
        return count == 0
                ? this
                : new OpenTimes(ranges.stream().filter(test.negate()).toList(), dropped + count, lastSuccess);
    }

    OpenTimes newest(int limit) {
        return ranges.size() <= limit ? this : drop(ranges.subList(0, ranges.size() - limit)::contains);
    }

    OpenTimes withLastSuccess(long time) {
        return new OpenTimes(ranges, dropped, time);
    }
}
