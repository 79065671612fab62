package io.omnipaxos.spring.scheduling;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.engine.JobInput;
import io.omnipaxos.internal.jobs.report.JobCondition;
import io.omnipaxos.internal.jobs.report.JobFigures;
import io.omnipaxos.internal.jobs.report.JobState;
import io.omnipaxos.internal.jobs.report.KeyReport;
import io.omnipaxos.internal.jobs.report.KeyScan;
import io.omnipaxos.internal.operations.overview.JobScan;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.KeyedCluster.Node;
import io.omnipaxos.spring.scheduling.KeyedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** What could lose or repeat the time of a key. Virtual time begins at 00:00:00, and keys are removed after a minute. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class KeyEdgeCaseTests {

    private static final String JOB = KeyedCluster.JOB;

    private final KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 127"})
    void aCrashInABurstLosesFewRunsThatHaveNotBegun(boolean reruns, long unstartedAtMost) {
        keys.options = keys.options.concurrency(3);
        keys.options = reruns ? keys.options.rerunInterrupted() : keys.options;
        IntStream.range(0, 400).forEach(i -> keys.put(JobKey.at("k" + i, at("00:05"))));
        Node node = keys.node();
        long[] unstarted = {0};
        node.work = key -> {
            unstarted[0] = Math.max(unstarted[0], claimed() - keys.started.size());
            if (keys.started.size() == 300) {
                node.crash();
            }
        };
        keys.pass("60s");
        keys.node();
        keys.pass("75s");

        assertThat(unstarted[0]).isEqualTo(unstartedAtMost);
        assertThat(keys.started.stream().map(Started::key).distinct()).hasSizeGreaterThanOrEqualTo(reruns ? 400 : 395);
    }

    @Test
    void aKeyThatWaitsInABatchWritesNothingAndHasNoProblem() {
        int tenants = 100;
        keys.options = keys.options.concurrency(1);
        IntStream.range(0, tenants).forEach(i -> keys.put(JobKey.cron("k" + i, "5 0 0 * * *", UTC)));
        Node node = keys.node();
        keys.pass("4s");
        keys.cluster.appends = 0;
        List<JobProblem> problems = new ArrayList<>();
        List<JobFigures> figures = new ArrayList<>();
        List<String> health = new ArrayList<>();
        node.work = key -> {
            keys.pass("2s");
            problems.add(node.jobs.find(JOB).orElseThrow().problem());
            figures.add(node.jobs.node().keyedJob(JOB).orElseThrow().sum().figures());
            health.addAll(new JobScan(node.jobs).describeProblems());
        };

        keys.pass("6m");

        assertThat(problems).hasSize(tenants).containsOnlyNulls();
        assertThat(health).isEmpty();
        assertThat(figures).allSatisfy(each -> {
            assertThat(each.overdue()).isZero();
            assertThat(each.keysByState()).containsOnlyKeys(JobState.RUNNING, JobState.OK);
        });
        assertThat(keys.cluster.appends).isEqualTo(2L * tenants);
    }

    @Test
    void overdueKeysAreLoggedOnceForTheirJob(CapturedOutput output) {
        keys.options = keys.options.concurrency(1);
        IntStream.range(0, 21).forEach(i -> keys.put(JobKey.cron("k" + i, "5 0 0 * * *", UTC)));
        Node node = keys.node();
        List<String> health = new ArrayList<>();
        node.work = key -> {
            node.work = other -> {};
            keys.pass("3m");
            health.addAll(new JobScan(node.jobs).describeProblems());
        };

        keys.pass("4m");

        assertThat(health).singleElement().asString().contains("(1 of 20 keys): SCHEDULER_BUSY");
        assertThat(output.getAll().lines().filter(line -> line.contains("overdue")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("The job export has 20 overdue key(s)", "SCHEDULER_BUSY"),
                        line -> assertThat(line).contains("The job export no longer has overdue keys"));
    }

    @Test
    void allReadersShareOneScanOfManyKeysButSeeAPauseAtOnce() {
        IntStream.range(0, 150).forEach(i -> keys.put(JobKey.cron("k" + i, "5 0 0 * * *", UTC)));
        Node node = keys.node();
        node.work = key -> {
            if (key.equals("k7")) {
                throw new IllegalStateException("no stock");
            }
        };
        keys.pass("30s");
        KeyReport report = node.jobs.node().keyedJob(JOB).orElseThrow();
        KeyScan scan = report.sum().keys();
        assertThat(scan.rows())
                .hasSize(150)
                .allSatisfy(row -> assertThat(row)
                        .isEqualTo(JobCondition.of(
                                        node.jobs.find(row.name()).orElseThrow(),
                                        node.jobs.record(row.name()),
                                        keys.cluster.records.openTimes(row.name()),
                                        other -> false,
                                        0)
                                .row()));

        node.jobs.pause(JOB).join();

        assertThat(new JobScan(node.jobs).describeProblems())
                .singleElement()
                .asString()
                .contains(JOB + "/k7: FAILED", "no stock");
        assertThat(node.jobs.find(JOB).orElseThrow().paused()).isTrue();
        assertThat(node.summary().failing()).isOne();
        assertThat(report.sum().keys()).isSameAs(scan);
        keys.pass("2s");
        assertThat(report.sum().keys()).isNotSameAs(scan);
    }

    @Test
    void keysStopCatchingUpWhenTheGapIsLongOver() {
        keys.options = keys.options.concurrency(1);
        IntStream.range(0, 10).forEach(i -> keys.put(JobKey.cron("k" + i, "*/10 * * * * *", UTC)));
        Node node = keys.node();
        keys.pass("5s");
        node.freeze();
        keys.pass("20s");
        node.work = key -> keys.pass(keys.cluster.now.isBefore(at("05:00")) ? "1s" : "0s");
        node.resume();

        keys.pass("6m");

        // The one thread is just enough, so a backlog would never shrink.
        assertThat(keys.started)
                .filteredOn(run -> run.at().isAfter(at("03:00")))
                .isNotEmpty()
                .allMatch(run -> run.at().isBefore(run.scheduled().plusSeconds(11)));
    }

    @Test
    void theFirstPeriodOfAKeyThatWaitsForAThreadIsSkippedAndNotMissed() {
        keys.options = keys.options.concurrency(1);
        keys.put(JobKey.at("long", at("00:01")));
        Node node = keys.node();
        node.work = key -> {
            node.work = other -> {};
            keys.put(JobKey.fixedRate("new", Duration.ofSeconds(10)));
            keys.pass("30s");
        };

        keys.pass("40s");

        assertThat(keys.record("new").totals().skipped()).isPositive();
        assertThat(keys.record("new").totals().missed()).isZero();
    }

    @Test
    void aStalledLogGetsNoFurtherClaims() {
        keys.options = keys.options.concurrency(3);
        IntStream.range(0, 200).forEach(i -> keys.put(JobKey.at("k" + i, at("00:05"))));
        Node node = keys.node();
        keys.pass("4s");
        int[] claims = {0};
        node.process.faults = () -> {
            claims[0]++;
            return Fault.STALLED;
        };

        keys.pass("5s");

        assertThat(claims[0]).isEqualTo(3);
    }

    private long claimed() {
        return keys.cluster.records.records().values().stream()
                .mapToLong(record -> record.totals().started())
                .sum();
    }

    @Test
    void anInstantWithinAMillisecondDoesNotStartEarly() {
        Instant instant = at("00:05").plusNanos(1000);
        keys.put(JobKey.at("a", instant), JobKey.at("epoch", Instant.EPOCH));
        keys.node();

        keys.pass("10s");

        assertThat(keys.started).extracting(Started::key).containsExactly("epoch", "a");
        assertThat(keys.started.get(1).at()).isAfter(instant);
    }

    @Test
    void anInstantDoesNotRepeatTheTimeOfAPeriod() {
        keys.put(JobKey.fixedRate("a", Duration.ofHours(1)));
        keys.node();
        keys.pass("3s");

        keys.put(JobKey.at("a", keys.started.get(0).scheduled()));
        keys.pass("10s");

        assertThat(keys.started).hasSize(1);
    }

    @Test
    void aChangedPeriodDoesNotStartATimeThatTheFormerOneHasSkipped() {
        keys.options = keys.options.refreshInterval(Duration.ofSeconds(1));
        keys.put(JobKey.fixedRate("a", Duration.ofSeconds(10)));
        Node node = keys.node();
        node.work = key -> {
            node.work = later -> {};
            keys.pass("45s");
            keys.put(JobKey.fixedRate("a", Duration.ofSeconds(30)));
            keys.pass("5s");
        };

        keys.pass("70s");

        assertThat(keys.started).hasSizeGreaterThan(1);
        assertThat(keys.record("a").passedTimes()).isNotEmpty();
        for (Started run : keys.started) {
            long time = run.scheduled().toEpochMilli();
            assertThat(keys.record("a").passedTimes()).noneMatch(passed -> passed.spans(time));
        }
    }

    @Test
    void aPauseOfTheJobBetweenTwoTicksDoesNotDelayAKey() {
        keys.put(JobKey.at("a", at("00:10")));
        Node node = keys.node();
        keys.pass("5s");
        node.frozen = true;
        keys.pass("6s");

        node.jobs.pause(JOB).join();
        node.runner.group().job("a").submit(new JobInput.Tick());
        node.jobs.resume(JOB).join();
        node.frozen = false;
        keys.pass("2s");

        assertThat(keys.times("a")).containsExactly("00:10");
    }

    @Test
    void aKeyThatIsSwitchedOffSleeps() {
        keys.put(JobKey.cron("a", "-", UTC));
        Node node = keys.node();
        keys.pass("5s");

        node.process.leadershipChecks = 0;
        keys.pass("50s");
        long withKey = node.process.leadershipChecks;
        keys.table.clear();
        keys.pass("5m");
        node.process.leadershipChecks = 0;

        keys.pass("50s");

        assertThat(withKey).isEqualTo(node.process.leadershipChecks);
    }

    @Test
    void twoEmptyListsAroundAnOutageRemoveNothing() {
        keys.put(JobKey.at("a", at("00:01")));
        Node node = keys.node();
        keys.pass("3s");
        node.supplier = List::of;
        keys.pass("10s");
        node.failListing();
        keys.pass("5m");

        node.supplier = List::of;
        keys.pass("8s");
        node.restoreListing();
        keys.pass("10s");

        assertThat(keys.times("a")).containsExactly("00:01");
    }

    @Test
    void aClockThatJumpsAheadDoesNotShortenTheRemovalDelay() {
        keys.put(JobKey.at("a", at("00:01")));
        Node node = keys.node();
        keys.pass("3s");
        node.supplier = List::of;
        keys.pass("10s");

        node.process.clockOffset = Duration.ofMinutes(5);
        keys.pass("3s");
        node.restoreListing();
        keys.pass("10s");

        assertThat(keys.times("a")).containsExactly("00:01");
    }

    @Test
    void theStoredTimeOfAnInterruptedRunOutlastsItsRecord() {
        keys.options = keys.options.rerunInterrupted();
        keys.put(JobKey.at("a", at("00:01")));
        Node first = keys.node();
        first.work = key -> first.crash();
        keys.pass("3s");
        keys.table.clear();
        Node node = keys.node();
        keys.pass("5s");

        node.process.faults = () -> Fault.LOST;
        keys.pass("80s");
        assertThat(keys.record("a").runs()).singleElement().matches(RunRecord::isRunning);
        assertThat(keys.forgotten).isEmpty();

        node.process.faults = () -> Fault.NONE;
        node.canForget = false;
        keys.pass("20s");
        assertThat(keys.record("a").isEmpty()).isTrue();
        node.canForget = true;
        keys.pass("20s");
        assertThat(keys.forgotten).containsExactly("a");
    }

    @Test
    void anInstantThatLeavesTheListWhileItWaitsIsReported(CapturedOutput output) {
        keys.options = keys.options.concurrency(1);
        List<JobKey> all = List.of(JobKey.at("first", at("00:08")), JobKey.at("second", at("00:09")));
        keys.put(JobKey.at("withdrawn", at("00:15")));
        Node node = keys.node();
        node.supplier = () -> Stream.concat(
                        keys.table.values().stream(),
                        all.stream()
                                .filter(key -> ((Instant) JobKey.listed(List.of(key))
                                                .get(0)
                                                .value())
                                        .isAfter(keys.cluster.now)))
                .toList();
        node.work = key -> keys.pass("10s");
        keys.pass("3s");
        keys.table.clear();

        keys.pass("60s");

        assertThat(keys.started).extracting(Started::key).containsExactly("first");
        assertThat(warnings(output))
                .singleElement()
                .asString()
                .contains("The job export/second has not run for 2027-01-01T00:00:09Z");
    }

    @Test
    void anInstantThatFollowsTheClockIsReportedOnce(CapturedOutput output) {
        Node node = keys.node();
        Instant[] next = {at("00:01")};
        node.work = key -> next[0] = next[0].plusSeconds(4);
        node.supplier =
                () -> List.of(JobKey.at("never", keys.cluster.now.plusSeconds(3600)), JobKey.at("chain", next[0]));

        keys.pass("60s");

        assertThat(warnings(output)).singleElement().asString().contains("export/never", "moves with the clock");
    }

    @Test
    void anInstantBetweenEarlierRunsIsLogged(CapturedOutput output) {
        keys.put(JobKey.cron("a", "*/10 * * * * *", UTC), JobKey.cron("b", "*/10 * * * * *", UTC));
        keys.node();
        keys.pass("22s");

        keys.put(JobKey.at("a", at("00:15")), JobKey.at("b", at("00:10")));
        keys.pass("20s");

        assertThat(warnings(output)).singleElement().asString().contains("export/a", "rerun-job");
    }

    @Test
    void anApplicationThatDoesNotBecomeReadyIsReportedOnce(CapturedOutput output) {
        keys.node();
        keys.ready = false;
        keys.node();

        keys.pass("5m");

        assertThat(warnings(output)).singleElement().asString().contains("until the application is ready");
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll().lines().filter(line -> line.contains("WARN")).toList();
    }

    private static Instant at(String minutesAndSeconds) {
        return Instant.parse("2027-01-01T00:" + minutesAndSeconds + "Z");
    }
}
