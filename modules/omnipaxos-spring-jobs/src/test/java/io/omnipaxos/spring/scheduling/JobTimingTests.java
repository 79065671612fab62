package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.service.job.JobRecord.Totals;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.PassedTimes.Reason;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.service.job.ScheduleRecord;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Which times start in which order, and how the others are accounted for, in virtual time. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class JobTimingTests {

    private static final String MINUTELY = "0 * * * * *";
    private static final String HOURLY = "0 0 * * * *";
    private static final String EVERY_FIVE_SECONDS = "*/5 * * * * *";

    private final List<Call> calls = new ArrayList<>();
    private int mostAtOnce;
    private SimulatedCluster cluster;
    private SimulatedNode first;
    private SimulatedNode second;

    /** Work that continues on another thread. */
    private record Call(CallObserver observer, Instant end) {}

    @BeforeEach
    void createCluster() {
        cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));
    }

    // Shared times

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSharedTimeStartsOnceAlthoughTheHistoryHasForgottenIt(boolean overlaps) {
        start(node -> {
            node.overlaps = overlaps;
            return node.cron("* * * * * *").cron("*/10 * * * * *");
        });

        failOver("50s");
        cluster.pass("10s");

        assertThat(cluster.times()).doesNotHaveDuplicates().hasSize(61);
    }

    @Test
    void aSharedTimeIsMissedOnce() {
        start(node -> node.cron("0 */2 * * * *").cron("0 */3 * * * *"));

        failOver("7m");
        cluster.pass("5s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 4, 0));
    }

    @Test
    void aSharedTimeIsNotRepeatedWhenTheScheduleThatStartedItIsRemoved() {
        first = cluster.node().cron("*/20 * * * * *").cron("* * * * * *");
        second = cluster.node().cron("* * * * * *");
        cluster.elect(first);
        cluster.pass("1s");
        cluster.loseLeader();
        cluster.pass("50s");
        first.work = () -> {
            if (cluster.times().contains("00:01:20")) {
                cluster.crash(first);
            }
        };
        cluster.elect(first);
        cluster.pass("1s");

        cluster.elect(second);
        cluster.pass("5s");

        assertThat(cluster.times()).doesNotHaveDuplicates().hasSize(57);
    }

    // Late runs

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateRunsStartInOrderAndOneAtATimeUntilTheJobHasCaughtUp(boolean overlaps) {
        start(node -> concurrent(node, overlaps, "3s"));

        failOver("35s");
        pass("5m");

        assertThat(mostAtOnce).isOne();
        assertThat(cluster.times()).isSorted().hasSize(67);
        assertThat(cluster.starts()).last().isEqualTo("00:06:05");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRerunDoesNotMakeAFastJobOverlapItself(boolean overlaps) {
        start(node -> concurrent(node.options(JOB, false, true), overlaps, "3s"));
        pass("6s");

        failOver("2s");
        pass("1m");

        assertThat(mostAtOnce).isOne();
        assertThat(cluster.times()).startsWith("00:00:35", "00:00:35", "00:00:40", "00:00:45", "00:00:50");
        assertThat(passed()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, 2s", "false, 6s", "true, 2s", "true, 6s"})
    void aRerunCostsAJobThatOverlapsItselfNoTime(boolean overlaps, String gap) {
        start(node -> concurrent(node.options(JOB, false, true), overlaps, "12s"));
        pass("6s");

        failOver(gap);
        pass("1m");

        assertThat(cluster.times()).startsWith("00:00:35", "00:00:35", "00:00:40", "00:00:45", "00:00:50");
        assertThat(passed()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'0 * * * * *', 1", "'0 * * * * ?', 2"})
    void aTimeThatMayHaveRunUnderAnotherNameOfTheJobIsMissed(String otherSchedule, int runs) {
        SimulatedNode renamed = cluster.node().options(JOB, false, false).cron("0 * * * * *");
        SimulatedNode former = cluster.node().options("former", false, false).cron(otherSchedule);
        cluster.elect(renamed);
        cluster.pass("1s");
        cluster.elect(former);
        cluster.pass("35s");

        cluster.elect(renamed);
        cluster.pass("2s");

        assertThat(cluster.times()).hasSize(runs).containsOnly("00:01:00");
        assertThat(passed()).isEqualTo(runs == 1 ? List.of("NOT_DECLARED 1 00:01:00-00:01:00") : List.of());
    }

    @Test
    void aJobOfAnotherLeadershipIsNotTakenForAnotherNameOfTheJob() {
        SimulatedNode web = cluster.node().options(JOB, false, false).cron(MINUTELY);
        SimulatedNode worker =
                cluster.node().options("other", false, false).named().cron(MINUTELY);
        cluster.elect(web);
        cluster.pass("1s");
        cluster.assignName(worker);
        cluster.pass("25s");
        cluster.loseLeader();
        cluster.assignName(worker);
        cluster.pass("8s");

        cluster.elect(web);
        cluster.pass("2s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:01:00");
        assertThat(passed()).isEmpty();
    }

    @Test
    void aHungRerunDoesNotStopAnOverlappingJob() {
        start(node -> concurrent(node.options(JOB, false, true), true, "24h"));
        pass("6s");

        failOver("1s");
        pass("30s");

        assertThat(cluster.times()).startsWith("00:00:35", "00:00:35").endsWith("00:01:00", "00:01:05");
    }

    @Test
    void aTimeBehindARunThatTheGapHasDelayedIndirectlyIsNotSkipped() {
        start(node -> node.cron("*/10 * * * * *"));
        second.work = () -> cluster.pass("6s");

        failOver("38s");
        cluster.pass("2m");

        assertThat(cluster.record().totals().skipped()).isZero();
        assertThat(cluster.times()).doesNotHaveDuplicates().contains("00:01:30", "00:01:40", "00:01:50", "00:02:00");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatOverlapsItselfDoesSoAgainAfterItsLateRuns(boolean overlaps) {
        start(node -> concurrent(node, overlaps, "12s"));

        failOver("15s");
        pass("28s");
        assertThat(mostAtOnce).isOne();
        pass("1m");

        assertThat(mostAtOnce).isGreaterThan(2);
        assertThat(cluster.times()).startsWith("00:00:35", "00:00:40", "00:00:45", "00:01:15");
        assertThat(cluster.starts()).endsWith("00:02:00", "00:02:05", "00:02:10");
        assertThat(passed()).containsExactly("PREVIOUS_RUN 5 00:00:50-00:01:10");
    }

    @Test
    void aHungLateRunDoesNotStopAnOverlappingJobForGood() {
        start(node -> concurrent(node, true, "24h"));

        failOver("15s");
        pass("2m");

        assertThat(cluster.record().totals().missed()).isEqualTo(2);
        assertThat(cluster.starts()).endsWith("00:02:40", "00:02:45");
    }

    @Test
    void aTimeThatWaitsForTheDrainOfAnOverlappingRunIsNotMissed() {
        start(node -> concurrent(node, true, "24h"));
        pass("5s");
        first.drain();
        pass("2m");

        failOver("1s");
        pass("1s");

        assertThat(cluster.times()).containsExactly("00:00:35", "00:00:40");
    }

    // Switched off

    @Test
    void timesOfAnExpressionThatIsSwitchedOffAreSkippedAndNotCaughtUp() {
        first = cluster.node().options(JOB, true, false).cron(HOURLY);
        cluster.elect(first);
        cluster.pass("1s");
        cluster.elect(cluster.node().switchedOff());
        cluster.pass("2h30m");
        // The first node still has the expression, and learns from the record that its leader does not.
        assertThat(first.jobs.find(JOB).orElseThrow().overdue()).isPositive();

        cluster.elect(first);
        cluster.pass("30m");

        assertThat(cluster.times()).containsExactly("03:00:00");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 0, 2));
        assertThat(passed()).isEqualTo(List.of("DISABLED 2 01:00:00-02:00:00"));
    }

    @Test
    void oneOfTwoExpressionsCanBeSwitchedOff() {
        first = cluster.node().cron("0 */2 * * * *").cron("0 */3 * * * *");
        cluster.elect(first);
        cluster.pass("1s");

        cluster.elect(cluster.node().cron("0 */2 * * * *").switchedOff());
        cluster.pass("6m");

        assertThat(cluster.times()).containsExactly("00:02:00", "00:04:00", "00:06:00");
        assertThat(passed()).containsExactly("DISABLED 1 00:03:00-00:03:00");
    }

    @Test
    void anExpressionThatIsReplacedBesideOneThatIsOffIsDropped() {
        cluster.elect(cluster.node().cron(MINUTELY).switchedOff());
        cluster.pass("1s");

        cluster.elect(cluster.node().cron(HOURLY).switchedOff());
        cluster.pass("5m");

        assertThat(passed()).isEmpty();
    }

    @Test
    void aJobThatWasNeverSwitchedOnCostsNoWrites() {
        start(SimulatedNode::switchedOff);

        cluster.pass("5m");

        assertThat(cluster.appends).isZero();
    }

    @Test
    void aNodeWithANamedJobCanRestartBesideOneThatHasSwitchedItOff() {
        cluster.assignName(cluster.node().named().cron(MINUTELY));
        cluster.pass("1s");
        cluster.crash(cluster.holder);
        cluster.assignName(cluster.node().named().switchedOff());
        cluster.pass("2m");

        cluster.assignName(cluster.node().named().cron(MINUTELY));
        cluster.pass("1s");

        assertThat(passed()).containsExactly("DISABLED 1 00:01:00-00:01:00");
        assertThat(cluster.times()).containsExactly("00:02:00");
    }

    @Test
    void anOutageIsMissedAlthoughANodeThatHasSwitchedTheJobOffReturnsFirst() {
        cluster.assignName(cluster.node().named().cron(HOURLY));
        cluster.pass("1s");
        cluster.crash(cluster.holder);
        cluster.pass("90m");

        cluster.assignName(cluster.node().named().switchedOff());
        cluster.pass("1h");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 1));

        // The job was already off when this outage began.
        cluster.crash(cluster.holder);
        cluster.pass("1h");
        cluster.assignName(cluster.node().named().switchedOff());
        cluster.pass("1s");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 2));
    }

    // Nodes that disagree

    @Test
    void aLastingDisagreementOnASwitchIsReported(CapturedOutput output) {
        start(node -> node.cron(MINUTELY));
        cluster.crash(first);
        cluster.elect(cluster.node().switchedOff());
        cluster.pass("9m");
        assertThat(output).doesNotContain("is switched off on its leader");

        cluster.pass("5m");

        assertThat(output).containsOnlyOnce("is switched off on its leader");
    }

    @ParameterizedTest
    @CsvSource({"has, 0", "lacks, 1", "off, 1"})
    void aNodeAsksForTheNameIfItsHolderLeavesOutAJob(String holder, int expected) {
        AtomicInteger requests = new AtomicInteger();
        first = cluster.node().named().cron(HOURLY);
        first.jobs.node().onNameNeeded(JOB, requests::incrementAndGet);
        cluster.assignName(first);
        cluster.pass("1s");
        second = cluster.node().named();

        cluster.assignName(
                holder.equals("has") ? second.cron(HOURLY) : holder.equals("off") ? second.switchedOff() : second);
        cluster.pass("5m");

        assertThat(requests).hasValue(expected);
    }

    @Test
    void aNodeWhoseDefaultZoneDiffersFromItsLeadersWarns(CapturedOutput output) {
        start(node -> node.cron(HOURLY));
        cluster.node().cron(HOURLY, ZoneId.of("Asia/Tokyo"));
        cluster.pass("5s");
        assertThat(output).doesNotContain("uses the time zone");

        cluster.elect(cluster.node().cron(HOURLY, ZoneId.of("Europe/Berlin")));
        cluster.crash(first);
        cluster.pass("5s");

        assertThat(output)
                .containsOnlyOnce("uses the time zone UTC on this node, but Europe/Berlin on its last leader");
    }

    @Test
    void aNodeWithAnotherDefaultZoneIsRefusedOnlyBesideARunningOne() {
        SimulatedNode running = cluster.node().cron(HOURLY, ZoneId.of("Europe/Berlin"));
        cluster.elect(running);
        cluster.inContact.add(running.pid);
        cluster.pass("5s");
        SimulatedNode starting = cluster.node().cron(HOURLY);

        assertThatThrownBy(starting.jobs.node()::requireSameZones).hasMessageContainingAll("UTC", "Europe/Berlin");

        cluster.crash(running);
        assertThatNoException().isThrownBy(starting.jobs.node()::requireSameZones);
    }

    @Test
    void twoRatesThatDifferOnlyInTheirInitialDelayBothRun() {
        Duration period = Duration.ofMinutes(10);
        start(node -> node.fixedRate(period, Duration.ofMinutes(1)).fixedRate(period, Duration.ofMinutes(4)));
        cluster.pass("5m");

        failOver("5s");
        cluster.pass("10m");

        assertThat(cluster.starts()).containsExactly("00:01:30", "00:04:30", "00:11:30", "00:14:30");
    }

    // Reasons

    @Test
    void aFollowerSeesThatItsLeaderLacksTheJob() {
        start(node -> node.cron(HOURLY));
        cluster.elect(cluster.node());
        cluster.pass("90m");
        cluster.loseLeader();

        failOver("1h");
        cluster.pass("1s");

        assertThat(passed()).containsExactly("NOT_DECLARED 1 01:00:00-01:00:00", "NO_LEADER 1 02:00:00-02:00:00");
    }

    @Test
    void eachTimeThatDoesNotRunHasItsReason() {
        start(node -> node.cron(MINUTELY));
        first.work = () -> cluster.pass("130s");
        cluster.pass("30s");
        first.work = () -> {};
        first.submit(() -> cluster.pass("2m"));
        cluster.pass("1s");
        cluster.pass("5s");
        first.jobs.pause(JOB).join();
        cluster.pass("1m");
        first.jobs.resume(JOB).join();
        failOver("3m");
        cluster.pass("1s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:05:00", "00:09:00");
        assertThat(passed())
                .containsExactly(
                        "PREVIOUS_RUN 2 00:02:00-00:03:00",
                        "SCHEDULER_BUSY 1 00:04:00-00:04:00",
                        "PAUSED 1 00:06:00-00:06:00",
                        "NO_LEADER 2 00:07:00-00:08:00");
    }

    @Test
    void theRunsOfOtherJobsShowThatALeaderLackedTheJob() {
        start(node -> node.cron(HOURLY));
        cluster.crash(first);
        cluster.crash(second);
        cluster.elect(cluster.node().options("other", false, false).cron(MINUTELY));
        cluster.pass("90m");
        cluster.crash(cluster.leader);
        cluster.pass("1h");

        cluster.elect(cluster.node().cron(HOURLY));
        cluster.pass("1s");

        assertThat(passed()).containsExactly("NOT_DECLARED 1 01:00:00-01:00:00", "NO_LEADER 1 02:00:00-02:00:00");
    }

    @Test
    void timesWithoutTheBeanAreNotDeclared() {
        start(node -> node.cron(HOURLY));
        first.cancelTimers();
        cluster.pass("90m");

        first.cron(HOURLY);
        cluster.pass("1s");

        assertThat(passed()).containsExactly("NOT_DECLARED 1 01:00:00-01:00:00");
    }

    @Test
    void theTimesOfAReplacedExpressionAreAccountedForUpToTheChange() {
        start(node -> node.cron(MINUTELY));
        cluster.pass("1m");
        cluster.loseLeader();
        cluster.pass("3m");

        cluster.elect(cluster.node().cron(HOURLY));
        cluster.pass("5m");

        assertThat(passed()).containsExactly("NO_LEADER 2 00:02:00-00:03:00", "DISABLED 1 00:04:00-00:04:00");
        assertThat(cluster.record().schedules())
                .extracting(ScheduleRecord::key)
                .containsExactly("cron " + HOURLY + " (UTC)", "");
    }

    @Test
    void aLongGapIsCountedBeyondTheTimesThatAreListed() {
        start(node -> node.cron("* * * * * *"));
        cluster.crash(first);
        cluster.now = cluster.now.plus(Duration.ofHours(10));

        cluster.elect(second);
        cluster.pass("1s");

        assertThat(cluster.record().totals().started()
                        + cluster.record().totals().missed())
                .isEqualTo(36_002);
    }

    @Test
    void thePeriodsThatAnOverdueRateDoesNotMakeUpAreMissed() {
        start(node -> node.fixedRate(Duration.ofMinutes(10), Duration.ZERO));

        failOver("35m");
        cluster.pass("11m");

        assertThat(passed()).containsExactly("NO_LEADER 2 00:10:31-00:20:31");
        assertThat(cluster.starts()).containsExactly("00:00:31", "00:35:32", "00:45:32");
    }

    @Test
    void aFixedDelayCountsFromTheCompletionOfAReturnedFuture() {
        start(node -> {
            node.work = () -> {
                CallObserver observer = CallObserver.CURRENT.get();
                assertThat(observer.admit()).isTrue();
                calls.add(new Call(observer, cluster.now.plusSeconds(30)));
            };
            return node.fixedDelay(Duration.ofSeconds(20));
        });

        pass("70s");

        assertThat(cluster.starts()).containsExactly("00:00:31", "00:01:21");
    }

    @Test
    void aLeaderThatReturnsAfterAnOutageDoesNotReportItsFinishedRunAsInterrupted() {
        start(node -> node.cron("0 1 0 * * *"));
        first.work = () -> first.faults = () -> SimulatedNode.Fault.LOST;
        cluster.pass("40s");
        cluster.loseLeader();
        cluster.pass("5s");

        first.faults = () -> SimulatedNode.Fault.NONE;
        cluster.elect(first);
        cluster.pass("5s");

        assertThat(first.jobs.count(JOB, ScheduledJobs.Event.SUCCEEDED)).isOne();
        assertThat(first.jobs.count(JOB, ScheduledJobs.Event.INTERRUPTED)).isZero();
    }

    @Test
    void aRunThatOutlivesALostLeaseIsWaitedForOnItsOwnNode() {
        start(node -> {
            node.work = () -> assertThat(CallObserver.CURRENT.get().admit()).isTrue();
            return node.fixedDelay(Duration.ofSeconds(20));
        });
        cluster.loseLeader();
        cluster.pass("2s");

        cluster.elect(first);
        cluster.pass("60s");

        assertThat(cluster.starts()).hasSize(1);
    }

    @Test
    void aRunThatContinuesWithoutItsLeaseIsReportedOnceWithTheFix(CapturedOutput output) {
        start(node -> {
            node.work = () -> assertThat(CallObserver.CURRENT.get().admit()).isTrue();
            return node.fixedDelay(Duration.ofSeconds(20));
        });

        cluster.loseLeader();
        cluster.pass("5s");

        assertThat(output).containsOnlyOnce("continues after its token").contains("cancel-job");
    }

    @Test
    void timesOfAPauseThatEndsDuringAFailoverAreSkipped() {
        start(node -> node.cron(EVERY_FIVE_SECONDS));
        first.jobs.pause(JOB).join();
        cluster.pass("1s");
        cluster.crash(first);
        cluster.pass("15s");

        second.jobs.resume(JOB).join();
        cluster.pass("5s");
        cluster.elect(second);
        cluster.pass("2s");

        assertThat(cluster.times()).containsExactly("00:00:50");
        assertThat(second.jobs.record(JOB).totals().skipped()).isEqualTo(3);
    }

    @Test
    void timesWhileWritesFailAreRunLateOrMissed() {
        start(node -> node.cron("0/20 * * * * *"));
        var healthy = first.faults;
        first.faults = () -> Fault.LOST;
        cluster.pass("100s");

        first.faults = healthy;
        cluster.pass("5s");

        assertThat(cluster.times()).containsExactly("00:01:20", "00:01:40", "00:02:00");
        assertThat(passed()).containsExactly("NO_LEADER 2 00:00:40-00:01:00");
    }

    @Test
    void aRateBehindABusySchedulerSkipsPeriodsAndThenKeepsItsDistance() {
        start(node -> node.fixedRate(Duration.ofMinutes(10), Duration.ZERO));
        first.submit(() -> cluster.pass("29m"));

        cluster.pass("40m");

        assertThat(passed()).containsExactly("SCHEDULER_BUSY 1 00:10:31-00:10:31");
        assertThat(cluster.starts()).containsExactly("00:00:31", "00:29:32", "00:39:32");
    }

    @Test
    void aNewRateHasNoMissedPast() {
        cluster.elect(cluster.node());
        second = cluster.node().fixedRate(Duration.ofMinutes(1), Duration.ZERO);
        cluster.pass("10m");

        cluster.elect(second);
        cluster.pass("1s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 0, 0));
    }

    /** {@code -Dseeds=100000} runs more. */
    @Test
    @Tag("share")
    @Tag("seeded")
    void underRandomFaultsEveryTimeStartsOnceOrIsAmongThePassedTimes() {
        Set<Reason> reasons = new HashSet<>();
        Share.forEachSeed(120, seed -> new FaultyRun(seed).check().forEach(times -> reasons.add(times.reason())));
        if (Share.hasDefaultSeeds()) {
            assertThat(reasons).contains(Reason.NO_LEADER, Reason.PREVIOUS_RUN, Reason.PAUSED, Reason.DISABLED);
        }
    }

    /** Two schedules that share times, on nodes that have both, or have switched off one or both. */
    private final class FaultyRun {

        private final Random random;
        private final List<SimulatedNode> nodes = new ArrayList<>();
        private final Set<PassedTimes> passed = new HashSet<>();
        private final Set<Long> claimed = new HashSet<>();

        FaultyRun(long seed) {

            this.random = new Random(seed);
        }

        Set<PassedTimes> check() {
            cluster = new SimulatedCluster("2027-01-01T00:00:00.500Z", Duration.ofMillis(500));
            cluster.gracePeriod = Duration.ofSeconds(20);
            long begin = cluster.now.getEpochSecond();
            nodes.add(withBoth(cluster.node()));
            cluster.elect(nodes.get(0));
            cluster.pass("1s");
            nodes.addAll(List.of(faultyNode(), faultyNode()));
            for (int round = 0; round < 30; round++) {
                injectFault();
                cluster.pass(Duration.ofMillis(random.nextInt(12_000)));
            }
            nodes.forEach(cluster::crash);
            SimulatedNode last = withBoth(cluster.node().clock(Duration.ofSeconds(4)));
            cluster.elect(last);
            last.jobs.resume(JOB).join();
            // Long enough to wait for an unreported run, and to work off the times of a whole grace period.
            cluster.pass(cluster.gracePeriod.plusSeconds(45));
            remember();

            List<Long> times = LongStream.rangeClosed(begin + 1, cluster.now.getEpochSecond() + 4)
                    .filter(time -> time % 2 == 0 || time % 3 == 0)
                    .mapToObj(time -> time * 1000)
                    .toList();
            Totals totals = cluster.record().totals();
            cluster.started.forEach(run -> claimed.add(run.scheduled().toEpochMilli()));
            assertThat(cluster.started).extracting(Started::scheduled).doesNotHaveDuplicates();
            assertThat(times)
                    .allMatch(time -> claimed.contains(time) || passed.stream().anyMatch(range -> range.spans(time)));
            assertThat(totals.started() + totals.missed() + totals.skipped()).isEqualTo(times.size());
            return passed;
        }

        /** The history is bounded, so it is read before each write. */
        private void remember() {
            passed.addAll(cluster.record().passedTimes());
            cluster.record().runs().stream()
                    .filter(run -> run.outcome() == Outcome.INTERRUPTED)
                    .forEach(run -> claimed.add(run.claim().scheduledAt()));
        }

        private SimulatedNode withBoth(SimulatedNode node) {
            node.faults = () -> {
                remember();
                return Fault.NONE;
            };
            return node.cron("*/2 * * * * *").cron("*/3 * * * * *");
        }

        private SimulatedNode faultyNode() {
            SimulatedNode node = cluster.node().clock(Duration.ofMillis(random.nextInt(6000) - 3000));
            node.options(JOB, random.nextBoolean(), false).overlaps = random.nextBoolean();
            switch (random.nextInt(5)) {
                case 0 -> node.switchedOff();
                case 1 -> node.cron("*/3 * * * * *").switchedOff();
                default -> withBoth(node);
            }
            node.faults = () -> {
                remember();
                return random.nextInt(4) == 0 ? Fault.values()[random.nextInt(4)] : Fault.NONE;
            };
            node.work = () -> {
                if (random.nextInt(12) == 0) {
                    injectFault();
                    cluster.pass(Duration.ofMillis(random.nextInt(5000)));
                }
            };
            return node;
        }

        private void injectFault() {
            int chosen = random.nextInt(nodes.size());
            SimulatedNode node = nodes.get(chosen);
            switch (random.nextInt(9)) {
                case 0 -> {
                    cluster.crash(node);
                    nodes.set(chosen, faultyNode());
                }
                case 1 -> node.frozen = !node.frozen;
                case 2 -> node.drain();
                case 3, 4 -> cluster.loseLeader();
                case 5 -> {
                    var unused = random.nextInt(3) == 0 ? node.jobs.pause(JOB) : node.jobs.resume(JOB);
                }
                default -> {
                    node.frozen = false;
                    cluster.elect(node);
                }
            }
        }
    }

    private void start(UnaryOperator<SimulatedNode> declaration) {
        first = declaration.apply(cluster.node());
        second = declaration.apply(cluster.node());
        cluster.elect(first);
        cluster.pass("1s");
    }

    private void failOver(String gap) {
        cluster.crash(first);
        calls.clear();
        cluster.pass(gap);
        cluster.elect(second);
    }

    /** A job whose runs leave the scheduler free for the next one. */
    private SimulatedNode concurrent(SimulatedNode node, boolean overlaps, String duration) {
        node.overlaps = overlaps;
        node.asynchronous = true;
        node.work = () -> {
            CallObserver observer = CallObserver.CURRENT.get();
            assertThat(observer.admit()).isTrue();
            calls.add(new Call(observer, cluster.now.plus(Duration.parse("PT" + duration))));
            mostAtOnce = Math.max(mostAtOnce, calls.size());
        };
        return node.cron(EVERY_FIVE_SECONDS);
    }

    /** Also ends the work on other threads, which the job measures in real time. */
    private void pass(String duration) {
        Instant end = cluster.now.plus(Duration.parse("PT" + duration));
        while (cluster.now.isBefore(end)) {
            cluster.pass(cluster.tick);
            for (Call call : List.copyOf(calls)) {
                if (!call.end().isAfter(cluster.now)) {
                    calls.remove(call);
                    call.observer().completed(null);
                }
            }
        }
    }

    private List<String> passed() {
        return cluster.record().passedTimes().stream()
                .map(times -> times.reason() + " " + times.count() + " " + timeOfDay(times.first()) + "-"
                        + timeOfDay(times.last()))
                .toList();
    }

    private static String timeOfDay(long time) {
        return Instant.ofEpochMilli(time).toString().substring(11, 19);
    }
}
