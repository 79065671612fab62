package io.omnipaxos.internal.overview;

import io.omnipaxos.internal.keys.KeyNames;
import io.omnipaxos.internal.overview.Problem.Kind;
import io.omnipaxos.internal.overview.Timeline.Passed;
import io.omnipaxos.internal.overview.Timeline.Run;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.JobWait;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists jobs and keys. A scan selects and orders the rows of a page, and each row is then read anew. */
final class JobPages {

    private static final int RUNS_PER_PAGE = 200;
    private static final int RANGES_PER_PAGE = 50;
    private static final int NEXT_TIMES = 5;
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
            @Nullable Keys keys) {}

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
        return page(scan.all(), query);
    }

    Page<Job> keys(Query query) {
        KeyScan keys = scan.keys(query.required("job"))
                .orElseThrow(() -> new RefusedReadException(404, "there is no keyed job with this name"));
        return page(keys.all(), query);
    }

    Details details(Query query) {
        String name = query.required("job");
        String key = query.text("key");
        JobCheck job = scan.find(key == null ? name : KeyNames.jobName(name, key))
                .orElseThrow(
                        () -> new RefusedReadException(404, "there is no such job or key; both are case-sensitive"));
        JobRecord.Totals totals = job.status().totals();
        return new Details(
                describe(job, KeyScan.MAX_LATEST, KeyScan.MAX_LATEST, true),
                nextTimes(job).stream().map(Instant::toString).toList(),
                job.record().requestedReruns().stream().map(Texts::time).toList(),
                new Totals(totals.started(), totals.interrupted(), totals.missed(), totals.skipped()));
    }

    private List<Instant> nextTimes(JobCheck job) {
        KeyScan keys = job.keys();
        if (keys == null) {
            return ScheduleTimes.next(job.status(), job.record(), clock.instant(), NEXT_TIMES);
        }
        Stream<Instant> times = keys.all().stream()
                .flatMap(key -> Stream.ofNullable(key.status().nextRun()));
        return Top.of(times.distinct(), NEXT_TIMES, Comparator.<Instant>naturalOrder())
                .sorted();
    }

    private Page<Job> page(List<JobCheck> all, Query query) {
        Predicate<String> filter = query.filter();
        Stream<JobCheck> matches = all.stream()
                .filter(inState(query.choice("state", STATES)))
                .filter(job -> filter.test(Objects.requireNonNullElse(job.key(), job.job())));
        Page<JobCheck> page = Page.of(matches, order(query.choice("sort", SORTS)), query);
        int rows = Math.max(1, page.items().size());
        int runs = Math.min(KeyScan.MAX_LATEST, RUNS_PER_PAGE / rows);
        int ranges = Math.max(1, RANGES_PER_PAGE / rows);
        return page.map(scanned -> describe(scan.find(scanned.status().name()).orElse(scanned), runs, ranges, false));
    }

    private static Predicate<JobCheck> inState(String state) {
        return switch (state) {
            case ANY -> job -> true;
            case PROBLEM -> job -> !job.problems().isEmpty();
            default -> {
                JobState wanted = JobState.valueOf(state);
                yield job -> job.isIn(wanted);
            }
        };
    }

    private static Comparator<JobCheck> order(String sort) {
        return switch (sort) {
            case "name" -> JobCheck.BY_NAME;
            case "next" ->
                Comparator.comparing((JobCheck job) ->
                                Objects.requireNonNullElse(job.status().nextRun(), Instant.MAX))
                        .thenComparing(JobCheck.BY_NAME);
            case "last" ->
                Comparator.comparingLong(JobCheck::lastStart).reversed().thenComparing(JobCheck.BY_NAME);
            default -> JobCheck.WORST_FIRST;
        };
    }

    private Job describe(JobCheck job, int maxRuns, int maxRanges, boolean detailed) {
        JobStatus status = job.status();
        KeyScan keys = job.keys();
        List<Timeline> ran = keys == null ? List.of(new Timeline(job, null, nodes)) : timelines(keys.latest(), maxRuns);
        List<Timeline> passed = keys == null ? ran : timelines(keys.latestPassed(), maxRanges);
        String leadership = status.leadership();
        JobWait wait = status.waitingFor();
        return new Job(
                job.job(),
                job.key(),
                job.state(),
                job.problems().isEmpty() ? null : job.problems().get(0),
                status.schedules(),
                leadership == null || KeyNames.isInternal(leadership) ? null : leadership,
                keys == null ? holder.apply(status) : null,
                status.declared(),
                status.recorded(),
                keys == null ? status.paused() : job.record().paused(),
                status.runRequested(),
                Texts.time(status.runningSince()),
                wait == null ? null : new Wait(wait.node(), wait.host(), wait.alive(), Texts.time(wait.until())),
                Texts.time(status.nextRun()),
                Timeline.lastRun(ran),
                Timeline.runs(ran, maxRuns, detailed),
                Timeline.passed(passed, maxRanges, detailed),
                keys == null ? null : describe(keys));
    }

    private List<Timeline> timelines(List<JobCheck> keys, int limit) {
        return keys.stream()
                .limit(limit)
                .map(key -> new Timeline(key, key.key(), nodes))
                .toList();
    }

    private static Keys describe(KeyScan keys) {
        String error = keys.summary().listingError();
        return new Keys(
                keys.all().size(),
                keys.running(),
                keys.count(Kind.JOB_FAILED),
                keys.count(Kind.JOB_HUNG),
                keys.count(Kind.JOB_OVERDUE),
                keys.count(Kind.JOB_MISSED),
                keys.count(Kind.KEY_INVALID),
                keys.count(Kind.JOB_PAUSED),
                Texts.time(keys.summary().listedAt()),
                error == null ? null : Texts.shortened(error),
                keys.worst().stream()
                        .map(key -> new WorstKey(key.key(), key.state()))
                        .toList());
    }
}
