package io.omnipaxos.internal.operations.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.coordination.locks.TokenQueries;
import io.omnipaxos.internal.coordination.session.SessionStatus;
import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.report.JobCondition;
import io.omnipaxos.internal.jobs.report.JobFigures;
import io.omnipaxos.internal.jobs.report.KeyReport;
import io.omnipaxos.internal.jobs.report.KeyScan;
import io.omnipaxos.internal.jobs.report.UnfinishedReport;
import io.omnipaxos.internal.operations.actuate.TestStatus;
import io.omnipaxos.internal.operations.dashboard.DashboardDataController;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.service.job.OpenTimes;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.internal.spring.observation.CachedScan;
import io.omnipaxos.internal.spring.once.RunOnceRecord;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.Turn;
import io.omnipaxos.spring.scheduling.JobProblem;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the overview derives from given records, names and locks. */
class OverviewTests {

    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final String HOURLY = "cron 0 0 * * * * (UTC)";
    private static final long HOUR = 3_600_000;

    private final ScheduledJobs jobs = mock(withSettings().stubOnly());
    private final Coordinator coordinator = mock(withSettings().stubOnly());
    private final Map<String, JobStatus> statuses = new TreeMap<>();
    private final Map<String, JobRecord> records = new HashMap<>();
    private final NavigableMap<String, LockStatus> locks = new TreeMap<>();
    private final List<NameStatus> names = new ArrayList<>();
    private final List<RunOnceRecord> unfinished = new ArrayList<>();
    private final List<ComponentProblem> components = new ArrayList<>();
    private NodeStatus status = TestStatus.leading();
    private int largestBatch;
    private Overview overview;

    @BeforeEach
    void create() {
        when(jobs.all())
                .then(call -> statuses.values().stream()
                        .filter(job -> !KeyNames.isKey(job.name()))
                        .toList());
        when(jobs.find(any())).then(call -> Optional.ofNullable(statuses.get(call.<String>getArgument(0))));
        when(jobs.record(any())).then(call -> records.getOrDefault(call.<String>getArgument(0), JobRecord.EMPTY));
        NodeJobs node = mock(withSettings().stubOnly());
        KeyReport export = mock(withSettings().stubOnly());
        when(jobs.node()).thenReturn(node);
        when(node.unfinished()).thenReturn(new UnfinishedReport(new JobService()));
        when(node.clock()).thenReturn(Clock.fixed(NOW, ZoneOffset.UTC));
        when(node.keyedJob("export")).thenReturn(Optional.of(export));
        when(export.sum()).then(call -> export());
        Leaderships leaderships = mock();
        when(leaderships.status()).thenReturn(names);
        when(coordinator.leaderships()).thenReturn(leaderships);
        TokenQueries tokens = mock(withSettings().stubOnly());
        when(coordinator.tokens()).thenReturn(tokens);
        when(coordinator.status()).thenReturn(new SessionStatus(1, Duration.ZERO, 0, 1, 0, 0, 0, null));
        when(coordinator.listLocks(any(), any(), anyInt()))
                .then(call -> listLocks(call.getArgument(0), call.getArgument(1), call.getArgument(2)));
        overview = overviewOf(jobs);
    }

    private KeyScan.Sum export() {
        Stream<JobCondition> keys = statuses.values().stream()
                .filter(job -> KeyNames.isKey(job.name()))
                .map(key -> JobCondition.of(
                        key, records.get(key.name()), OpenTimes.NONE, other -> false, NOW.toEpochMilli()));
        return new KeyScan(keys, key -> false, key -> null, key -> null)
                .sum("export", true, false, statuses.get("export").problem(), NOW);
    }

    private Overview overviewOf(@Nullable ScheduledJobs recorded) {
        RunOnceRecords once = mock();
        when(once.unfinished()).thenReturn(unfinished);
        return new Overview(new Overview.Sources(
                () -> Optional.of(status),
                true,
                NodeDirectory.NONE,
                mock(Leadership.class),
                coordinator,
                new StuckLocks(coordinator, List.of(), () -> NOW),
                recorded,
                once,
                () -> components,
                List::of,
                List::of,
                false,
                Clock.fixed(NOW, ZoneOffset.UTC)));
    }

