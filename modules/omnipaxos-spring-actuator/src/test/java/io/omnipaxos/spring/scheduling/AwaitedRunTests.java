package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.operations.actuate.JobDescription;
import io.omnipaxos.internal.service.job.JobCommand;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that runs each minute, whose first run, at 00:01:00, meets an outage or loses its token. */
@Tag("component")
class AwaitedRunTests {

    private static final List<UnaryOperator<SimulatedNode>> SCHEDULES = List.of(
            node -> node.cron("0 * * * * *"),
            node -> node.fixedDelay(Duration.ofSeconds(30)),
            node -> node.fixedRate(Duration.ofSeconds(30), Duration.ZERO));

    private UnaryOperator<SimulatedNode> schedule = SCHEDULES.get(0);
    private SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:50Z", Duration.ofMillis(500));
    private final List<JobStatus> seen = new ArrayList<>();
    private SimulatedNode first;
    private SimulatedNode second;
    private SimulatedNode third;

    @Test
    void aRunContinuesThroughASuspensionWithItsToken() {
        start(false, true);

        duringFirstRun(() -> {
            first.suspend();
            cluster.pass("30s");
            first.resume();
            cluster.pass("60s");
        });

        assertThat(cluster.times()).containsExactly("00:01:00");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
        assertThat(cluster.renewals).isZero();
    }

    @Test
    void aResultFromASuspensionIsRecordedAfterItAndATimeDuringItRunsLate() {
        start(false, true);

        duringFirstRun(() -> {
            first.suspend();
            cluster.pass("5s");
        });
        cluster.pass("70s");
        first.resume();
        cluster.pass("5s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
        assertThat(cluster.starts().get(1)).isEqualTo("00:02:15");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimesDuringARunThatEndsInAnOutageAreSkipped(boolean leaseLapses) {
        schedule = node -> node.cron("*/15 * * * * *");
        start(false, false);

        duringFirstRun(() -> {
            first.faults = () -> Fault.STALLED;
            cluster.pass("16s");
            if (leaseLapses) {
                first.suspend();
            }
            cluster.pass("19s");
        });
        cluster.pass("3s");
        first.faults = () -> Fault.NONE;
        first.resume();
        first.commitOldestStalled();
        cluster.pass("10s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:01:45");
    }

    @Test
    void aWriteThatFailedBeforeAWaitIsNotReportedDuringIt() {
        start(true, false);

        duringFirstRun(() -> {
            first.faults = () -> Fault.LOST;
            cluster.pass("65s");
            cluster.elect(first);
            first.faults = () -> Fault.NONE;
            cluster.pass("3m");
            look(first);
        });

        assertThat(seen.get(0).problem().reason()).isEqualTo(JobProblem.Reason.STILL_RUNNING);
    }

    @Test
    void aRunThatFailsDuringASuspensionKeepsItsResult() {
        start(false, false);

        failDuringSuspension();

        assertThat(outcomes()).containsExactly(Outcome.FAILED);
    }

    @Test
    void aJobWithRerunsRepeatsARunThatFailsDuringASuspension() {
        start(false, true);

        failDuringSuspension();

        assertThat(outcomes()).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
    }

    @Test
    void aNodeWithANewTokenWaitsForItsOwnRun() {
        start(false, true);

        duringFirstRun(() -> {
            cluster.elect(first);
            cluster.pass("100s");
            look(first);
        });
        cluster.pass("30s");

        assertThat(seen.get(0).runs()).extracting(RunRecord::outcome).containsExactly(Outcome.RUNNING);
        assertThat(cluster.times()).containsExactly("00:01:00", "00:03:00");
    }

    @Test
    void aSuccessorWaitsForARunWhoseNodeIsInContactAndSkipsTheTimesDuringIt() {
        start(false, true);
        cluster.inContact.add(first.pid);

        duringFirstRun(() -> {
            first.faults = () -> Fault.LOST;
            cluster.elect(second);
            cluster.pass("2s");
            first.faults = () -> Fault.NONE;
            cluster.pass("150s");
            look(third);
        });
        cluster.pass("40s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:04:00");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.SUCCEEDED);
        assertThat(cluster.record().passedTimes())
                .extracting(PassedTimes::reason)
                .containsOnly(PassedTimes.Reason.PREVIOUS_RUN);
        assertThat(seen.get(0).waitingFor()).isEqualTo(new JobWait(first.pid, SimulatedNode.NAME, true, null));
    }

    @Test
    void aNodeInContactThatReportsNothingIsWaitedForLikeASilentOne() {
        start(false, true);
        cluster.inContact.add(first.pid);
        duringFirstRun(this::crashFirst);

        cluster.pass("50s");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:01:45");
    }

    @Test
    void aRunThatReturnsFromAPauseHoldsBackFurtherRunsUntilAnOperatorCancelsIt() {
        start(false, false);

        duringFirstRun(() -> {
            first.disconnect();
            cluster.elect(second);
            cluster.pass("20s");
            reconnectFirst();
            cluster.pass("60s");
            look(second);
            third.jobs.cancel(JOB).join();
            cluster.pass("5s");
            look(second);
        });
        cluster.pass("40s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:03:00");
        assertThat(seen.get(0).runs()).extracting(RunRecord::outcome).containsExactly(Outcome.RUNNING);
        assertThat(seen.get(1).runs()).extracting(RunRecord::outcome).containsExactly(Outcome.CANCELLED);
    }

    @Test
    void aRunWithoutARecordIsWaitedForOnOtherNodesOnceItReports() {
        first = cluster.node().fixedDelay(Duration.ofSeconds(5));
        second = cluster.node().fixedDelay(Duration.ofSeconds(5));
        cluster.elect(first);

        duringFirstRun(() -> {
            cluster.loseLeader();
            cluster.pass("1s");
            cluster.elect(second);
            cluster.pass("60s");
            look(second);
        });
        assertThat(cluster.started).hasSize(1);
        cluster.pass("15s");

        assertThat(seen.get(0).waitingFor()).isEqualTo(new JobWait(first.pid, SimulatedNode.NAME, true, null));
        assertThat(cluster.started).hasSizeGreaterThan(1);
    }

    @Test
    void aRunThatHasReturnedFromAPauseIsStillWaitedForAfterAnOutage() {
        start(false, false);

        duringFirstRun(() -> {
            first.disconnect();
            cluster.elect(second);
            cluster.pass("20s");
            reconnectFirst();
            cluster.pass("20s");
            first.logAway = true;
            second.suspend();
            cluster.pass("30s");
            second.resume();
            cluster.pass("2s");
            first.logAway = false;
            cluster.pass("20s");
        });
        cluster.pass("40s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:03:00");
    }

    @Test
    void aLivingRunIsStillWaitedForAfterAnOutageThatIsShorterThanTheLease() {
        start(false, true);
        cluster.inContact.add(first.pid);

        duringFirstRun(() -> {
            cluster.elect(second);
            cluster.pass("20s");
            first.logAway = true;
            second.logAway = true;
            cluster.pass("10s");
            second.logAway = false;
            cluster.pass("2s");
            first.logAway = false;
            cluster.pass("10s");
        });

        assertThat(cluster.times()).containsExactly("00:01:00");
    }

    @Test
    void theWaitForALivingRunEndsOnAllNodesWhenItsNodeCrashes() {
        start(false, true);
        cluster.inContact.add(first.pid);

        duringFirstRun(() -> {
            cluster.elect(second);
            cluster.pass("20s");
            cluster.crash(first);
        });

        cluster.pass("50s");
        look(third);

        // The repetition, and the time that became due during the wait.
        assertThat(seen.get(0).runs())
                .extracting(RunRecord::outcome)
                .containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED, Outcome.SUCCEEDED);
    }

