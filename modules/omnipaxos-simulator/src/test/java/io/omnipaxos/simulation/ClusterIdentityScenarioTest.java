package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.node.ClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operator mistakes and disasters. {@link OperatedRun} checks all invariants while the plans run. */
@QuietNodes
@Tag("component")
class ClusterIdentityScenarioTest {

    private OperatedRun run = new OperatedRun(SimulationSettings.of(1, 3));

    @Test
    void emptyNodesJoinANodeThatRanAlone() {
        play("0 set-alone 1; 60 unmount 2; 60 unmount 3; 1500 put 1 3; 2000 read 1");
        Map<Integer, Long> data = node(1).registers().values();

        play("0 set-peers 1 2 2 1 2 3; 0 crash 1; 0 start 2; 0 start 3; 100 start 1; 6000 read 1");

        assertAllVoteWith(data);
    }

    @Test
    void nodesThatAllRanAloneKeepTheirDataAndStopLeading() {
        play("0 set-alone 1; 0 set-alone 2; 0 set-alone 3; 1500 put 1 1; 1500 put 2 1; 1500 put 3 1; 2000 heal");
        play("0 snapshot 1; 0 snapshot 2; 0 snapshot 3; 100 heal");

        for (int pid = 1; pid <= 3; pid++) {
            play("0 set-peers # 2 2 1 2 3; 0 crash #; 0 start #; 2000 heal".replace("#", "" + pid));
        }

        assertThat(run.simulation().leaders()).isEmpty();
        for (long pid = 1; pid <= 3; pid++) {
            assertThat(node(pid).registers().values().values()).containsExactly(pid);
            assertThat(status(pid).advice()).contains("split brain", "Choose the one to keep");
        }
    }

    @Test
    void strayNodeNeverInterruptsAHealthyCluster() {
        play("2000 isolate 1; 2000 set-alone 1; 2000 wipe 1; 4000 heal");
        assertThat(node(1).isLeader()).isTrue();

        run.simulation().runWhile(node(3)::isLeader, Duration.ofSeconds(5));

        assertThat(run.simulation().leaders()).containsExactly(node(3));
    }

    @Test
    void nodeWithOtherQuorumsHasNoVoteAndNamesBothSides() {
        run = new OperatedRun(SimulationSettings.of(1, 5));

        play("0 set-peers 5 4 2 1 2 3 4 5; 3000 heal");
        play(
                "0 cut-both 5 1; 0 cut-both 5 2; 0 cut-both 5 3; 0 cut-both 4 1; 0 cut-both 4 2; 0 cut-both 4 3; 5000 read 1");

        assertThat(run.simulation().leaders()).hasSize(1).doesNotContain(node(4), node(5));
        assertThat(node(5).node().status().withoutVote()).isNotNull();
        assertThat(status(5).conflict()).contains("read quorum 4, write quorum 2", "read quorum 3, write quorum 3");
    }

    @Test
    void separatelyBootstrappedMajorityLeavesTheSurvivorIntact() {
        Map<Integer, Long> data = write();

        play("0 crash 1; 100 wipe 2; 100 wipe 3; 3000 put 2 20; 4000 start 1; 8000 read 2");

        assertThat(node(1).node().status().failure()).isNull();
        assertThat(node(1).registers().values()).isEqualTo(data);
        assertThat(node(2).registers().values().values()).doesNotContainAnyElementsOf(data.values());
        assertThat(status(1).conflict()).contains("created separately");
    }

    @Test
    void forbiddenBootstrapKeepsEmptyNodesWaiting() {
        write();

        play("0 set-bootstrap 2 0; 0 set-bootstrap 3 0; 0 crash 1; 100 wipe 2; 100 wipe 3; 8000 heal");

        assertThat(status(2).identity()).isNull();
        assertThat(status(2).advice()).contains("omnipaxos.bootstrap=never");
    }

    @Test
    void remountedDiskKeepsItsVote() {
        Map<Integer, Long> data = write();

        play("0 unmount 2; 0 unmount 3; 2000 start 2; 2000 start 3; 7000 mount 2; 8000 start 2; 14000 read 1");

        assertAllVoteWith(data);
    }