    @Test
    void manyProblemsOfOneKindHideNoOtherKind() {
        IntStream.range(0, 200).forEach(index -> job("failed-" + index, Reason.FAILED));
        job("late", Reason.NOT_STARTED);
        job("slow", Reason.STILL_RUNNING);
        job("missed", Reason.MISSED);
        job("export", Reason.KEYS_NOT_LISTED);
        job("export/bad", Reason.INVALID_KEY);
        names.add(new NameStatus("invoices", null, 0, List.of(), true, false, List.of()));
        lock("awaited", 61, 1);
        lock("just-taken", 59, 1);
        lock("not-awaited", 9999, 0);
        components.addAll(List.of(new ComponentProblem("bean 'a'", 0), new ComponentProblem("bean 'b'", 2)));
        unfinished.add(new RunOnceRecord("seed", RunOnceRecord.State.FAILED, 1, 1, 1, "a", NOW, null, NOW, "boom"));
        unfinished.add(new RunOnceRecord("new", RunOnceRecord.State.RUNNING, 1, 1, 1, "a", NOW, null, NOW, null));

        JsonNode summary = read("overview");

        JsonNode problems = summary.get("problems");
        assertThat(problems).hasSize(50);
        assertThat(texts(problems, "severity")).isSorted();
        assertThat(problems.valueStream()
                        .map(OverviewTests::kindAndTarget)
                        .filter(text -> !text.matches("JOB_FAILED.*")))
                .containsExactly(
                        "NAME_VACANT invoices",
                        "JOB_HUNG slow",
                        "JOB_OVERDUE late",
                        "JOB_MISSED missed",
                        "SUPPLIER_FAILING export",
                        "KEY_INVALID export bad",
                        "LISTENER_FAILED",
                        "RUN_ONCE_UNFINISHED seed",
                        "CLUSTER",
                        "LOCK_STUCK awaited",
                        "LISTENER_STOPPED");
        assertThat(summary.get("problemCount").asInt()).isEqualTo(211);
        assertThat(problems.toString()).contains("Only 2 of 3 nodes are available: one more failure loses the quorum");
    }

    @ParameterizedTest
    @CsvSource({"659, RUNNING", "661, HUNG"})
    void aNodeWithoutTheJobJudgesItsRunByTheSameRule(long seconds, String state) {
        long start = NOW.minusSeconds(seconds).toEpochMilli();
        RunRecord current = RunRecord.running(
                new Turn(7, 9), new RunRecord.Claim(HOURLY, RunRecord.Trigger.SCHEDULE, start, start, 2, 1, "app-2"));
        put(
                "nightly",
                false,
                null,
                Duration.ofSeconds(seconds),
                List.of(run(1, 7, 2, Outcome.SUCCEEDED, 60_000), current),
                List.of());
        names.add(new NameStatus("workers", 2L, 7, List.of(2L), false, false, List.of()));

        assertThat(texts(read("jobs").get("items"), "state")).containsExactly(state);
    }

    @Test
    void anUnraisedFeatureLevelIsShown() {
        status = TestStatus.belowItsFeatureLevel();

        assertThat(texts(read("overview").get("problems"), "message"))
                .contains("The cluster is at feature level 2 of 3");
    }

    @Test
    void aLongWaitForASilentNodeIsAWarning() {
        job("bill", Reason.WAITING_FOR_NODE);

        assertThat(read("overview").get("problems")).anySatisfy(problem -> {
            assertThat(kindAndTarget(problem)).isEqualTo("JOB_OVERDUE bill");
            assertThat(problem.get("severity").asString()).isEqualTo("WARNING");
        });
    }

    @ParameterizedTest
    @CsvSource({"false, true, 1", "false, false, 0", "true, true, 0"})
    void namesTheOtherNodesThatRunJobsWithoutARecord(boolean recorded, boolean elsewhere, int expected) {
        long holder = TestStatus.leading().pid() + (elsewhere ? 1 : 0);
        Leader leader = mock();
        when(leader.pid()).thenReturn(holder);
        when(coordinator.leaderships().leader("outbox")).thenReturn(Optional.of(leader));
        statuses.put(
                "relay",
                new JobStatus(
                        "relay",
                        "outbox",
                        List.of("fixedDelay PT2S"),
                        true,
                        recorded,
                        false,
                        false,
                        List.of(),
                        JobRecord.EMPTY.totals(),
                        null,
                        null,
                        Duration.ZERO,
                        Duration.ZERO,
                        null,
                        null));

        assertThat(texts(read("overview").get("unrecordedOn"), "pid"))
                .hasSize(expected)
                .allMatch(String.valueOf(holder)::equals);
    }

    @Test
    void statesWhetherThisNodeKeepsRunRecords() {
        assertThat(read("overview").get("recordsRuns").asBoolean()).isTrue();

        overview = overviewOf(null);

        assertThat(read("overview").get("recordsRuns").asBoolean()).isFalse();
    }