    /** A node that restarts or catches up applies old commands. */
    @Test
    void anOldSignOfLifeCostsNoScheduledTime() {
        start(false, false);
        duringFirstRun(this::crashFirst);
        cluster.pass("50s");
        RunRecord interrupted = cluster.record().runs().get(0);
        cluster.loseLeader();
        cluster.pass("20s");

        JobService.append(second.log, JOB, JobCommand.Start.signOfLife(interrupted))
                .join();
        cluster.elect(second);
        cluster.pass("10s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
    }

    @Test
    void aSignOfLifeThatAnOutageDelaysBeyondItsRunCostsNoScheduledTime() {
        start(false, false);
        cluster.inContact.add(first.pid);
        duringFirstRun(() -> {
            cluster.elect(second);
            cluster.pass("40s");
            first.faults = () -> Fault.STALLED;
            second.suspend();
            cluster.pass("5s");
        });
        cluster.pass("25s");

        second.resume();
        cluster.pass("1s");
        first.commitOldestStalled();
        cluster.pass("1s");
        first.faults = () -> Fault.NONE;
        first.commitStalled();
        cluster.pass("10s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
    }

    @Test
    void aLateSignOfLifeChangesNothing() {
        start(false, true);
        cluster.pass("20s");
        JobRecord before = cluster.record();

        boolean accepted = JobService.append(
                        first.log,
                        JOB,
                        JobCommand.Start.signOfLife(before.runs().get(0)))
                .join();

        assertThat(accepted).isFalse();
        assertThat(cluster.record()).isEqualTo(before);
    }

    @Test
    void byDefaultTheSuccessorOfASilentNodeWaitsFortyFiveSeconds() {
        start(false, true);
        duringFirstRun(this::crashFirst);

        cluster.pass("50s");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:01:45");
    }

    @Test
    void anotherSuccessorDoesNotBeginTheWaitAnew() {
        start(false, true);
        duringFirstRun(this::crashFirst);
        cluster.pass("30s");

        cluster.elect(third);
        cluster.pass("20s");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:01:45");
    }

    @Test
    void aStallOfTheSuccessorAddsOnlyItsOwnLengthAndTheWaitIsAProblem() {
        start(false, true);
        duringFirstRun(this::crashFirst);
        cluster.pass("30s");
        look(second);

        second.frozen = true;
        cluster.pass("5s");
        second.frozen = false;
        cluster.pass("20s");

        assertThat(seen.getFirst().problem().reason()).isEqualTo(JobProblem.Reason.WAITING_FOR_NODE);
        assertThat(cluster.starts()).hasSize(2).last().asString().isBetween("00:01:50", "00:01:52");
    }

    @Test
    void byDefaultARunDoesNotOverlapOneThatIsPaused() {
        schedule = node -> node.cron("*/5 * * * * *");
        start(false, false);
        List<Integer> startedMeanwhile = new ArrayList<>();
        duringFirstRun(() -> {
            first.frozen = true;
            cluster.elect(second);
            cluster.pass("40s");
            startedMeanwhile.add(cluster.started.size());
            first.frozen = false;
        });
        cluster.pass("10s");

        assertThat(startedMeanwhile).containsExactly(1);
        assertThat(cluster.started).hasSizeGreaterThan(1);
    }

    @Test
    void withTheAttributeNothingStartsUntilTheTimeoutAndEveryNodeShowsTheWaitWithoutAnAlarm() {
        start(true, true);

        duringFirstRun(this::crashFirst);
        second.jobs.requestRun(JOB).join();
        cluster.pass("9m");
        look(second);
        look(third);
        cluster.pass("70s");

        assertThat(seen).allSatisfy(status -> {
            assertThat(status.problem().reason()).isEqualTo(JobProblem.Reason.WAITING_FOR_NODE);
            assertThat(status.overdue()).isZero();
            assertThat(JobDescription.of(status, second.jobs).waitingFor())
                    .isEqualTo(new JobDescription.WaitDescription(
                            first.pid, SimulatedNode.NAME, false, "2027-01-01T00:11:00Z"));
        });
        assertThat(cluster.started.get(1).scheduled()).isEqualTo(Instant.parse("2027-01-01T00:01:00Z"));
        assertThat(cluster.starts().get(1)).isEqualTo("00:11:00");
    }

    @Test
    void withTheAttributeAPausedRunFinishesAlone() {
        start(true, true);

        duringFirstRun(() -> {
            first.disconnect();
            cluster.elect(second);
            cluster.pass("90s");
            reconnectFirst();
            cluster.pass("2s");
        });
        cluster.pass("40s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:03:00");
        assertThat(cluster.record().totals().interrupted()).isZero();
    }

    @Test
    void anOperatorEndsTheWaitForASilentNode() {
        start(true, false);
        duringFirstRun(this::crashFirst);
        cluster.pass("70s");

        third.jobs.cancel(JOB).join();
        cluster.pass("2s");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:10");
        assertThat(third.jobs.find(JOB).orElseThrow().waitingFor()).isNull();
    }

    @Test
    void aKeyContinuesThroughASuspension() {
        KeyedCluster keys = keyedJob(KeyedJobOptions.defaults().rerunInterrupted());
        KeyedCluster.Node holder = keys.holder("key");
        holder.work = key -> {
            holder.setSuspended(true);
            keys.pass("20s");
            holder.setSuspended(false);
            keys.pass("20s");
        };

        keys.pass("100s");

        assertThat(keys.record("key").runs()).extracting(RunRecord::outcome).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void withTheOptionTheNextHolderOfAKeyWaitsUntilTheTimeout() {
        KeyedCluster keys = keyedJob(KeyedJobOptions.defaults()
                .rerunInterrupted()
                .waitForUnfinished()
                .timeout(Duration.ofSeconds(40)));
        KeyedCluster.Node holder = keys.holder("key");
        holder.work = key -> holder.crash();

        keys.pass("80s");
        JobWait wait = keys.holder("key").status("key").waitingFor();
        keys.pass("25s");

        assertThat(wait)
                .isEqualTo(new JobWait(holder.process.pid, "node", false, Instant.parse("2027-01-01T00:01:40Z")));
        assertThat(keys.started)
                .extracting(run -> run.at().toString())
                .containsExactly("2027-01-01T00:01:00Z", "2027-01-01T00:01:40Z");
    }

    /** Tokens end while runs continue. With the attribute, nodes also stay silent for less than the timeout. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("share")
    @Tag("seeded")
    void noRunsOverlapUnderRandomFaultsAndTheJobContinuesAfterThem(boolean waits) {
        Share.forEachSeed(12, seed -> {
            Random random = new Random(seed);
            cluster = new SimulatedCluster("2027-01-01T00:00:50Z", Duration.ofMillis(500));
            schedule = SCHEDULES.get(Math.floorMod(seed, SCHEDULES.size()));
            start(waits, seed % 2 == 0);
            List<SimulatedNode> nodes = List.of(first, second, third);
            AtomicInteger atWork = new AtomicInteger();
            AtomicInteger most = new AtomicInteger();
            for (SimulatedNode node : nodes) {
                cluster.inContact.add(node.pid);
                node.work = () -> {
                    if (most.accumulateAndGet(atWork.incrementAndGet(), Math::max) == 1) {
                        disturb(random, nodes, waits);
                        disturb(random, nodes, waits);
                        disturb(random, nodes, waits);
                    }
                    atWork.decrementAndGet();
                };
            }
            for (int round = 0; round < 8; round++) {
                disturb(random, nodes, waits);
            }
            nodes.forEach(node -> node.work = () -> {});
            int started = cluster.started.size();
            cluster.pass("70s");

            assertThat(most.get()).isLessThanOrEqualTo(1);
            assertThat(cluster.started).hasSizeGreaterThan(started);
            assertThat(cluster.started.stream().map(SimulatedCluster.Started::scheduled))
                    .doesNotHaveDuplicates();
            assertThat(outcomes()).containsOnly(Outcome.SUCCEEDED);
        });
    }

    private void disturb(Random random, List<SimulatedNode> nodes, boolean pauses) {
        SimulatedNode leader = cluster.leader;
        Duration length = Duration.ofSeconds(random.nextInt(90));
        SimulatedNode next = nodes.get(random.nextInt(nodes.size()));
        if (random.nextInt(4) == 0) {
            CompletableFuture<Void> unused = next.jobs.requestRun(JOB);
        }
        if (random.nextBoolean()) {
            nodes.forEach(node -> node.logAway = true);
            cluster.pass(Duration.ofSeconds(random.nextInt(8)));
            leader.suspend();
            cluster.pass(length);
            leader.logAway = false;
            leader.resume();
            cluster.pass("1s");
            nodes.forEach(node -> node.logAway = false);
        } else if (!next.frozen && !leader.frozen) {
            leader.frozen = pauses && next != leader;
            cluster.elect(next);
            cluster.pass(length);
            leader.frozen = false;
        }
        cluster.pass("2s");
    }

    private static KeyedCluster keyedJob(KeyedJobOptions options) {
        KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));
        keys.options = options.refreshInterval(Duration.ofSeconds(5));
        keys.put(JobKey.cron("key", "0 1 * * * *", ZoneOffset.UTC));
        keys.node();
        keys.node();
        keys.pass("5s");
        return keys;
    }

    private void start(boolean waits, boolean reruns) {
        first = node(waits, reruns);
        second = node(waits, reruns);
        third = node(waits, reruns);
        cluster.elect(first);
    }

    private SimulatedNode node(boolean waits, boolean reruns) {
        SimulatedNode node = cluster.node();
        node.options = new JobOptions(JOB, "", false, reruns, Duration.ofMinutes(waits ? 10 : 0), waits, false, null);
        return schedule.apply(node);
    }

    /** Returns when that run has ended. */
    private void duringFirstRun(Runnable events) {
        first.work = () -> {
            first.work = () -> {};
            events.run();
        };
        while (cluster.started.isEmpty()) {
            cluster.pass(cluster.tick);
        }
    }

    private void failDuringSuspension() {
        duringFirstRun(() -> {
            first.suspend();
            cluster.pass("5s");
            throw new IllegalStateException("failed");
        });
        cluster.pass("20s");
        first.resume();
        cluster.pass("5s");
    }

    private void crashFirst() {
        cluster.crash(first);
        cluster.elect(second);
    }

    private void reconnectFirst() {
        first.frozen = false;
        first.faults = () -> Fault.NONE;
    }

    private void look(SimulatedNode node) {
        seen.add(node.jobs.find(JOB).orElseThrow());
    }

    private List<Outcome> outcomes() {
        return cluster.record().runs().stream().map(RunRecord::outcome).toList();
    }
}