    @Test
    void lateFetchOfAFormerDiskDoesNotCostTheVote() {
        play(
                "3000 replace-disk 2; 3030 slow-log 2 3 6000; 3100 mend 2 3; 6000 replace-disk 2; 9500 reconfigure 2 2 2 3; 14000 heal");

        assertThat(run.simulation().leaders()).hasSize(1);
        assertThat(node(2).node().status().configuration().nodes()).containsExactly(2L, 3L);
        assertThat(node(2).node().status().withoutVote()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"1,2,3", "1,3,2", "2,1,3", "2,3,1", "3,1,2", "3,2,1"})
    void recoversInEveryStartOrderAndOnlyOnce(int first, int second, int third) {
        Map<Integer, Long> data = write();
        play("0 unmount 2; 0 unmount 3; 0 set-bootstrap 2 0; 0 set-bootstrap 3 0; 0 set-survivor 1; 0 crash 1");

        play("100 start %d; 2000 start %d; 4000 start %d; 8000 heal".formatted(first, second, third));
        ClusterIdentity recovered = status(1).identity();
        play("0 crash 1; 0 start 1; 3000 heal");

        assertAllVoteWith(data);
        assertThat(status(1).identity()).isEqualTo(recovered).matches(ClusterIdentity::isRecovered);
    }

    @Test
    void survivorDescribesAReturningMemberAsSuperseded() {
        write();
        play("0 unmount 2; 0 unmount 3; 0 set-survivor 1; 0 crash 1; 0 start 1; 100 start 2; 100 start 3; 3000 heal");
        play("0 mount 3; 0 start 3; 2000 heal");

        assertThat(status(1).conflict()).contains("recovered from the other").doesNotContain("created separately");
    }

    @Test
    void formerMembersStaySupersededWithoutTheSurvivor() {
        write();
        play("0 unmount 2; 0 unmount 3; 0 set-survivor 1; 0 crash 1; 0 start 1; 100 start 2; 100 start 3; 3000 heal");

        play(
                "0 mount 2; 0 mount 3; 0 start 2; 0 start 3; 2000 crash 1; 2000 crash 2; 2000 crash 3; 2100 start 2; 2100 start 3; 6000 heal");

        assertThat(run.simulation().leaders()).isEmpty();
        assertThat(status(2).advice()).contains("was replaced by");
    }

    @Test
    void restoresTheBackupOnlyOnce() {
        Map<Integer, Long> data = write();
        play("0 backup 1; 500 put 1 5; 1000 unmount 1; 1000 unmount 2; 1000 unmount 3");

        play("0 set-restore 1; 0 set-restore 2; 100 start 1; 100 start 2; 2000 start 3; 5000 heal");
        assertAllVoteWith(data);
        Map<Integer, Long> later = write();
        play("0 crash 2; 0 wipe 1; 0 start 2; 6000 heal");

        assertAllVoteWith(later);
    }

    @Test
    void leftoverDiskOfARestoredClusterDoesNotStopALaterOne() {
        write();
        play(
                "0 backup 1; 500 crash 1; 500 crash 2; 500 crash 3; 600 set-restore 1; 600 wipe 1; 600 wipe 2; 600 wipe 3");
        write();
        play("0 crash 1; 0 crash 2; 0 crash 3; 100 wipe 2; 100 wipe 3");

        play("3000 start 1; 6000 heal");

        assertThat(status(1).identity().baseIndex()).isPositive();
        assertThat(run.simulation().leaders()).hasSize(1).doesNotContain(node(1));
    }

    @Test
    void restoreSupersedesAReturningMajority() {
        write();
        play(
                "0 backup 1; 500 unmount 1; 500 unmount 2; 500 unmount 3; 600 set-restore 1; 600 start 1; 600 start 2; 600 start 3");

        play("3000 mount 2; 3000 mount 3; 6000 start 2; 6000 start 3; 9000 heal");

        assertThat(run.simulation().leaders()).isEmpty();
        assertThat(status(2).advice()).contains("was replaced by");
    }

    @Test
    void singleNodeNoticesThatAPeerHasLeftForAnotherCluster() {
        play(
                "0 set-alone 1; 60 unmount 2; 60 unmount 3; 1000 set-peers 1 2 2 1 2 3; 1000 crash 1; 1000 start 1; 1000 start 2");

        play("2000 set-alone 2; 2000 wipe 2; 5000 heal");

        assertThat(node(1).isLeader()).isFalse();
        assertThat(status(1).conflict()).contains("node 2 belongs to");
    }

    @Test
    void emptyNodesCannotDisqualifyAStorageJustAfterTheBootstrap() {
        play(
                "600 unmount 1; 600 unmount 2; 600 cut 3 1; 600 cut 3 2; 600 slow-log 3 1 1000; 620 start 1; 620 start 2; 660 mend 3 1; 660 slow-log 3 1 1000");

        play("200 mount 1; 200 start 1; 200 heal; 6000 heal");

        assertThat(run.simulation().leaders()).hasSize(1);
        assertThat(run.simulation().allMembersVote()).isTrue();
    }