    @Test
    void aNodeWithoutTheJobReportsItsFailureOnlyWhileAnotherNodeRunsIt() {
        put("worker", false, null, Duration.ZERO, List.of(run(1, 7, 2, Outcome.FAILED, 1)), List.of());
        assertThat(read("jobs").at("/items/0/state").asString()).isEqualTo("UNDECLARED");

        names.add(new NameStatus("workers", 2L, 7, List.of(2L), false, false, List.of()));

        assertThat(read("jobs").at("/items/0/state").asString()).isEqualTo("FAILED");
        assertThat(read("jobs").at("/items/0/holder/pid").asInt()).isEqualTo(2);
    }

    @Test
    void theDetailsShowHandoversRootCausesAndTheTimesToRerun() {
        List<RunRecord> runs = List.of(
                run(9, 5, 1, Outcome.INTERRUPTED, -1),
                run(8, 6, 2, Outcome.TIMED_OUT, 1),
                run(7, 7, 2, Outcome.SUCCEEDED, 1),
                run(6, 8, 3, Outcome.SUCCEEDED, 1),
                run(5, 9, 3, Outcome.SUCCEEDED, 1),
                run(4, 9, 3, Outcome.FAILED, 1));
        put("bill", true, null, Duration.ZERO, runs, List.of(missed(3, 1)));

        JsonNode details = read("job", "job", "bill");

        JsonNode shown = details.at("/summary/runs");
        assertThat(shown.valueStream().map(run -> run.at("/handover/cause").asString("")))
                .containsExactly("", "NEW_TOKEN", "MOVED", "ABANDONED", "INTERRUPTED", "");
        assertThat(texts(shown, "canRerun")).containsExactly("true", "false", "false", "false", "true", "true");
        assertThat(shown.at("/0/rootCause").asString()).startsWith("java.io.IOException: ");
        assertThat(shown.at("/0/node/name").asString()).isEqualTo("app-3");
        assertThat(details.at("/summary/passed/0/rerunTimes").valueStream().map(JsonNode::asString))
                .containsExactly("2027-03-01T11:00:00Z", "2027-03-01T10:00:00Z", "2027-03-01T09:00:00Z");
        assertThat(details.get("nextTimes")
                        .valueStream()
                        .map(time -> time.asString().substring(11, 16)))
                .containsExactly("13:00", "14:00", "15:00", "16:00", "17:00");
    }

    @Test
    void pagesOfKeysAreFilteredAndHaveTheWorstFirst() {
        job("export", null);
        IntStream.range(10, 40).forEach(index -> job("export/Tenant-" + index, index % 10 == 9 ? Reason.FAILED : null));

        JsonNode page = read("keys", "job", "export", "offset", "2", "limit", "3");

        assertThat(texts(page.get("items"), "key")).containsExactly("Tenant-39", "Tenant-10", "Tenant-11");
        assertThat(page.get("total").asInt()).isEqualTo(30);
        assertThat(texts(
                        read("keys", "job", "export", "filter", "tENANT-2", "state", "PROBLEM")
                                .get("items"),
                        "key"))
                .containsExactly("Tenant-29");
        assertThat(read("jobs").at("/items/0/problem/count").asInt()).isEqualTo(3);
    }

    @Test
    void theFiguresOfAKeyedJobHideNoReasonBehindAnother() {
        job("export", Reason.KEYS_NOT_LISTED);
        job("export/a", Reason.FAILED);
        job("export/b", Reason.STILL_RUNNING);
        put("export/removed", false, null, Duration.ZERO, List.of(run(1, 7, 1, Outcome.FAILED, 1)), List.of());

        JobFigures figures = export().figures();

        assertThat(figures.problems()).containsOnlyKeys(Reason.KEYS_NOT_LISTED, Reason.FAILED, Reason.STILL_RUNNING);
        assertThat(figures.failures()).isZero();
        assertThat(figures.overdue()).isNull();
    }

