package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.UnfinishedTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the unfinished times of a job with its keys. It reads only those that have any. Thread-safe. */
public final class UnfinishedReport {

    /** An expression with one second and one minute, a macro, or a single instant. */
    private static final Pattern AT_MOST_HOURLY = Pattern.compile("cron (@|\\d+ \\d+ )|at ");

    private final JobService records;

    /**
     * The totals of a job.
     *
     * @param frequent those of {@code count} that no retry follows, and whose schedule has several times in an hour
     * @param infrequent the others that no retry follows
     * @param lastSuccess the start of a successful run that the histories may no longer have, or 0
     */
    public record Sum(long count, long frequent, long infrequent, long dropped, long lastSuccess) {

        public static final Sum NONE = new Sum(0, 0, 0, 0, 0);

        private static Sum of(OpenTimes times) {
            long infrequent = times.count(range -> !range.isRetried()
                    && AT_MOST_HOURLY.matcher(range.schedule()).lookingAt());
            return new Sum(
                    times.count(),
                    times.count(range -> !range.isRetried()) - infrequent,
                    infrequent,
                    times.dropped(),
                    times.lastSuccess());
        }

        private Sum plus(Sum other) {
            return new Sum(
                    count + other.count,
                    frequent + other.frequent,
                    infrequent + other.infrequent,
                    dropped + other.dropped,
                    Math.max(lastSuccess, other.lastSuccess));
        }
    }

    public UnfinishedReport(JobService records) {
        this.records = records;
    }

    public Sum sum(String job) {
        return records.openTimesWithKeys(job)
                .map(entry -> Sum.of(entry.getValue()))
                .reduce(Sum.NONE, Sum::plus);
    }

    public OpenTimes of(String name) {
        return records.openTimes(name);
    }

    /** Returns a page of the times of a job, or of all jobs if that is null. */
    public UnfinishedTimes list(@Nullable String job, int offset, int limit) {
        List<UnfinishedTimes.Time> page = new ArrayList<>();
        long count = 0;
        long dropped = 0;
        long asOf = 0;
        for (Map.Entry<String, OpenTimes> entry :
                (job == null ? records.allOpenTimes() : records.openTimesWithKeys(job)).toList()) {
            for (OpenTimes.Range range : entry.getValue().ranges()) {
                if (count + range.count() > offset && page.size() < limit) {
                    records.times(entry.getKey(), range)
                            .skip(Math.max(0, offset - count))
                            .limit(limit - page.size())
                            .forEach(time -> page.add(describe(entry.getKey(), range, time)));
                }
                count += range.count();
                asOf = Math.max(asOf, range.index());
            }
            dropped += entry.getValue().dropped();
        }
        return new UnfinishedTimes(List.copyOf(page), count, dropped, asOf);
    }

    private UnfinishedTimes.Time describe(String name, OpenTimes.Range range, long time) {
        JobRecord record = records.outline(name);
        boolean rerunning = record.requestedReruns().contains(time)
                || record.runs().stream()
                        .anyMatch(run -> run.claim().scheduledAt() == time && (run.isRunning() || run.rerunPending()));
        RunRecord.Outcome outcome = range.outcome();
        return new UnfinishedTimes.Time(
                name,
                Instant.ofEpochMilli(time),
                outcome == null ? Reason.MISSED : Reason.valueOf(outcome.name()),
                rerunning || range.retryAt() == OpenTimes.Range.CHOSEN,
                range.attempt(),
                rerunning || range.retryAt() <= OpenTimes.Range.CHOSEN ? null : Instant.ofEpochMilli(range.retryAt()));
    }
}
