package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.service.job.JobRecord.Totals;
import io.omnipaxos.service.job.RunRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Times that are passed over around queued calls, wrong clocks, backlogs and outages, in virtual time. */
@Tag("component")
class PassedTimeTests {

    private static final String EVERY_TEN_SECONDS = "*/10 * * * * *";

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:01Z", Duration.ofMillis(500));

    @Test
    void withdrawnCallsRunOnTheSuccessorWithoutTheTimesThatWereSkippedBehindThem() {
        SimulatedNode leader = nodeWithBusyExecutor();
        cluster.elect(leader);
        cluster.pass("25s");
        leader.jobs.pause(JOB).join();
        cluster.pass("20s");
        leader.jobs.resume(JOB).join();
        cluster.pass("10s");

        CompletableFuture<Void> drained = leader.drain();
        cluster.pass("1s");
        cluster.started.clear();
        cluster.elect(cluster.node().cron(EVERY_TEN_SECONDS));
        cluster.pass("10s");

        assertThat(drained).isDone();
        assertThat(cluster.times()).containsExactly("00:00:10", "00:00:20", "00:00:50", "00:01:00");
        assertThat(cluster.record().totals())
                .extracting(Totals::started, Totals::interrupted, Totals::skipped)
                .containsExactly(7L, 3L, 2L);
    }

    @Test
    void withdrawnCallsAreQueuedOnASuccessorThatIsNeverIdle() {
        SimulatedNode leader = nodeWithBusyExecutor();
        cluster.elect(leader);
        cluster.pass("35s");
        leader.jobs.pause(JOB).join();
        cluster.pass("10s");
        leader.jobs.resume(JOB).join();
        CompletableFuture<Void> drained = leader.drain();
        cluster.pass("1s");
        assertThat(drained).isDone();
        assertThat(cluster.record().runs()).hasSize(3).allMatch(RunRecord::rerunPending);

        SimulatedNode successor = cluster.node();
        successor.asynchronous = true;
        successor.leavesCallsRunning = true;
        cluster.elect(successor.cron(EVERY_TEN_SECONDS));
        cluster.pass("10s");

        assertThat(cluster.record().pendingRerun()).isNull();
    }

    @Test
    void withdrawnCallsFailInsteadOfStartingAfterALongOutage() {
        withdrawCallsBeforeLongOutage();

        SimulatedNode successor = cluster.node().cron(EVERY_TEN_SECONDS);
        cluster.elect(successor);
        cluster.pass("2s");

        assertThat(cluster.times()).first().isEqualTo("04:59:50");
        assertThat(successor.jobs.count(JOB, ScheduledJobs.Event.MISSED))
                .isEqualTo(cluster.record().totals().missed() + 2);
        assertThat(cluster.record().runs())
                .filteredOn(run -> run.outcome() == RunRecord.Outcome.FAILED)
                .hasSize(2)
                .allSatisfy(run -> assertThat(run.error()).contains("withdrew", "grace period"));
    }

    @Test
    void aJobThatRepeatsInterruptedRunsStartsWithdrawnCallsAfterALongOutage() {
        withdrawCallsBeforeLongOutage();

        SimulatedNode successor = cluster.node();
        successor.options = new JobOptions(JOB, "", false, true, Duration.ZERO, false, false, null);
        cluster.elect(successor.cron(EVERY_TEN_SECONDS));
        cluster.pass("2s");

        assertThat(cluster.times()).startsWith("00:00:10", "00:00:20", "04:59:50");
    }

