package io.omnipaxos.internal.operations.overview;

import io.omnipaxos.internal.jobs.report.JobRow;
import io.omnipaxos.internal.jobs.report.JobState;
import io.omnipaxos.internal.jobs.report.KeyScan;
import io.omnipaxos.internal.operations.overview.JobTimeline.Passed;
import io.omnipaxos.internal.operations.overview.JobTimeline.Run;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.JobWait;
import io.omnipaxos.spring.scheduling.KeySummary;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists jobs and keys. A scan selects and orders the rows of a page, and each row is then read anew. */
final class JobPages {

    private static final int RUNS_PER_PAGE = 200;
    private static final int RANGES_PER_PAGE = 50;
    private static final int NEXT_TIMES = 5;
    private static final int WORST_KEYS = 3;

    /** The most entries of a timeline. */
    private static final int MAX_LATEST = 50;

    private static final String ANY = "ANY";
    private static final String PROBLEM = "PROBLEM";
    private static final List<String> SORTS = List.of("state", "name", "next", "last");
    private static final List<String> STATES = Stream.concat(
                    Stream.of(ANY, PROBLEM), Stream.of(JobState.values()).map(JobState::name))
            .toList();

    /** A job or a key; see {@link JobStatus}. */
    @StableJson
    record Job(
            String job,
            @Nullable String key,
            JobState state,
            @Nullable Problem problem,
            List<String> schedules,
            @Nullable String leadership,
            @Nullable Node holder,
            boolean declared,
            boolean recorded,
            boolean paused,
            boolean runRequested,
            @Nullable String runningSince,
            @Nullable Wait waitingFor,
            @Nullable String nextRun,
            @Nullable Run lastRun,
            List<Run> runs,
            List<Passed> passed,
            @Nullable Keys keys,
            long unfinished,
            long dropped) {}

    /** See {@link JobWait}. */
    @StableJson
    record Wait(
            long node,
            @Nullable String host,
            boolean alive,
            @Nullable String until) {}

    /** The numbers of keys. A key counts for each problem that it has. */
    @StableJson
    record Keys(
            int total,
            int running,
            int failed,
            int hung,
            int overdue,
            int missed,
            int invalid,
            int paused,
            @Nullable String listedAt,
            @Nullable String listingError,
            List<WorstKey> worst) {}

    @StableJson
    record WorstKey(@Nullable String key, JobState state) {}

    @StableJson
    record Details(Job summary, List<String> nextTimes, List<String> requestedReruns, Totals totals) {}

    /** See {@link JobRecord.Totals}. */
    @StableJson
    record Totals(long started, long interrupted, long missed, long skipped) {}

    private final JobScan scan;
    private final Function<JobStatus, @Nullable Node> holder;
    private final Nodes nodes;
    private final Clock clock;

    JobPages(JobScan scan, Function<JobStatus, @Nullable Node> holder, Nodes nodes, Clock clock) {
        this.scan = scan;
        this.holder = holder;
        this.nodes = nodes;
        this.clock = clock;
    }

    Page<Job> jobs(Query query) {
        return page(scan.all().stream().map(JobCheck::row).toList(), query);
    }

    Page<Job> keys(Query query) {
        KeyScan.Sum keyed = scan.find(query.required("job"))
                .map(JobCheck::keyed)
                .orElseThrow(() -> new RefusedReadException(404, "there is no keyed job with this name"));
        return page(keyed.keys().rows(), query);
    }

    Details details(Query query) {
        String name = query.required("job");
        String key = query.text("key");
        JobCheck job = scan.find(key == null ? name : KeyNames.jobName(name, key))
                .orElseThrow(
                        () -> new RefusedReadException(404, "there is no such job or key; both are case-sensitive"));
        JobRecord.Totals totals = job.status().totals();
        return new Details(
                describe(job, MAX_LATEST, MAX_LATEST, true),
                nextTimes(job).stream().map(Instant::toString).toList(),
                job.record().requestedReruns().stream().map(Texts::time).toList(),
                new Totals(totals.started(), totals.interrupted(), totals.missed(), totals.skipped()));
    }

    private List<Instant> nextTimes(JobCheck job) {
        KeyScan.Sum keyed = job.keyed();
        if (keyed == null) {
            return ScheduleTimes.next(job.status(), job.record(), clock.instant(), NEXT_TIMES);
        }
        Stream<Instant> times = keyed.keys().rows().stream()
                .map(JobRow::nextRun)
                .filter(time -> time != Long.MAX_VALUE)
                .distinct()
                .map(Instant::ofEpochMilli);
        return Top.of(times, NEXT_TIMES, Comparator.<Instant>naturalOrder()).sorted();
    }