    /** Two replacement nodes are cut off from the survivor just after the recovery, and then lose their disks. */
    @Test
    void recoveredClusterHasNoVoterThatTheSurvivorDoesNotKnow() {
        assertThat(Scenario.random(1_000_002_024_665L).violation()).isNull();
    }

    /** Node 1 never hears of the first disk of node 3, so it cannot tell the second one from a first start. */
    @Test
    void lateMemberThatLosesItsDiskFormsNoSecondQuorum() {
        play("0 isolate 3; 3000 isolate 1; 3000 mend 2 3; 3000 mend 3 2; 7000 put 2 3; 8000 read 2");

        play("0 isolate 2; 0 wipe 3; 0 mend 1 3; 0 mend 3 1; 5000 read 1");

        assertThat(run.simulation().leaders()).isEmpty();
        play("0 heal; 6000 heal");
        assertAllVoteWith(write());
    }

    @Test
    void memberThatNeverVotedCountsAsALostDisk() {
        play("0 isolate 3; 3000 put 1 3; 4000 read 1");
        Map<Integer, Long> data = node(1).registers().values();

        play("0 wipe 2; 0 heal; 5000 read 1");
        assertThat(run.simulation().leaders()).isEmpty();
        assertThat(status(1).advice()).contains("omnipaxos.recovery.survivor=");

        play("0 set-survivor 1; 0 crash 1; 0 start 1; 0 wipe 3; 6000 heal");
        assertAllVoteWith(data);
    }

    @Test
    void recoveryIsAdvisedOnlyOnceNoQuorumResponds() {
        write();
        play("0 crash 3");
        run.simulation().runUntil(() -> status(1).advice() != null, Duration.ofSeconds(5));
        assertThat(status(1).advice()).contains("A quorum responds").doesNotContain("recovery");

        play("0 crash 2; 5000 read 1");
        assertThat(status(1).advice()).contains("omnipaxos.recovery.survivor=");
    }

    @Test
    void diskLostDuringTheBootstrapOfTwoNodesIsRepairedByTheAdvice() {
        assertThat(Scenario.random(1_000_004_005_943L).violation()).isNull();
    }

    @Test
    void readMayCompleteWithTheRecoveredState() {
        assertThat(Scenario.random(1_000_003_012_562L).violation()).isNull();
    }

    @Test
    void emptyNodesGetNoVoteThroughANonMember() {
        run = new OperatedRun(SimulationSettings.of(1, 3).withSpares(1));
        write();

        play("0 isolate 3; 0 wipe 1; 0 wipe 2; 8000 read 1");

        assertThat(List.of(status(1), status(2)))
                .noneMatch(empty -> status(3).identity().equals(empty.identity()));
    }

    @Test
    void memberRejoinsAfterThePeersWereEditedEverywhere() {
        run = new OperatedRun(SimulationSettings.of(1, 3).withSpares(1));
        write();
        for (int pid = 1; pid <= 3; pid++) {
            play("0 set-peers # 3 3 1 2 3 4; 0 crash #; 0 start #".replace("#", "" + pid));
        }

        play("2000 wipe 1; 8000 heal");

        assertThat(run.simulation().allMembersVote()).isTrue();
    }

    @Test
    void clusterOfAnEarlierReleaseAcquiresOneIdentity() {
        play("0 earlier-release; 0 isolate 1");
        play("3000 put 2 3; 3500 read 2");
        assertThat(status(2).identity()).isNull();

        play("0 heal; 3000 heal");

        assertAllVoteWith(node(2).registers().values());
    }

    private Map<Integer, Long> write() {
        play("2000 put 1 3; 2500 put 1 1; 2600 snapshot 1; 3000 heal");
        return node(1).registers().values();
    }

    private void assertAllVoteWith(Map<Integer, Long> data) {
        assertThat(run.simulation().leaders()).hasSize(1);
        assertThat(run.simulation().allMembersVote()).isTrue();
        for (SimulatedNode node : run.simulation().nodes()) {
            assertThat(node.registers().values()).isNotEmpty().isEqualTo(data);
            assertThat(status(node.pid()).identity())
                    .isNotNull()
                    .isEqualTo(status(1).identity());
        }
    }

    private void play(String plan) {
        run.play(List.of(plan.split(";")).stream().map(Action::parse).toList());
    }

    private SimulatedNode node(long pid) {
        return run.simulation().node(pid);
    }

    private ClusterStatus status(long pid) {
        return node(pid).node().clusterStatus();
    }
}
