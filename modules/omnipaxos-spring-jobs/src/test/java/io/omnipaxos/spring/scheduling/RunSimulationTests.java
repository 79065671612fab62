package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.SimulatedCluster.JOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Schedulers that wrap their tasks, and nodes without a leader, in virtual time. */
@Tag("component")
class RunSimulationTests {

    private static final String MINUTELY = "0 * * * * *";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));
    private SimulatedNode node;

    @BeforeEach
    void createNode() {
        node = cluster.node();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cron", "rate", "delay"})
    void oneClaimCoversAllTenantsOfLatePunctualAndRequestedRuns(String kind) {
        switch (kind) {
            case "cron" -> node.cron(MINUTELY);
            case "rate" -> node.fixedRate(MINUTE, Duration.ofSeconds(30));
            default -> node.fixedDelay(MINUTE);
        }
        node.wrapper = RunSimulationTests::forThreeTenants;
        cluster.pass("40s");

        cluster.elect(node);
        cluster.pass("70s");
        node.jobs.requestRun(JOB).join();
        cluster.pass("2s");

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.SUCCEEDED, Outcome.SUCCEEDED);
        assertThat(cluster.started).hasSize(9);
        assertThat(cluster.started.stream().map(Started::scheduled).distinct()).hasSize(3);
    }

    @Test
    void aFailureThatTheWrapperCatchesFailsTheRun() {
        node.cron(MINUTELY).wrapper = RunSimulationTests::forThreeTenants;
        node.work = () -> {
            if (cluster.started.size() == 2) {
                throw new IllegalStateException("second tenant");
            }
        };

        cluster.elect(node);
        cluster.pass("35s");

        assertThat(cluster.started).hasSize(3);
        assertThat(outcomes()).containsExactly(Outcome.FAILED);
        assertThat(cluster.record().runs().get(0).error()).contains("second tenant");
    }

    @Test
    void aHandoverWaitsBetweenTenants() {
        List<Boolean> drained = new ArrayList<>();
        node.cron(MINUTELY).wrapper = task -> {
            task.run();
            CompletableFuture<Void> drain = node.drain();
            cluster.pass("5s");
            drained.add(drain.isDone());
            task.run();
        };

        cluster.elect(node);
        cluster.pass("40s");

        assertThat(drained).containsExactly(false);
        assertThat(cluster.times()).containsExactly("00:01:00", "00:01:00");
        assertThat(node.drain()).isDone();
    }

    @Test
    void aTimeThatTheSchedulerSkipsIsRecordedAndTheNextOneRuns() {
        node.cron(MINUTELY).wrapper = task -> {};
        cluster.elect(node);
        cluster.pass("40s");

        node.wrapper = Runnable::run;
        cluster.pass("60s");

        assertThat(outcomes()).containsExactly(Outcome.SKIPPED, Outcome.SUCCEEDED);
        assertThat(cluster.starts()).containsExactly("00:02:00");
    }

    @Test
    void aCallThatComesMuchLaterBelongsToItsRunAndCorrectsTheResult() {
        List<Runnable> passedOn = new ArrayList<>();
        node.cron(MINUTELY).wrapper = passedOn::add;
        cluster.elect(node);
        cluster.pass("100s");

        passedOn.get(0).run();
        node.work = () -> {
            throw new IllegalStateException("late");
        };
        new FutureTask<>(passedOn.get(1), null).run();
        cluster.pass("1s");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:02:00");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.FAILED);
    }

    @Test
    void theFirstRunWithoutARecordHappensWhenThisNodeBecomesTheFirstLeader() {
        node.fixedRate(Duration.ofSeconds(9), Duration.ZERO);
        cluster.pass("3s");

        cluster.elect(node);
        cluster.pass("3s");

        assertThat(cluster.starts()).containsExactly("00:00:34");
    }

    @Test
    void theFirstRunIsLeftToAnotherFirstLeader() {
        node.fixedRate(Duration.ofSeconds(9), Duration.ZERO);
        cluster.pass("2s");
        cluster.elect(cluster.node());
        cluster.pass("2s");

        cluster.elect(node);
        cluster.pass("3s");

        assertThat(cluster.started).isEmpty();
    }

    /** The simulation has one thread, so a scheduler thread that waited for the claim would never return. */
    @Test
    void aClaimThatDoesNotCommitLeavesTheSchedulerToOtherTasks() {
        node.cron(MINUTELY);
        cluster.elect(node);
        cluster.pass("25s");
        node.faults = () -> Fault.STALLED;
        cluster.pass("10s");
        List<String> ordinary = new ArrayList<>();
        node.submit(() -> ordinary.add("ran"));
        cluster.pass("1s");
        assertThat(ordinary).hasSize(1);
        assertThat(cluster.started).isEmpty();

        node.faults = () -> Fault.NONE;
        node.commitStalled();
        cluster.pass("1s");

        assertThat(cluster.times()).containsExactly("00:01:00");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunEndsAlthoughItsTimerIsCancelledMeanwhile(boolean beanIsReplaced) {
        node.cron(MINUTELY).work = () -> {
            node.work = () -> {};
            node.cancelTimers();
            if (beanIsReplaced) {
                node.cron(MINUTELY);
            }
            cluster.pass("5s");
        };

        cluster.elect(node);
        cluster.pass("100s");

        assertThat(outcomes()).hasSize(beanIsReplaced ? 2 : 1).containsOnly(Outcome.SUCCEEDED);
        assertThat(node.drain()).isDone();
    }

    @Test
    void aThreadThatStartsSecondsLateDoesNotCountAsASkip() {
        List<Runnable> passedOn = new ArrayList<>();
        node.cron(MINUTELY).wrapper = passedOn::add;
        cluster.elect(node);
        cluster.pass("34s");

        passedOn.get(0).run();
        cluster.pass("2s");

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
        assertThat(node.jobs.count(JOB, ScheduledJobs.Event.SKIPPED)).isZero();
    }

    @Test
    void aShortDelayAlsoFollowsTheRunThatWasMadeUpAfterTheFirstElection() {
        node.fixedDelay(Duration.ofSeconds(9));
        cluster.pass("7s");

        cluster.elect(node);
        cluster.pass("22s");

        assertThat(cluster.starts()).containsExactly("00:00:38", "00:00:49", "00:00:58");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aFailureThatReachesNoErrorHandlerIsLogged(CapturedOutput output) {
        node.cron(MINUTELY).wrapper = RunSimulationTests::forThreeTenants;
        node.work = () -> {
            throw new IllegalStateException("no stock");
        };

        cluster.elect(node);
        cluster.pass("35s");

        assertThat(output.getAll().lines())
                .anyMatch(line -> line.contains("did not succeed") && line.contains("no stock"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aRunThatReportsItsOwnInterruptionIsNotBlamedOnTheLeadership(CapturedOutput output) {
        node.cron(MINUTELY).work =
                () -> WorkContext.current().values(RunProgress.class).get(0).toldToStop();
        cluster.elect(node);

        cluster.pass("35s");

        assertThat(outcomes()).containsExactly(Outcome.INTERRUPTED);
        assertThat(output)
                .contains("was interrupted", "its work may be incomplete")
                .doesNotContain("lost its leadership");
    }

    @Test
    void aFixedDelayIsNotLateWhileItsRunLastsAsLongAsUsual() {
        node.fixedDelay(MINUTE).work = () -> cluster.pass("10m");
        cluster.elect(node);
        cluster.pass("5s");
        List<JobProblem> problems = new ArrayList<>();
        node.work = () -> {
            node.work = () -> {};
            for (String time : List.of("10m", "3m")) {
                cluster.pass(time);
                problems.add(node.jobs.find(JOB).orElseThrow().problem());
            }
        };

        cluster.pass("15m");

        assertThat(problems.get(0)).isNull();
        assertThat(problems.get(1).reason()).isEqualTo(JobProblem.Reason.STILL_RUNNING);
    }

    /** The record keeps only the latest 100 of them, which alone would never reach the threshold of the alert. */
    @Test
    void overlappingRunsThatAllHangAreLateSinceTheFirst() {
        node.overlaps = true;
        // As the guard does for a future that never completes.
        node.cron("* * * * * *").work = () -> CallObserver.CURRENT.get().admit();

        cluster.elect(node);
        cluster.pass("200s");

        JobProblem problem = node.jobs.find(JOB).orElseThrow().problem();
        assertThat(problem.reason()).isEqualTo(JobProblem.Reason.STILL_RUNNING);
        assertThat(problem.duration()).isGreaterThan(Duration.ofMinutes(3));
    }

    @Test
    void aRateFollowsALateCoroutineAtOnce() {
        List<CallObserver> calls = new ArrayList<>();
        node.awaitsWork = true;
        node.fixedRate(Duration.ofSeconds(5), Duration.ZERO).work = () -> {
            calls.add(CallObserver.CURRENT.get());
            CallObserver.CURRENT.get().admit();
        };
        cluster.elect(node);
        cluster.pass("11s");
        assertThat(calls).hasSize(1);

        calls.get(0).completed(null);
        cluster.pass("1s");

        assertThat(calls).hasSize(2);
    }

    private static void forThreeTenants(Runnable task) {
        for (int tenant = 0; tenant < 3; tenant++) {
            new FutureTask<>(task, null).run();
        }
    }

    private List<Outcome> outcomes() {
        return cluster.record().runs().stream().map(RunRecord::outcome).toList();
    }
}