    private Page<Job> page(List<JobRow> all, Query query) {
        Predicate<String> filter = query.filter();
        Stream<JobRow> matches = all.stream()
                .filter(inState(query.choice("state", STATES)))
                .filter(row -> filter.test(Objects.requireNonNullElse(KeyNames.keyOf(row.name()), row.name())));
        Page<JobRow> page = Page.of(matches, order(query.choice("sort", SORTS)), query);
        int rows = Math.max(1, page.items().size());
        int runs = Math.min(MAX_LATEST, RUNS_PER_PAGE / rows);
        int ranges = Math.max(1, RANGES_PER_PAGE / rows);
        return new Page<>(
                page.total(),
                page.offset(),
                page.limit(),
                read(page.items())
                        .map(job -> describe(job, runs, ranges, false))
                        .toList());
    }

    /** Leaves out what was removed since the scan. */
    private Stream<JobCheck> read(List<JobRow> rows) {
        return rows.stream().flatMap(row -> scan.find(row.name()).stream());
    }

    private static Predicate<JobRow> inState(String state) {
        return switch (state) {
            case ANY -> row -> true;
            case PROBLEM -> JobRow::hasProblem;
            default -> {
                JobState wanted = JobState.valueOf(state);
                yield row -> row.isIn(wanted);
            }
        };
    }

    private static Comparator<JobRow> order(String sort) {
        return switch (sort) {
            case "name" -> JobRow.BY_NAME;
            case "next" -> Comparator.comparingLong(JobRow::nextRun).thenComparing(JobRow.BY_NAME);
            case "last" -> latestFirst(JobRow::lastStart);
            default -> JobRow.WORST_FIRST;
        };
    }

    private static Comparator<JobRow> latestFirst(ToLongFunction<JobRow> time) {
        return Comparator.comparingLong(time).reversed().thenComparing(JobRow.BY_NAME);
    }

    private Job describe(JobCheck job, int maxRuns, int maxRanges, boolean detailed) {
        JobStatus status = job.status();
        KeyScan.Sum keys = job.keyed();
        List<JobTimeline> ran =
                keys == null ? List.of(new JobTimeline(job, null, nodes)) : timelines(keys, JobRow::lastStart, maxRuns);
        List<JobTimeline> passed = keys == null ? ran : timelines(keys, JobRow::lastPassed, maxRanges);
        String leadership = status.leadership();
        JobWait wait = status.waitingFor();
        return new Job(
                KeyNames.jobOf(status.name()),
                KeyNames.keyOf(status.name()),
                job.row().state(),
                job.problems().isEmpty() ? null : job.problems().getFirst(),
                status.schedules(),
                leadership == null || KeyNames.isInternal(leadership) ? null : leadership,
                keys == null ? holder.apply(status) : null,
                status.declared(),
                status.recorded(),
                status.paused(),
                status.runRequested(),
                Texts.time(status.runningSince()),
                wait == null ? null : new Wait(wait.node(), wait.host(), wait.alive(), Texts.time(wait.until())),
                Texts.time(status.nextRun()),
                JobTimeline.lastRun(ran),
                JobTimeline.runs(ran, maxRuns, detailed),
                JobTimeline.passed(passed, maxRanges, detailed),
                keys == null ? null : describe(keys),
                job.unfinished().count(),
                job.unfinished().dropped());
    }

    private List<JobTimeline> timelines(KeyScan.Sum keyed, ToLongFunction<JobRow> time, int limit) {
        Stream<JobRow> rows = keyed.keys().rows().stream().filter(row -> time.applyAsLong(row) != 0);
        return read(Top.of(rows, limit, latestFirst(time)).sorted())
                .map(key -> new JobTimeline(key, KeyNames.keyOf(key.status().name()), nodes))
                .toList();
    }

    private static Keys describe(KeyScan.Sum keyed) {
        KeyScan keys = keyed.keys();
        KeySummary summary = keyed.summary();
        String error = summary.listingError();
        return new Keys(
                summary.keys(),
                summary.running(),
                keys.count(JobState.FAILED),
                keys.count(JobState.HUNG),
                keys.count(JobState.OVERDUE),
                keys.count(JobState.MISSED),
                summary.invalid(),
                summary.paused(),
                Texts.time(summary.listedAt()),
                error == null ? null : Texts.shortened(error),
                Top.of(keys.rows().stream().filter(JobRow::hasProblem), WORST_KEYS, JobRow.WORST_FIRST)
                        .sorted()
                        .stream()
                        .map(key -> new WorstKey(KeyNames.keyOf(key.name()), key.state()))
                        .toList());
    }
}
