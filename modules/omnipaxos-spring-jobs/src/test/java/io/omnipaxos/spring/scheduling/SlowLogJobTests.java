package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.jobs.runtime.Launcher;
import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.service.job.PassedTimes;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs on a log whose writes take longer than their interval, in virtual time. */
@Tag("component")
class SlowLogJobTests {

    private final SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:00Z", Duration.ofMillis(250));

    @Test
    void aJobKeepsRunningAlthoughEachWriteOutlastsItsInterval() {
        SimulatedNode node = cluster.node().cron("* * * * * *");
        cluster.elect(node);
        cluster.pass("3s");
        cluster.started.clear();

        // Claims are written at once, because the simulated scheduler thread cannot wait.
        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        node.schedulerRejects = true;
        cluster.pass("3s");
        node.schedulerRejects = false;
        for (int write = 0; write < 20; write++) {
            cluster.pass("1.5s");
            node.commitOldestStalled();
        }

        assertThat(cluster.started).hasSizeGreaterThanOrEqualTo(10);
    }

    @Test
    void aJobKeepsRunningAlthoughItAlsoWaitsForAThreadAfterEachWrite() {
        cluster.gracePeriod = Duration.ofSeconds(2);
        SimulatedNode node = cluster.node().cron("* * * * * *");
        cluster.elect(node);
        cluster.pass("3s");
        cluster.started.clear();

        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        node.schedulerRejects = true;
        cluster.pass("3s");
        for (int write = 0; write < 20; write++) {
            node.schedulerRejects = true;
            node.commitOldestStalled();
            cluster.pass("1s");
            node.schedulerRejects = false;
            cluster.pass("2s");
        }

        assertThat(cluster.started).hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    void deferralsDoNotKeepAWaitingTimeFromBeingClaimed() {
        cluster.gracePeriod = Duration.ofSeconds(2);
        SimulatedNode node = cluster.node().cron("5 0 * * * *");
        cluster.elect(node);
        cluster.pass("3s");

        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        node.schedulerRejects = true;
        cluster.pass("5s");
        node.schedulerRejects = false;
        for (int write = 0; write < 5; write++) {
            cluster.pass("3s");
            node.commitOldestStalled();
        }

        assertThat(cluster.started).hasSize(1);
    }

    @Test
    void aRateThatIsClaimedAfterASlowSkipAccountsForEveryPeriod() {
        SimulatedNode node = cluster.node().fixedRate(Duration.ofSeconds(10), Duration.ZERO);
        cluster.elect(node);
        cluster.pass("3s");

        node.faults = () -> Fault.STALLED;
        node.schedulerRejects = true;
        cluster.pass("40s");
        node.faults = () -> Fault.NONE;
        node.schedulerRejects = false;
        node.commitStalled();
        cluster.pass("30s");

        JobRecord record = cluster.record();
        long passed =
                record.passedTimes().stream().mapToLong(PassedTimes::count).sum();
        // The periods begin at 0 to 70 seconds, and a late run may shift the last one past the end.
        assertThat(cluster.started.size() + passed).isBetween(7L, 8L);
    }

    @Test
    void skipsDoNotKeepTheResultOfARunFromBeingWritten() {
        SimulatedNode node = cluster.node().cron("* * * * * *");
        node.work = () -> {
            node.work = () -> {};
            node.faults = () -> Fault.STALLED;
            cluster.pass("1.5s");
        };
        cluster.elect(node);
        cluster.pass("3s");

        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        for (int write = 0; write < 20; write++) {
            cluster.pass("1.5s");
            node.commitOldestStalled();
        }

        assertThat(cluster.started).hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    void aResultWhoseWriteHasFailedGoesBeforeOtherCommands() {
        SimulatedNode node = cluster.node().cron("* * * * * *");
        node.work = () -> node.faults = () -> {
            node.suspend();
            return Fault.LOST;
        };
        cluster.elect(node);
        cluster.pass("70s");

        node.faults = () -> Fault.STALLED;
        node.resume();
        cluster.pass("1s");
        node.commitOldestStalled();

        assertThat(cluster.record().runs()).singleElement().matches(run -> !run.isRunning());
    }

    @Test
    void aSlowWriteDoesNotLetATimeStartAfterItsGracePeriod() {
        SimulatedNode node = cluster.node().cron("50 1 * * * *").cron("10,20 0 * * * *");
        node.work = () -> {
            node.work = () -> {};
            cluster.loseLeader();
            cluster.pass("15s");
        };
        cluster.elect(node);
        cluster.pass("2m");

        node.faults = () -> Fault.STALLED;
        cluster.elect(node);
        cluster.pass("7s");
        node.commitOldestStalled();
        cluster.pass("3s");
        node.faults = () -> Fault.NONE;
        node.commitStalled();
        cluster.pass("10s");

        assertThat(cluster.times()).containsExactly("00:00:10", "00:01:50");
    }

    @Test
    void theSkipsOfAPauseDoNotKeepARequestedRunFromBeingClaimed() {
        SimulatedNode node = cluster.node().cron("* * * * * *");
        cluster.elect(node);
        node.jobs.pause(SimulatedCluster.JOB).join();
        cluster.pass("3s");
        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        cluster.pass("2s");

        cluster.node().jobs.requestRun(SimulatedCluster.JOB).join();
        for (int write = 0; write < 5; write++) {
            cluster.pass("1.5s");
            node.commitOldestStalled();
        }

        assertThat(cluster.started).hasSize(1);
    }

    @Test
    void aPausedJobLeavesTheThreadToOthersWhileItWritesItsSkips() {
        SimulatedNode node = cluster.node();
        node.launchers = launcher -> {
            Launcher single = mock(Launcher.class, delegatesTo(launcher));
            doReturn(1).when(single).concurrency();
            return single;
        };
        node.cron("* * * * * *").options("other", false, false).cron("10 0 * * * *");
        node.schedulerRejects = true;
        cluster.elect(node);
        cluster.pass("3s");
        node.faults = () -> node.threadBusy ? Fault.NONE : Fault.STALLED;
        cluster.pass("2s");

        cluster.node().jobs.pause(SimulatedCluster.JOB).join();
        node.schedulerRejects = false;
        for (int write = 0; write < 10; write++) {
            cluster.pass("1.5s");
            node.commitOldestStalled();
        }

        assertThat(cluster.times()).containsExactly("00:00:10");
    }
}