    @Test
    void locksAreSortedInShortBatchesAndAReleasedOneIsGoneAtOnce() {
        IntStream.range(0, 3000).forEach(index -> lock("order-" + index, index, index == 1234 ? 7 : 0));

        JsonNode oldest = read("locks", "sort", "age", "limit", "2");
        JsonNode awaited = read("locks", "sort", "waiters", "limit", "1");
        locks.remove("order-2999");

        assertThat(texts(oldest.get("locks"), "key")).containsExactly("order-2999", "order-2998");
        assertThat(oldest.at("/locks/0/age").asString()).isEqualTo("PT49M59S");
        assertThat(oldest.get("total").asInt()).isEqualTo(3000);
        assertThat(texts(awaited.get("locks"), "key")).containsExactly("order-1234");
        assertThat(texts(read("locks", "sort", "age", "limit", "2").get("locks"), "key"))
                .startsWith("order-2998");
        assertThat(largestBatch).isLessThanOrEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({
        "overview,",
        "jobs,",
        "job, bill",
        "job, export",
        "job, export/private",
        "keys, export",
        "locks,",
        "run-once,"
    })
    void theLiveViewShowsKeysAndMessagesOnlyToAuthenticatedUsers(String section, String job) {
        List<RunRecord> runs = List.of(run(1, 7, 2, Outcome.FAILED, 1));
        put("bill", true, Reason.FAILED, Duration.ZERO, runs, List.of());
        job("export", null);
        put("export/private", true, Reason.FAILED, Duration.ZERO, runs, List.of(missed(3, 1)));
        lock("private", 61, 1);
        unfinished.add(new RunOnceRecord("seed", RunOnceRecord.State.FAILED, 1, 1, 1, "a", NOW, null, NOW, "private"));
        var view = new DashboardDataController.ForServlet(overview::read, null, new PageDetails(false));
        Map<String, String> query = job == null ? Map.of() : Map.of("job", job);
        String details = "private|eeee|mmmm";

        assertThat(view.read(section, query, () -> "alice").getBody())
                .asString()
                .containsPattern(details);
        assertThat(view.read(section, query, null).getBody())
                .asString()
                .doesNotContainPattern(details)
                .containsPattern("FAILED|show-details");
    }

    @Test
    void theFirstScreenStaysSmallWithLongKeysAndFullHistories() {
        List<RunRecord> runs = IntStream.range(0, 13)
                .mapToObj(index -> run(20 - index, 100_000 + index, index, Outcome.FAILED, 1))
                .toList();
        List<PassedTimes> passed = Collections.nCopies(20, missed(3, 1));
        job("export", null);
        for (int index = 0; index < 150; index++) {
            put("job-" + "j".repeat(190) + index, true, Reason.FAILED, Duration.ZERO, runs, passed);
            put("export/" + "鍵".repeat(190) + index, true, Reason.FAILED, Duration.ZERO, runs, passed);
            lock("鍵".repeat(250) + index, 100, 1);
        }

        assertThat(size("overview") + size("jobs")).isLessThan(200_000);
        assertThat(List.of(size("keys", "job", "export"), size("job", "job", "export"), size("locks", "sort", "age")))
                .allMatch(bytes -> bytes < 200_000);
    }

    @ParameterizedTest
    @CsvSource({
        "jobs, sort, size, 400",
        "jobs, state, broken, 400",
        "jobs, limit, 101, 400",
        "names, offset, -1, 400",
        "run-once, offset, 99999999999, 400",
        "locks, offset, 901, 400",
        "keys, job, '', 400",
        "keys, job, none, 404",
        "job, job, none, 404",
        "other, job, none, 404"
    })
    void refusesAnInvalidRead(String section, String parameter, String value, int expected) {
        assertThat(overview.read(section, Map.of(parameter, value)).status()).isEqualTo(expected);
    }

    @Test
    void aLargeScanIsReusedInProportionToItsCost() {
        AtomicLong millis = new AtomicLong();
        AtomicInteger size = new AtomicInteger(CachedScan.SMALL);
        CachedScan<Long> scan =
                new CachedScan<>(() -> millis.addAndGet(200), unused -> size.get(), () -> millis.get() * 1_000_000);
        assertThat(scan.get()).isLessThan(scan.get());

        size.incrementAndGet();
        long large = scan.get();

        millis.addAndGet(3999);
        assertThat(scan.get()).isEqualTo(large);
        millis.incrementAndGet();
        assertThat(scan.get()).isGreaterThan(large);
    }

    @Test
    void aReaderDoesNotWaitForTheScanOfAnother() throws InterruptedException {
        AtomicLong seconds = new AtomicLong();
        CountDownLatch scanning = new CountDownLatch(2);
        CompletableFuture<Long> slow = new CompletableFuture<>();
        CachedScan<Long> scan = new CachedScan<>(
                () -> {
                    scanning.countDown();
                    return seconds.get() == 0 ? 1L : slow.join();
                },
                unused -> CachedScan.SMALL + 1,
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        scan.get();
        seconds.set(60);
        new Thread(scan::get).start();
        scanning.await();

        try {
            assertThat(CompletableFuture.supplyAsync(scan::get))
                    .succeedsWithin(Duration.ofSeconds(60))
                    .isEqualTo(1L);
        } finally {
            slow.complete(2L);
        }
    }

    @Test
    void aSlowScanIsRepeatedOnceWithoutDelayingAnyReader() {
        AtomicLong seconds = new AtomicLong();
        AtomicInteger scans = new AtomicInteger();
        CompletableFuture<Long> slow = new CompletableFuture<>();
        CachedScan<Long> scan = new CachedScan<>(
                () -> scans.incrementAndGet() == 1 ? seconds.incrementAndGet() : slow.join(),
                unused -> CachedScan.SMALL + 1,
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        scan.get();
        seconds.set(60);

        try {
            assertThat(CompletableFuture.supplyAsync(() -> List.of(scan.get(), scan.get())))
                    .succeedsWithin(Duration.ofSeconds(60))
                    .isEqualTo(List.of(1L, 1L));
        } finally {
            slow.complete(2L);
        }

        await().until(() -> scan.get() == 2L);
        assertThat(scans).hasValue(2);
    }

    private static String kindAndTarget(JsonNode problem) {
        return Stream.of("kind", "job", "key", "name", "lock", "id")
                .map(problem::get)
                .filter(JsonNode::isString)
                .map(JsonNode::asString)
                .collect(Collectors.joining(" "));
    }

    private static List<String> texts(JsonNode list, String field) {
        return list.valueStream().map(item -> item.get(field).asString()).toList();
    }

    private JsonNode read(String section, String... parameters) {
        return JsonMapper.shared().readTree(bytes(section, parameters));
    }

    private int size(String section, String... parameters) {
        return bytes(section, parameters).length;
    }

    private byte[] bytes(String section, String... parameters) {
        Map<String, String> query = new HashMap<>();
        for (int index = 0; index < parameters.length; index += 2) {
            query.put(parameters[index], parameters[index + 1]);
        }
        Reply reply = overview.read(section, query);
        assertThat(reply.status()).as("%s", reply.body()).isEqualTo(200);
        return JsonMapper.shared().writeValueAsBytes(reply.body());
    }

    private List<LockStatus> listLocks(String prefix, String after, int limit) {
        largestBatch = Math.max(largestBatch, limit);
        boolean fromStart = after.compareTo(prefix) < 0;
        return locks.tailMap(fromStart ? prefix : after, fromStart).values().stream()
                .takeWhile(lock -> lock.key().startsWith(prefix))
                .limit(limit)
                .toList();
    }

    private void lock(String key, long ageSeconds, int waiters) {
        locks.put(key, new LockStatus(key, 1L, 9L, NOW.minusSeconds(ageSeconds), null, waiters, false));
    }

    private void job(String name, Reason problem) {
        put(name, true, problem, Duration.ZERO, List.of(), List.of());
    }

    private void put(
            String name,
            boolean declared,
            Reason reason,
            Duration running,
            List<RunRecord> runs,
            List<PassedTimes> passed) {
        JobRecord.Totals totals = JobRecord.EMPTY.totals();
        records.put(
                name,
                new JobRecord(new Turn(7, 1), 0, false, false, List.of(), runs, totals, passed, List.of(), List.of()));
        JobProblem problem =
                reason == null ? null : new JobProblem(reason, NOW, Duration.ofMinutes(1), "m".repeat(500));
        Instant since = running.isZero() ? null : NOW.minus(running);
        statuses.put(
                name,
                new JobStatus(
                        name,
                        null,
                        List.of(HOURLY),
                        declared,
                        true,
                        false,
                        false,
                        runs,
                        totals,
                        NOW.plusMillis(HOUR),
                        since,
                        Duration.ZERO,
                        running,
                        problem,
                        null));
    }

    private static PassedTimes missed(int fromHoursAgo, int toHoursAgo) {
        long now = NOW.toEpochMilli();
        return new PassedTimes(
                now - fromHoursAgo * HOUR,
                now - toHoursAgo * HOUR,
                fromHoursAgo - toHoursAgo + 1,
                PassedTimes.Reason.NO_LEADER,
                HOURLY);
    }

    private static RunRecord run(int hoursAgo, long token, long node, Outcome outcome, long millis) {
        long time = NOW.toEpochMilli() - hoursAgo * HOUR;
        RunRecord.Claim claim =
                new RunRecord.Claim(HOURLY, RunRecord.Trigger.SCHEDULE, time, time, node, 1, "app-" + node);
        String error = outcome == Outcome.FAILED ? "Wrapper; caused by java.io.IOException: " + "e".repeat(260) : null;
        return new RunRecord(new Turn(token, hoursAgo), claim, outcome, millis, error, false);
    }
}
