package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.service.job.JobRecord.Totals;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Jobs whose method has only the lock of another library. The timer of the first node fires first, and the second node leads. */
@Tag("component")
class ExternalLockSimulationTests {

    private static final String MINUTELY = "0 * * * * *";
    private static final String LEFT_OUT = "has left out";
    private static final Runnable FAILS = () -> {
        throw new IllegalStateException("disk full");
    };

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofMillis(100));
    private final SimulatedLock lock = new SimulatedLock(cluster);

    private SimulatedNode first;
    private SimulatedNode second;

    ExternalLockSimulationTests() {}

    private void start(UnaryOperator<SimulatedNode> schedule) {
        first = schedule.apply(lock.node());
        second = schedule.apply(lock.node());
        cluster.assignName(second);
        cluster.pass("2s");
    }

    private void crash(SimulatedNode node) {
        cluster.crash(node);
        cluster.inContact.remove(node.pid);
    }

    private void restartAllAfter(String gap, String cron) {
        crash(first);
        crash(second);
        cluster.pass(gap);
        start(node -> node.cron(cron));
    }

    private List<Long> nodesOfRuns() {
        return cluster.started.stream().map(Started::node).toList();
    }

    private List<Outcome> outcomes() {
        return cluster.record().runs().stream().map(RunRecord::outcome).toList();
    }

    private static JobStatus status(SimulatedNode node) {
        return node.jobs.find(SimulatedCluster.JOB).orElseThrow();
    }

    @Test
    void aNodeOnStandbyTriesTheLockOnlyWhileNoOtherNodeHoldsTheName() {
        start(node -> node.cron(MINUTELY));
        first.environment.directory().setOnStandby(true);
        cluster.pass("2m");
        crash(second);

        cluster.pass("1m");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00", "00:03:00");
        assertThat(nodesOfRuns()).containsExactly(second.pid, second.pid, first.pid);
    }

    @Test
    void theWinnerRecordsACronTimeWithTwoWritesAndNoOtherNodeRepeatsIt() {
        start(node -> node.cron(MINUTELY));
        long before = cluster.appends;
        cluster.pass("2m");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00");
        assertThat(cluster.record().runs())
                .extracting(run -> run.claim().node())
                .containsExactly(first.pid, first.pid);
        assertThat(cluster.appends - before).isEqualTo(4);
        assertThat(first.jobs.count(SimulatedCluster.JOB, ScheduledJobs.Event.SUCCEEDED))
                .isEqualTo(2);
        assertThat(status(first).runs()).isEqualTo(status(second).runs());
    }

    @ParameterizedTest
    @CsvSource({"0, 2m, 0", "0, 3m, 1", "0, 10m, 1", "1000, 10m, 0"})
    @ExtendWith(OutputCaptureExtension.class)
    void aNodeWarnsOnceIfItKeepsLeavingOutTimesThatTheLockAloneWouldAllow(
            long atLeast, String duration, int warnings, CapturedOutput output) {
        lock.atLeast = atLeast;
        start(node -> node.cron(MINUTELY));
        cluster.pass(duration);

        assertThat(nodesOfRuns()).containsOnly(first.pid);
        assertThat(output.getAll().lines().filter(line -> line.contains(LEFT_OUT)))
                .hasSize(warnings)
                .allSatisfy(line -> assertThat(line).contains("WARN", "@SchedulerLock", "lockAtLeastFor"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void nodesThatTakeTurnsOrArePausedDoNotWarnOfLeftOutTimes(CapturedOutput output) {
        start(node -> node.cron(MINUTELY));
        for (int turn = 0; turn < 3; turn++) {
            cluster.pass("2m");
            first.work = FAILS;
            cluster.pass("1m");
            first.work = () -> {};
        }
        second.jobs.pause(SimulatedCluster.JOB).join();
        cluster.pass("5m");

        assertThat(nodesOfRuns()).filteredOn(pid -> pid == second.pid).hasSize(3);
        assertThat(output).doesNotContain(LEFT_OUT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @ExtendWith(OutputCaptureExtension.class)
    void aTimeThatIsPausedAfterAnotherNodeHasStartedItCausesNoWarning(boolean fails, CapturedOutput output) {
        start(node -> node.cron(MINUTELY));
        first.work = () -> {
            second.jobs.pause(SimulatedCluster.JOB).join();
            if (fails) {
                FAILS.run();
            }
        };
        for (int time = 0; time < 4; time++) {
            cluster.pass("1m");
            second.jobs.resume(SimulatedCluster.JOB).join();
        }

        assertThat(nodesOfRuns()).hasSize(4).containsOnly(first.pid);
        assertThat(output).doesNotContain(LEFT_OUT);
    }

    @Test
    void aTimeThatAnotherNodeRunsBetweenTheCheckAndTheLockIsNotRepeated() {
        start(node -> node.cron(MINUTELY));
        var withLock = first.advice;
        first.advice = method -> {
            cluster.pass("1s");
            withLock.accept(method);
        };
        cluster.pass("40s");

        assertThat(nodesOfRuns()).containsExactly(second.pid);
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"5, 12, 0", "20, 3, 6", "86400, 1, 2"})
    void eachNodeKeepsItsOwnPeriod(int seconds, int runsOfEach, int recorded) {
        start(node -> node.fixedDelay(Duration.ofSeconds(seconds)));
        cluster.pass("57s");

        assertThat(nodesOfRuns())
                .hasSize(2 * runsOfEach)
                .filteredOn(pid -> pid == first.pid)
                .hasSize(runsOfEach);
        assertThat(cluster.record().totals()).isEqualTo(new Totals(recorded, 0, 0, 0));
        assertThat(status(first).problem()).isNull();
    }

    @Test
    void eachNodeKeepsItsOwnSchedule() {
        cluster.assignName(lock.node().cron(MINUTELY));
        lock.node().cron("40 * * * * *");
        cluster.pass("80s");

        assertThat(cluster.starts()).containsExactly("00:00:40", "00:01:00", "00:01:40");
        assertThat(outcomes()).hasSize(3);
    }

    @Test
    void aBusyNodeDelaysNothingAndOnlyAJobWithoutAnyThreadIsOverdue() {
        start(node -> node.cron(MINUTELY));
        second.threadBusy = true;
        cluster.pass("2m");
        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00");
        assertThat(status(second).problem()).isNull();

        first.threadBusy = true;
        cluster.pass("2m");
        assertThat(status(second).problem().reason()).isEqualTo(JobProblem.Reason.SCHEDULER_BUSY);

        first.threadBusy = false;
        cluster.pass("5s");
        assertThat(cluster.times()).endsWith("00:02:00", "00:04:00");
        assertThat(cluster.record().passedTimes())
                .extracting(PassedTimes::reason)
                .containsExactly(PassedTimes.Reason.SCHEDULER_BUSY);
    }

    @Test
    void aNodeThatAlwaysWinsAndAlwaysFailsKeepsNoTimeFromAnother() {
        start(node -> node.cron(MINUTELY));
        first.work = FAILS;
        cluster.pass("2m");

        assertThat(outcomes()).containsExactly(Outcome.FAILED, Outcome.SUCCEEDED, Outcome.FAILED, Outcome.SUCCEEDED);
        assertThat(status(second).problem()).isNull();
    }

    @Test
    void theSuccessForOneTenantDoesNotHideTheFailureForAnother() {
        lock.atLeast = 1000;
        start(node -> node.cron(MINUTELY));
        first.work = FAILS;
        second.callsOfTimer = 2;
        second.advice = second.advice.andThen(nextTenant -> lock.heldUntil = 0);
        cluster.pass("40s");

        assertThat(outcomes()).containsExactly(Outcome.FAILED, Outcome.SUCCEEDED);
        assertThat(status(second).problem().reason()).isEqualTo(JobProblem.Reason.FAILED);
    }

    @Test
    void aNodeThatHangsAtOneTenantDelaysNoOtherTenantAndContinuesAsUnderTheLockAlone() {
        startWithThreeTenants(55_000);
        cluster.pass("1m");
        cluster.started.clear();
        first.work = () -> {
            first.work = () -> {};
            cluster.pass("50s");
        };
        cluster.pass("40s");

        assertThat(nodesOfRuns()).containsExactly(first.pid, second.pid, second.pid);
        assertThat(cluster.starts()).containsOnly("00:02:00");

        cluster.pass("20s");
        assertThat(cluster.starts()).hasSize(6).endsWith("00:03:00", "00:03:00", "00:03:00");
        assertThat(outcomes()).containsOnly(Outcome.SUCCEEDED);
    }

    @Test
    void aNodeThatCrashesAtOneTenantDelaysNoOtherTenant() {
        startWithThreeTenants(5000);
        cluster.pass("1m");
        cluster.started.clear();
        first.work = () -> crash(first);
        cluster.pass("40s");

        assertThat(nodesOfRuns()).containsExactly(first.pid, second.pid, second.pid);
        assertThat(cluster.starts()).containsOnly("00:02:00");
    }

    @Test
    void aNodeThatFailsForAllTenantsKeepsNoTimeFromASlightlySlowerOne() {
        startWithThreeTenants(0);
        second.clock(Duration.ofMillis(-300));
        first.work = FAILS;
        cluster.pass("3m");

        assertThat(nodesOfRuns()).filteredOn(pid -> pid == second.pid).hasSize(9);
    }

    private void startWithThreeTenants(long atLeast) {
        List<SimulatedLock> locks = List.of(lock, new SimulatedLock(cluster), new SimulatedLock(cluster));
        locks.forEach(each -> each.atLeast = atLeast);
        start(node -> node.cron(MINUTELY));
        SimulatedLock.perTenant(first, locks);
        SimulatedLock.perTenant(second, locks);
    }

    @Test
    void aLateTimerRepeatsAnInterruptedRunOnceItsLockHasExpired() {
        lock.atMost = 10_000;
        start(node -> node.cron(MINUTELY));
        second.threadBusy = true;
        first.work = () -> crash(first);
        cluster.pass("50s");
        second.threadBusy = false;
        cluster.pass("20s");

        assertThat(outcomes()).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aNodeDoesNotWarnOfTimesForWhichTheLockWasHeld(CapturedOutput output) {
        start(node -> node.cron(MINUTELY));
        first.work = () -> cluster.pass("20s");
        cluster.pass("4m");

        assertThat(nodesOfRuns()).hasSize(4).containsOnly(first.pid);
        assertThat(output).doesNotContain(LEFT_OUT);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aNodeDoesNotWarnOfTimesThatItsOtherTimerHasRun(CapturedOutput output) {
        cluster.assignName(lock.node().cron(MINUTELY).cron("0 */2 * * * *"));
        cluster.pass("7m");

        assertThat(cluster.started).hasSize(7);
        assertThat(output).doesNotContain(LEFT_OUT);
    }

    @Test
    void theRunsDuringAnOutageOfTheLogAreRecordedAfterIt() {
        lock.atLeast = 1000;
        start(node -> node.cron(MINUTELY));
        first.logAway = true;
        second.suspend();
        cluster.pass("3m");
        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00", "00:03:00");

        first.logAway = false;
        second.resume();
        cluster.pass("10s");
        assertThat(cluster.started).hasSize(3);
        assertThat(outcomes()).containsOnly(Outcome.SUCCEEDED);
        assertThat(cluster.record().totals()).isEqualTo(new Totals(3, 0, 0, 0));
    }

    @Test
    void aTimeDuringAnOutageOfTheLockRunsLate() {
        start(node -> node.cron(MINUTELY));
        lock.cutOff.addAll(List.of(first, second));
        cluster.pass("45s");
        assertThat(status(first).problem().message()).contains("no connection");

        lock.cutOff.clear();
        cluster.pass("10s");
        assertThat(cluster.times()).containsExactly("00:01:00");
        assertThat(status(first).problem()).isNull();
    }

    @Test
    void aNodeWithoutAConnectionReportsNoFailureOfATimeThatAnotherHasRun() {
        start(node -> node.cron(MINUTELY));
        lock.cutOff.add(first);
        second.clock(Duration.ofMillis(-50));
        cluster.pass("40s");

        assertThat(status(first).runs()).extracting(RunRecord::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void aFailureWithoutARecordEndsOnceOtherNodesWinTheLock() {
        start(node -> node.fixedDelay(Duration.ofSeconds(5)));
        second.work = FAILS;
        cluster.pass("5s");
        assertThat(status(second).problem()).isNotNull();

        lock.atLeast = 1000;
        cluster.pass("70s");
        assertThat(status(second).problem()).isNull();
    }

    @Test
    void refusedTimesLeaveTheRunsInTheHistory() {
        lock.atLeast = 1_800_000;
        start(node -> node.cron(MINUTELY));
        cluster.pass("20m");

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 0, 19));
        assertThat(status(second).problem()).isNull();
    }

    @Test
    void aTimeThatTheLockHasRefusedDoesNotRunLate() {
        start(node -> node.cron(MINUTELY));
        lock.heldUntil = Instant.parse("2027-01-01T00:01:01Z").toEpochMilli();
        cluster.pass("2m");

        assertThat(cluster.times()).containsExactly("00:02:00");
        assertThat(cluster.record().totals()).isEqualTo(new Totals(1, 0, 0, 1));
    }

    @Test
    void aPauseStopsAllNodesButNotARequestedRun() {
        start(node -> node.cron(MINUTELY).fixedRate(Duration.ofSeconds(5), Duration.ofSeconds(5)));
        first.jobs.pause(SimulatedCluster.JOB).join();
        first.jobs.requestRun(SimulatedCluster.JOB).join();
        cluster.pass("2m");

        assertThat(nodesOfRuns()).containsExactly(second.pid);
        assertThat(cluster.record().passedTimes())
                .extracting(PassedTimes::reason)
                .containsExactly(PassedTimes.Reason.PAUSED);
    }

    @Test
    void aRequestedRunWaitsForTheRunOfAnotherNode() {
        start(node -> node.cron(MINUTELY));
        first.work = () -> {
            first.jobs.requestRun(SimulatedCluster.JOB).join();
            cluster.pass("20s");
        };
        cluster.pass("1m");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:01:20");
    }

    @Test
    void aRunCanBeCancelledFromAnotherNode() {
        start(node -> node.cron(MINUTELY));
        first.work = () -> {
            second.jobs.cancel(SimulatedCluster.JOB).join();
            cluster.pass("1s");
        };
        cluster.pass("40s");

        assertThat(outcomes()).containsExactly(Outcome.CANCELLED);
    }

    @Test
    void theCallsForSeveralTenantsAreOneRun() {
        start(node -> node.cron(MINUTELY));
        first.callsOfTimer = 3;
        second.callsOfTimer = 3;
        cluster.pass("1m");

        assertThat(nodesOfRuns()).containsExactly(first.pid, first.pid, first.pid);
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);

        second.threadBusy = true;
        cluster.pass("1m");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"90000, 00:01:00 00:03:00 00:04:00", "600000, 00:01:00"})
    void theTimesAfterTheLockOfAHungRunHasExpiredRunOnAnotherNode(long atMost, String starts) {
        lock.atMost = atMost;
        start(node -> node.cron(MINUTELY));
        first.work = () -> cluster.pass("3m30s");
        cluster.pass("30s");

        assertThat(String.join(" ", cluster.starts())).isEqualTo(starts);
        assertThat(outcomes()).containsOnly(Outcome.SUCCEEDED);
    }

    @Test
    void aRunHasNoTokenAndAHandoverDoesNotReportItAsInterrupted() {
        // The run may have extended its lock.
        lock.atMost = 10_000;
        start(node -> node.cron(MINUTELY));
        List<Object> seen = new ArrayList<>();
        first.work = () -> {
            cluster.assignName(first);
            cluster.pass("30s");
            seen.add(first.findFencingToken().isPresent());
            seen.addAll(outcomes());
        };
        cluster.pass("70s");

        assertThat(seen).containsExactly(false, Outcome.RUNNING);
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void theLeaderReportsTheRunOfACrashedNode() {
        start(node -> node.cron(MINUTELY));
        first.work = () -> crash(first);
        cluster.pass("40s");

        assertThat(outcomes()).containsExactly(Outcome.INTERRUPTED);
    }

    @Test
    void aLeaderThatClaimsTheTimesItselfKeepsThemUntilItIsReplaced() {
        first = lock.node().cron(MINUTELY);
        second = cluster.node().named().cron(MINUTELY);
        cluster.assignName(second);
        cluster.pass("85s");
        second.frozen = true;
        cluster.pass("10s");
        cluster.assignName(first);
        cluster.pass("1m");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00", "00:03:00");
        assertThat(nodesOfRuns()).containsExactly(second.pid, first.pid, first.pid);
    }

    @ParameterizedTest
    @CsvSource({"30000, 60000, 00:01:10 00:02:00, 0", "55000, 60000, 00:02:00, 1", "0, 5000, 00:02:00, 1"})
    void aTimeDuringARestartRunsLateUnlessThatCouldCostOrRepeatARun(
            long atLeast, long maxDelay, String starts, int missed) {
        lock.atLeast = atLeast;
        lock.maxDelay = maxDelay;
        start(node -> node.cron(MINUTELY));
        restartAllAfter("36s", MINUTELY);
        cluster.pass("1m");

        assertThat(String.join(" ", cluster.starts())).isEqualTo(starts);
        assertThat(cluster.record().totals().missed()).isEqualTo(missed);
    }

    @Test
    void aLateRunDoesNotHoldTheLockAtTheTimeOfAnotherJob() {
        lock.atLeast = 30_000;
        lock.nextTimeOfOtherJob = Instant.parse("2027-01-01T00:01:30Z").toEpochMilli();
        start(node -> node.cron(MINUTELY));
        restartAllAfter("36s", MINUTELY);
        cluster.pass("15s");

        assertThat(cluster.started).isEmpty();
    }

    @Test
    void aLateRunThatReachesTheLockAfterItsDeadlineIsMissed() {
        lock.maxDelay = 20_000;
        start(node -> node.cron(MINUTELY));
        restartAllAfter("36s", MINUTELY);
        var withLock = second.advice;
        second.advice = method -> {
            cluster.pass("20s");
            withLock.accept(method);
        };
        cluster.pass("30s");

        assertThat(cluster.record().totals()).isEqualTo(new Totals(0, 0, 1, 0));
    }

    @Test
    void aTenantIsServedAlthoughAnotherNodeHasBegunTheNextTime() {
        lock.atMost = 1000;
        start(node -> node.cron(MINUTELY));
        first.callsOfTimer = 2;
        first.work = () -> {
            first.work = () -> {};
            cluster.pass("70s");
        };
        cluster.pass("40s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00", "00:01:00");
    }

    @Test
    void aShutdownDoesNotWaitForARunWhoseStartAPauseHasOvertaken() {
        start(node -> node.cron(MINUTELY));
        first.faults = () -> Fault.STALLED;
        cluster.pass("29s");
        assertThat(first.jobs.node().owesResults(Long.MAX_VALUE)).isTrue();

        second.jobs.pause(SimulatedCluster.JOB).join();
        first.commitStalled();
        assertThat(first.jobs.node().owesResults(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void severalTimesRunLateInTheirOrder() {
        start(node -> node.cron("*/20 * * * * *"));
        restartAllAfter("55s", "*/20 * * * * *");
        cluster.pass("15s");

        assertThat(cluster.times()).containsExactly("00:00:40", "00:01:00", "00:01:20", "00:01:40");
    }

    @ParameterizedTest
    @CsvSource({"00:10:00, 0", "00:05:00, 4"})
    void theTimesOfARollbackAreMissedOnlyAfterTheLockWasLastTaken(String lastTaken, int missed) {
        start(node -> node.cron(MINUTELY));
        lock.takenAt = Instant.parse("2027-01-01T" + lastTaken + "Z").toEpochMilli();
        restartAllAfter("10m", MINUTELY);

        assertThat(cluster.record().totals().missed()).isEqualTo(missed);
    }

    static LongStream seeds() {
        return Share.seeds(100);
    }

    /** One node always has a thread and the lock's store, so under the lock alone each time would run once and on time. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void noFaultOfTheLogOrTheLeaderLosesDelaysOrRepeatsATime(long seed) {
        Random random = new Random(seed);
        lock.atLeast = 1000;
        List<SimulatedNode> nodes = new ArrayList<>();
        for (int round = 0; round < 30; round++) {
            while (nodes.size() < 3) {
                nodes.add(lock.node().cron("*/5 * * * * *"));
            }
            cluster.pass(Duration.ofSeconds(1 + random.nextInt(8)));
            SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
            switch (random.nextInt(6)) {
                case 0 -> crash(nodes.remove(nodes.indexOf(node)));
                case 1 -> node.logAway = !node.logAway;
                case 2 -> node.faults = () -> Fault.values()[random.nextInt(Fault.values().length)];
                case 3 -> {
                    lock.cutOff.clear();
                    lock.cutOff.add(node);
                }
                default -> cluster.assignName(node);
            }
            node.commitStalled();
        }
        for (SimulatedNode node : nodes) {
            node.logAway = false;
            node.faults = () -> Fault.NONE;
            node.commitStalled();
        }
        lock.cutOff.clear();
        cluster.assignName(nodes.get(0));
        cluster.pass("20s");

        long times = Duration.between(Instant.parse("2027-01-01T00:00:30Z"), cluster.now)
                        .toSeconds()
                / 5;
        assertThat(cluster.times()).doesNotHaveDuplicates().hasSize((int) times).isEqualTo(cluster.starts());
        assertThat(outcomes()).doesNotContain(Outcome.RUNNING).endsWith(Outcome.SUCCEEDED);
        assertThat(cluster.record().runs())
                .extracting(run -> run.claim().scheduledAt())
                .doesNotHaveDuplicates();
        assertThat(nodes).allSatisfy(node -> assertThat(status(node).problem()).isNull());
    }
}