    @Test
    void withdrawnCallsOfAFixedRateSurviveAnOutageWithinTheGracePeriod() {
        SimulatedNode leader = cluster.node();
        leader.asynchronous = true;
        leader.adviceSkips = true;
        queueCallsBeforePause(leader.fixedRate(Duration.ofSeconds(10), Duration.ofSeconds(9)), "25s");
        handOver(leader);
        cluster.pass("25s");

        cluster.elect(cluster.node().fixedRate(Duration.ofSeconds(10), Duration.ofSeconds(9)));
        cluster.pass("2s");

        assertThat(cluster.times()).startsWith("00:00:10", "00:00:20");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "8, 0", "9, 9", "12, 12", "30, 30"})
    void theSuccessorRunsEachQueuedCall(int calls, long asReruns) {
        cluster.gracePeriod = Duration.ofHours(1);
        SimulatedNode leader = nodeWithBusyExecutor();
        cluster.elect(leader);
        cluster.pass(Duration.ofSeconds(10L * calls));
        handOver(leader);

        cluster.elect(cluster.node().cron(EVERY_TEN_SECONDS));
        cluster.pass("2s");

        assertThat(cluster.times()).hasSize(calls).doesNotHaveDuplicates().isSorted();
        assertThat(cluster.record().totals().interrupted()).isEqualTo(asReruns);
    }

    @ParameterizedTest
    @CsvSource({"15s, 75s, 9", "25s, 90s, 11", "1025s, 0s, 100"})
    void theSuccessorRunsTheCallsThatWereQueuedAroundAPause(String before, String after, int calls) {
        SimulatedNode leader = nodeWithBusyExecutor();
        queueCallsBeforePause(leader, before);
        cluster.pass(after);
        handOver(leader);

        cluster.elect(cluster.node().cron(EVERY_TEN_SECONDS));
        cluster.pass("1s");

        assertThat(cluster.times()).hasSize(calls).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void manyQueuedCallsSurviveTwoHandovers() {
        SimulatedNode first = nodeWithBusyExecutor();
        cluster.elect(first);
        cluster.pass("300s");
        handOver(first);
        SimulatedNode second = nodeWithBusyExecutor();
        cluster.elect(second);
        cluster.pass("2s");
        handOver(second);

        cluster.elect(cluster.node().cron(EVERY_TEN_SECONDS));
        cluster.pass("2s");

        assertThat(cluster.times()).hasSize(30).doesNotHaveDuplicates();
    }

    private void withdrawCallsBeforeLongOutage() {
        SimulatedNode leader = nodeWithBusyExecutor();
        queueCallsBeforePause(leader, "25s");
        handOver(leader);
        cluster.pass("5h");
    }

    private void queueCallsBeforePause(SimulatedNode leader, String duration) {
        cluster.elect(leader);
        cluster.pass(duration);
        leader.jobs.pause(JOB).join();
        cluster.pass("20s");
        leader.jobs.resume(JOB).join();
    }

    /** The leader ends as soon as nothing holds its handover back. */
    private void handOver(SimulatedNode leader) {
        CompletableFuture<Void> drained = leader.drain();
        for (int tick = 0; tick < 5 && !drained.isDone(); tick++) {
            cluster.pass("0.5s");
        }
        assertThat(drained).isDone();
        cluster.crash(leader);
        cluster.started.clear();
    }

    private SimulatedNode nodeWithBusyExecutor() {
        SimulatedNode node = cluster.node();
        node.asynchronous = true;
        node.adviceSkips = true;
        return node.cron(EVERY_TEN_SECONDS);
    }

    @Test
    void aWithdrawnCallThatTheRecordHasDroppedCountsAsInterrupted() {
        SimulatedNode leader = nodeWithBusyExecutor();
        cluster.elect(leader);
        cluster.pass("1025s");
        leader.jobs.pause(JOB).join();
        cluster.pass("20s");

        CompletableFuture<Void> drained = leader.drain();
        cluster.pass("3s");

        assertThat(drained).isDone();
        assertThat(cluster.record().runs()).hasSize(100).allMatch(RunRecord::rerunPending);
        assertThat(leader.jobs.count(JOB, ScheduledJobs.Event.INTERRUPTED)).isEqualTo(2);
    }

    @Test
    void aJobThatWasResumedWhileTheClockWasAheadRunsOnceTheClockIsRight() {
        SimulatedNode leader = cluster.node().cron(EVERY_TEN_SECONDS);
        cluster.elect(leader);
        leader.jobs.pause(JOB).join();
        cluster.pass("1s");
        leader.clock(Duration.ofHours(1));
        cluster.pass("1s");
        leader.jobs.resume(JOB).join();
        cluster.pass("1s");

        leader.clock(Duration.ZERO);
        cluster.pass("20s");

        assertThat(cluster.times()).containsExactly("00:00:10", "00:00:20");
    }

    @Test
    void theTimesOfAPauseStaySkippedAfterTheClockWasBehind() {
        SimulatedNode leader = cluster.node().cron(EVERY_TEN_SECONDS);
        cluster.elect(leader);
        leader.jobs.pause(JOB).join();
        cluster.pass("34s");
        leader.jobs.resume(JOB).join();
        cluster.pass("1s");

        leader.clock(Duration.ofHours(-1));
        cluster.pass("2s");
        leader.clock(Duration.ZERO);
        cluster.pass("5s");

        assertThat(cluster.times()).containsExactly("00:00:40");
    }

    @Test
    void aClockThatIsSetBackByWholePeriodsCostsFewWrites() {
        SimulatedNode leader = cluster.node().fixedRate(Duration.ofMinutes(1), Duration.ZERO);
        cluster.elect(leader);
        cluster.pass("600s");
        long before = cluster.appends;
        cluster.afterApply = () -> assertThat(cluster.appends - before).isLessThan(20);
        cluster.started.clear();

        leader.clock(Duration.ofMinutes(-8));
        cluster.pass("130s");

        assertThat(cluster.started).hasSize(2);
        assertThat(cluster.appends - before).isLessThan(20);
    }

    @Test
    void aJobStaysOverdueWhenTheBacklogBehindALateRunIsPassedOver() {
        SimulatedNode leader = cluster.node().cron(EVERY_TEN_SECONDS);
        cluster.elect(leader);
        cluster.pass("1s");
        cluster.loseLeader();
        cluster.pass("13s");
        leader.schedulerRejects = true;
        cluster.elect(leader);
        cluster.pass("20s");

        leader.work = () -> leader.schedulerRejects = true;
        leader.schedulerRejects = false;
        cluster.pass("80s");

        assertThat(cluster.times()).containsExactly("00:00:10");
        assertThat(leader.jobs.find(JOB).orElseThrow().overdue()).isGreaterThan(Duration.ofSeconds(78));
    }

    @Test
    void theTimesOfAnOutageExpireAlthoughARunWasAbandonedInIt() {
        abandonRunInOutageUntil("00:03:00");

        assertThat(cluster.times()).containsExactly("00:00:10");
        assertThat(cluster.record().totals().missed()).isOne();
    }

    @Test
    void aTimeDoesNotExpireDuringTheRenewalThatFollowsAnOutage() {
        abandonRunInOutageUntil("00:01:46");

        assertThat(cluster.times()).containsExactly("00:00:10", "00:00:50");
    }

    private void abandonRunInOutageUntil(String end) {
        SimulatedNode leader = cluster.node();
        leader.options = new JobOptions(JOB, "", false, false, Duration.ofSeconds(3), false, false, null);
        cluster.elect(leader.cron("10,50 0 * * * *"));
        Admission otherWork = leader.admit();
        leader.work = () -> {
            leader.work = () -> {};
            leader.suspend();
            cluster.pass("20s");
        };
        cluster.pass("40s");
        cluster.pass(Duration.between(cluster.now, Instant.parse("2027-01-01T" + end + "Z")));

        leader.resume();
        cluster.pass("5s");
        otherWork.close();
        cluster.pass("5s");

        assertThat(cluster.renewals).isOne();
    }

    @Test
    void aTimeThatWaitsForAThreadSurvivesAFailedDeferral() {
        SimulatedNode leader = cluster.node().cron("10 0 * * * *");
        cluster.elect(leader);
        cluster.pass("1s");

        leader.threadBusy = true;
        leader.logAway = true;
        cluster.pass("25s");
        leader.logAway = false;
        cluster.pass("2m");
        leader.threadBusy = false;
        cluster.pass("1s");

        assertThat(cluster.times()).containsExactly("00:00:10");
    }
}
