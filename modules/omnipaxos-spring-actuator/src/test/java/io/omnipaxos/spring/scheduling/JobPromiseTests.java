package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Promtool;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.json.JsonMapper;

/** A job runs on time, or its status, the log and a shipped alert say why it does not. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class JobPromiseTests {

    private static final UnaryOperator<SimulatedNode> MINUTELY = node -> node.cron("0 * * * * *");
    private static final UnaryOperator<SimulatedNode> SHORT_CRON = node -> node.cron("*/10 * * * * *");
    private static final UnaryOperator<SimulatedNode> DAILY = node -> node.cron("0 1 0 * * *");
    private static final UnaryOperator<SimulatedNode> SHORT_PERIOD =
            node -> node.fixedRate(Duration.ofSeconds(5), Duration.ZERO);
    private static final UnaryOperator<SimulatedNode> SWITCHED_OFF = SimulatedNode::switchedOff;
    private static final UnaryOperator<SimulatedNode> NO_JOB = node -> node;

    /**
     * @param reason what a node reports at the end; null if none reports anything
     * @param alerts the labels of the alerts that fire at the end, without the name of the job
     */
    private record Case(String name, Reason reason, List<String> alerts, Consumer<JobScenario> events) {

        JobScenario run() {
            JobScenario scenario = new JobScenario();
            events.accept(scenario);
            scenario.hang();
            return scenario;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Case overdue(String name, Reason reason, Consumer<JobScenario> events) {
        String label = ", reason=\"" + reason.name().toLowerCase(Locale.ROOT) + "\"";
        return new Case(name, reason, List.of(alert("Overdue") + label), events);
    }

    private static Case reported(String name, Reason reason, String alerts, Consumer<JobScenario> events) {
        return new Case(
                name,
                reason,
                Arrays.stream(alerts.split(" ")).map(JobPromiseTests::alert).toList(),
                events);
    }

    private static Case quiet(String name, Consumer<JobScenario> events) {
        return new Case(name, null, List.of(), events);
    }

    private static String alert(String suffix) {
        return "alertname=\"OmniPaxosJob" + suffix + "\"";
    }

    static Stream<Case> delays() {
        return Stream.of(
                overdue(
                        "no leader",
                        Reason.NO_LEADER,
                        s -> s.start(MINUTELY).cluster.loseLeader()),
                overdue("never a leader", Reason.NO_LEADER, s -> s.node(DAILY)),
                overdue(
                        "no leader for a short period",
                        Reason.NO_LEADER,
                        s -> s.start(SHORT_PERIOD).cluster.loseLeader()),
                overdue(
                        "no leader after a crash in a run",
                        Reason.NO_LEADER,
                        s -> s.start(SHORT_CRON).leader.work = () -> {
                            s.crash(s.leader);
                            s.hang();
                        }),
                overdue(
                        "no leader ever had the job",
                        Reason.NOT_DECLARED,
                        s -> s.start(NO_JOB).node(DAILY)),
                overdue(
                        "the next leader lacks the job",
                        Reason.NOT_DECLARED,
                        s -> s.start(MINUTELY).cluster.elect(s.node(NO_JOB))),
                overdue("the next leader lacks a short period", Reason.NOT_DECLARED, s -> {
                    s.start(SHORT_PERIOD).crash(s.leader);
                    s.crash(s.follower);
                    s.cluster.elect(s.node(NO_JOB));
                    s.node(SHORT_PERIOD);
                }),
                overdue(
                        "the leader has switched the job off",
                        Reason.NOT_DECLARED,
                        s -> s.start(DAILY).cluster.elect(s.node(SWITCHED_OFF))),
                overdue("the leader is stuck and not scraped", Reason.NOT_STARTED, s -> {
                    s.node(MINUTELY);
                    SimulatedNode stuck = MINUTELY.apply(s.cluster.node());
                    s.cluster.elect(stuck);
                    stuck.submit(s::hang);
                }),
                overdue(
                        "busy scheduler",
                        Reason.SCHEDULER_BUSY,
                        s -> s.start(SHORT_CRON).leader.submit(s::hang)),
                overdue(
                        "busy scheduler and a short period",
                        Reason.SCHEDULER_BUSY,
                        s -> s.start(SHORT_PERIOD).leader.submit(s::hang)),
                overdue("scheduler shut down", Reason.SCHEDULER_REJECTS, s -> {
                    s.start(MINUTELY).leader.schedulerRejects = true;
                    s.leader.cancelTimers();
                }),
                overdue(
                        "discarded by @Async",
                        Reason.ASYNC_QUEUED,
                        s -> s.start(node -> {
                            node.asynchronous = true;
                            return DAILY.apply(node);
                        })),
                overdue(
                        "claims are lost",
                        Reason.WRITE_FAILED,
                        s -> s.start(MINUTELY).leader.faults = () -> Fault.LOST),
                overdue(
                        "a result is lost",
                        Reason.WRITE_FAILED,
                        s -> s.start(SHORT_CRON).leader.work = () -> s.leader.faults = () -> Fault.LOST),
                reported("hung cron", Reason.STILL_RUNNING, "Hung", s -> s.start(MINUTELY).leader.work = s::hang),
                reported(
                        "hung fixed delay",
                        Reason.STILL_RUNNING,
                        "Hung",
                        s -> s.start(node -> node.fixedDelay(Duration.ofSeconds(20))).leader.work = s::hang),
                reported(
                        "hung short period",
                        Reason.STILL_RUNNING,
                        "Hung",
                        s -> s.start(SHORT_PERIOD).leader.work = s::hang),
                reported("a daily run takes ten times as long as the last one", Reason.STILL_RUNNING, "Hung", s -> {
                    s.start(DAILY).leader.jobs.requestRun(JOB).join();
                    s.cluster.pass("5s");
                    s.leader.work = s::hang;
                }),
                reported("a requested run of a paused job hangs", Reason.STILL_RUNNING, "Hung", s -> {
                    s.start(DAILY).cluster.pass("35s");
                    s.leader.jobs.pause(JOB).join();
                    s.leader.work = s::hang;
                    s.leader.jobs.requestRun(JOB).join();
                }));
    }

    static Stream<Case> outcomes() {
        return Stream.of(
                reported("a daily time is missed", Reason.MISSED, "Missed", s -> {
                    s.start(DAILY).crash(s.leader);
                    s.cluster.pass("2m");
                    s.cluster.elect(s.node(DAILY));
                }),
                reported("missed by a leader that is never scraped", Reason.MISSED, "Missed", s -> {
                    s.start(DAILY).crash(s.leader);
                    s.cluster.pass("2m");
                    s.cluster.elect(DAILY.apply(s.cluster.node()));
                }),
                reported(
                        "a daily run fails before the first scrape",
                        Reason.FAILED,
                        "Failing RunFailed",
                        s -> s.start(DAILY).leader.work = JobPromiseTests::fail),
                reported(
                        "one run of a frequent job fails",
                        null,
                        "RunFailed",
                        s -> s.start(SHORT_CRON).leader.work = () -> {
                            s.leader.work = () -> {};
                            fail();
                        }),
                reported(
                        "a daily run times out",
                        Reason.TIMED_OUT,
                        "Failing RunFailed",
                        s -> s.start(node -> {
                                            // A timeout counts real time.
                                            node.options = new JobOptions(
                                                    JOB, "", false, false, Duration.ofNanos(1), false, false, null);
                                            return DAILY.apply(node);
                                        })
                                        .leader
                                        .work =
                                () -> {
                                    while (!Thread.interrupted()
                                            && s.cluster.now.isBefore(Instant.parse("2027-01-01T00:02:00Z"))) {
                                        s.cluster.pass("1s");
                                    }
                                }),
                reported(
                        "advice skips a daily run",
                        Reason.SKIPPED,
                        "Skipped",
                        s -> s.start(DAILY).leader.adviceSkips = true),
                reported(
                        "a daily run is interrupted",
                        Reason.INTERRUPTED,
                        "Failing RunFailed",
                        s -> s.start(DAILY).leader.work = () -> {
                            s.crash(s.leader);
                            s.cluster.elect(s.follower);
                            s.hang();
                        }));
    }

    static Stream<Case> noProblems() {
        return Stream.of(
                quiet("on time", s -> s.start(node -> SHORT_PERIOD.apply(MINUTELY.apply(node)))),
                quiet("a short period", s -> s.start(SHORT_PERIOD)),
                quiet("a failover", s -> {
                    s.start(MINUTELY).crash(s.leader);
                    s.cluster.pass("50s");
                    s.cluster.elect(s.follower);
                }),
                quiet("paused without a leader", s -> {
                    s.start(MINUTELY).leader.jobs.pause(JOB).join();
                    s.cluster.loseLeader();
                }),
                quiet(
                        "a long initial delay",
                        s -> s.start(NO_JOB).node(node -> node.fixedRate(Duration.ofSeconds(5), Duration.ofHours(1)))),
                quiet("switched off everywhere", s -> {
                    s.start(MINUTELY).crash(s.leader);
                    s.crash(s.follower);
                    s.cluster.elect(s.node(SWITCHED_OFF));
                    s.node(SWITCHED_OFF);
                }),
                quiet("a drain", s -> {
                    s.start(SHORT_CRON).leader.drain();
                    s.cluster.pass("30s");
                    s.cluster.elect(s.follower);
                }),
                quiet("a rolling update adds the job", s -> {
                    SimulatedNode updated = s.start(NO_JOB).node(SHORT_CRON);
                    s.cluster.pass("100s");
                    s.cluster.elect(updated);
                }),
                quiet("a long run within its period", s -> s.start(DAILY).leader.work = s::hang),
                quiet(
                        "runs that outlast their period",
                        s -> s.start(SHORT_CRON).leader.work = () -> s.cluster.pass("40s")),
                quiet("the application cancels the job", s -> {
                    s.start(MINUTELY).leader.cancelTimers();
                    s.follower.cancelTimers();
                }),
                quiet("a deployment removes the job", s -> {
                    s.start(MINUTELY).crash(s.leader);
                    s.crash(s.follower);
                    s.cluster.elect(s.node(NO_JOB));
                }));
    }

    private static void fail() {
        throw new IllegalStateException("no stock");
    }

    @ParameterizedTest
    @MethodSource("delays")
    void aDelayIsShownAndLoggedWithItsCause(Case delay, CapturedOutput output) {
        JobScenario scenario = delay.run();

        List<JobProblem> shown = scenario.problems.values().stream()
                .filter(problem -> problem.reason() == delay.reason())
                .toList();
        assertThat(shown).as("%s", scenario.problems.values()).isNotEmpty();
        assertThat(output.getAll().lines())
                .filteredOn(
                        line -> line.contains("The job job is overdue") && line.contains("(" + delay.reason() + ")"))
                .hasSameSizeAs(shown);
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void everyNodeShowsWhatBecameOfTheLatestTime(Case outcome) {
        JobScenario scenario = outcome.run();

        assertThat(scenario.follower
                        .jobs
                        .find(JOB)
                        .map(JobStatus::problem)
                        .map(JobProblem::reason)
                        .orElse(null))
                .isEqualTo(outcome.reason());
    }

    @ParameterizedTest
    @MethodSource("noProblems")
    void normalOperationIsNotReported(Case normal, CapturedOutput output) {
        assertThat(normal.run().problems).isEmpty();
        assertThat(output).doesNotContain("overdue").doesNotContain("Could not");
    }

    @Test
    @Tag("long")
    void aShippedAlertNamesTheJobWithinFiveMinutes(@TempDir Path directory) throws Exception {
        Promtool.assumeInstalled();
        List<Map<String, ?>> tests = new ArrayList<>();
        for (Case each : Stream.of(delays(), outcomes(), noProblems())
                .flatMap(cases -> cases)
                .toList()) {
            int from = each.alerts().isEmpty() ? 1 : JobScenario.LAST_MINUTE;
            tests.add(Map.of(
                    "name", each.name(),
                    "interval", "1m",
                    "input_series", each.run().inputSeries(),
                    "promql_expr_test",
                            IntStream.rangeClosed(from, JobScenario.LAST_MINUTE)
                                    .mapToObj(minute -> firing(each, minute))
                                    .toList()));
        }
        String rules = Repository.file("docs/operations/alerts.yml").toString();
        String json = JsonMapper.shared()
                .writeValueAsString(Map.of("rule_files", List.of(rules), "evaluation_interval", "1m", "tests", tests));

        Promtool.assertPasses(Files.writeString(directory.resolve("jobs.json"), json));
    }

    private static Map<String, ?> firing(Case each, int minute) {
        return Map.of(
                // promtool prints the expression of a failed test, but not its name.
                "expr", "group by (alertname, reason) (ALERTS{alertstate=\"firing\", name=\"job\"}) # " + each.name(),
                "eval_time", minute + "m",
                "exp_samples",
                        each.alerts().stream()
                                .map(labels -> Map.of("labels", "{" + labels + "}", "value", 1))
                                .toList());
    }

    @Test
    void overdueCountsFromTheOldestTimeAndNamesTheJobThatHoldsTheThread(CapturedOutput output) {
        JobScenario scenario = new JobScenario()
                .start(node ->
                        SHORT_CRON.apply(node).options("hangs", false, false).cron("0 1 0 * * *"));
        List<JobStatus> seen = new ArrayList<>();
        scenario.leader.work = () -> {
            if (ScheduledRun.current().orElseThrow().job().equals("hangs")) {
                scenario.cluster.pass("100s");
                seen.add(scenario.leader.jobs.find(JOB).orElseThrow());
                seen.add(scenario.follower.jobs.find(JOB).orElseThrow());
            }
        };

        scenario.cluster.pass("3m");

        assertThat(seen).hasSize(2).allSatisfy(job -> {
            assertThat(job.overdue()).isEqualTo(Duration.ofSeconds(100));
            assertThat(job.problem().since()).isEqualTo(Instant.parse("2027-01-01T00:01:00Z"));
        });
        assertThat(seen.get(0).problem().message()).contains("Now running: the job hangs");
        assertThat(scenario.cluster.record().totals().skipped()).isPositive();
        scenario.cluster.pass("20s");
        assertThat(scenario.leader.jobs.find(JOB).orElseThrow().problem()).isNull();
        assertThat(output.getAll().lines())
                .filteredOn(line -> line.contains("The job job is no longer overdue"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"1, 65, false", "1, 75, true", "60, 655, false", "60, 665, true", "0, 3655, false", "0, 3665, true"})
    void aRunIsHungLongBeforeItsNextTime(long usualSeconds, long seconds, boolean hung) {
        JobScenario scenario = new JobScenario().start(node -> node.cron("0 0 12 * * *"));
        if (usualSeconds > 0) {
            scenario.leader.work = () -> scenario.cluster.pass(Duration.ofSeconds(usualSeconds));
            scenario.leader.jobs.requestRun(JOB).join();
            scenario.cluster.pass("5s");
        }
        List<JobProblem> seen = new ArrayList<>();
        scenario.leader.work = () -> {
            scenario.cluster.pass(Duration.ofSeconds(seconds));
            seen.add(scenario.leader.jobs.find(JOB).orElseThrow().problem());
            seen.add(scenario.follower.jobs.find(JOB).orElseThrow().problem());
        };

        scenario.leader.jobs.requestRun(JOB).join();
        scenario.cluster.pass("5s");

        assertThat(seen)
                .extracting(problem -> problem != null && problem.reason() == Reason.STILL_RUNNING)
                .containsExactly(hung, hung);
    }

    @Test
    void timesThatAClockAheadHasMissedHideNothingOnceItIsCorrected() {
        JobScenario scenario = new JobScenario();
        SimulatedCluster cluster = scenario.start(MINUTELY).cluster;
        Instant correct = cluster.now;
        cluster.now = correct.plus(Duration.ofDays(365));
        cluster.pass("2m");
        cluster.now = correct.plusSeconds(120);

        cluster.pass("2m");
        JobProblem corrected = scenario.follower.jobs.find(JOB).orElseThrow().problem();
        scenario.leader.work = JobPromiseTests::fail;
        cluster.pass("1m");

        assertThat(cluster.record().totals().missed()).isPositive();
        assertThat(corrected).isNull();
        assertThat(scenario.follower.jobs.find(JOB).orElseThrow().problem().reason())
                .isEqualTo(Reason.FAILED);
    }

    @Test
    void aSeriesOfFailuresIsLoggedOnceAndSoIsItsEnd(CapturedOutput output) {
        JobScenario scenario = new JobScenario().start(SHORT_CRON);

        scenario.leader.work = JobPromiseTests::fail;
        scenario.cluster.pass("30s");
        scenario.leader.work = () -> {};
        scenario.cluster.pass("30s");

        assertThat(output.getAll())
                .containsOnlyOnce("The job job did not succeed for")
                .containsOnlyOnce("The job job has succeeded again");
    }

    @Test
    void aFailureNamesItsNode(CapturedOutput output) {
        JobScenario scenario = new JobScenario().start(SHORT_CRON);

        scenario.leader.work = JobPromiseTests::fail;
        scenario.cluster.pass("30s");

        String expected = "failed on node " + scenario.leader.pid;
        assertThat(scenario.follower.jobs.find(JOB).orElseThrow().problem().message())
                .contains(expected)
                .doesNotContain("step-aside");
        assertThat(output).contains(expected);
    }

    @Test
    void aHungRunNamesItsNode() {
        JobScenario scenario = new JobScenario().start(SHORT_PERIOD);

        scenario.leader.work = scenario::hang;
        scenario.cluster.pass("30s");

        assertThat(scenario.problems.get(scenario.leader).message()).contains("its run on node " + scenario.leader.pid);
    }

    @Test
    void aShortPeriodCostsOneWriteForEachLeader() {
        JobScenario scenario = new JobScenario().start(SHORT_PERIOD);

        scenario.hang();

        assertThat(scenario.cluster.appends).isOne();
    }
}
