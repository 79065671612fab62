package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Deployment.file;
import static io.omnipaxos.simulation.Deployment.withId;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link Deployment} fails as soon as the voters change to any that a test does not await. */
@QuietNodes
@Tag("component")
class ConfiguredMembershipTest {

    private static final ClusterConfiguration THREE = file(1, 1, 2, 3);
    private static final ClusterConfiguration FIVE = file(2, 1, 2, 3, 4, 5);

    private final Deployment deployment = new Deployment(1, 3, true);

    @AfterEach
    void verify() {
        deployment.verify();
    }

    @Test
    void growsAndShrinksInTheOrderOfAStatefulSet() {
        complete(FIVE, 4, 5, 3, 2, 1);
        deployment.stop(5);
        deployment.stop(4);

        complete(withId(3, THREE), 3, 2, 1);

        assertThat(deployment.current.id()).isEqualTo(3);
        assertThat(deployment.current.addresses()).containsOnlyKeys(1L, 2L, 3L);
    }

    @Test
    void changesOnlyTheQuorums() {
        complete(new ClusterConfiguration(2, THREE.nodes(), new Quorums(3, 3, 2)), 1, 2, 3);
    }

    @Test
    void replacesAMemberThatIsGone() {
        deployment.stop(3);

        complete(file(2, 1, 2, 4), 4, 2, 1);
    }

    @Test
    void singleNodeGrowsOnlyWithTheNextId() {
        Deployment single = new Deployment(1, 1, true);
        single.roll(THREE, 1, 2, 3);
        single.run(10);

        single.roll(withId(2, THREE), 1, 2, 3);

        single.awaitMembers(THREE);
    }

    @Test
    void rollbackAndRemovedNodesChangeNothing() {
        complete(FIVE, 1, 2, 3, 4, 5);
        complete(withId(3, THREE), 1, 2, 3);

        deployment.roll(FIVE, 5, 4, 3, 2, 1);

        assertAdvice(4, "too low", "configuration-id=4");
    }

    @ParameterizedTest
    @CsvSource({"1, too low", "3, too high", "9223372036854775807, too high"})
    void wrongIdIsReportedWithTheRightOne(long id, String text) {
        deployment.roll(withId(id, FIVE), 4, 5, 3, 2, 1);

        assertAdvice(1, text, "configuration-id=2");
        complete(FIVE, 5, 4, 3, 2, 1);
    }

    @Test
    void nodeWithAnotherListIsNamed() {
        deployment.roll(FIVE, 4, 5, 3, 2);
        deployment.roll(file(2, 1, 2, 3, 4, 6), 1);

        assertAdvice(2, "waits for node 1", "[1, 2, 3, 4, 6]");
    }

    @Test
    void urlWithoutAResponseIsNamed() {
        deployment.cluster.perform(ActionKind.CUT, 4, 5);
        deployment.roll(FIVE, 4, 5, 3, 2, 1);

        assertAdvice(1, "node 4 to reach nodes [5]");
    }

    @Test
    void minorityNeedsTheConsentOfNodesThatLeave() {
        deployment.roll(file(2, 1), 1);
        assertAdvice(1, "majority");

        complete(file(2, 1), 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void majorityOfNewNodesFormsNoCluster(long id) {
        THREE.nodes().forEach(pid -> deployment.perform(ActionKind.ISOLATE, pid));

        deployment.deploy(file(id, 1, 2, 3, 4, 5, 6, 7), 4, 5, 6, 7);
        deployment.run(20);

        assertThat(deployment.simulation.leaders()).isEmpty();
        deployment.cluster.perform(ActionKind.HEAL);
        complete(file(2, 1, 2, 3, 4, 5, 6, 7), 7, 6, 5, 4, 3, 2, 1);
    }

    @Test
    void fullReplacementWaitsForTheOldNodes() {
        deployment.deploy(file(2, 4, 5, 6), 4, 5, 6);
        assertAdvice(4, "waits for a member");

        complete(file(2, 4, 5, 6), 1, 2);
    }

    @Test
    void readmissionsDoNotStopARollout() {
        deployment.roll(FIVE, 4, 5);
        deployment.allowed = FIVE;

        for (long pid : THREE.nodes()) {
            deployment.deploy(FIVE, pid);
            deployment.perform(ActionKind.WIPE, pid);
            deployment.awaitReady(pid);
        }

        deployment.awaitMembers(FIVE);
        assertThat(deployment.current.id()).isEqualTo(5);
    }

    @Test
    void readmissionsAreForgottenWhenAllNodesStop() {
        replaceDisk();
        THREE.nodes().forEach(pid -> deployment.perform(ActionKind.CRASH, pid));

        deployment.deploy(FIVE, 1, 2, 3, 4, 5);

        assertAdvice(1, "too low", "configuration-id=3");
    }

    @Test
    void endpointSkipsTheIdOfALeftoverFile() {
        deployment.roll(withId(3, THREE), 1, 2, 3);

        assertThat(deployment
                        .cluster
                        .await(deployment.reconfigure(file(2, 1, 2)))
                        .id())
                .isEqualTo(3);

        assertAdvice(1, "too low", "configuration-id=4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeInterruptsNoRun(boolean draining) {
        LongRun run = runThatDelaysTheChange(draining);
        deployment.run(30);
        assertThat(run.isIntact()).isTrue();

        run.end();

        deployment.awaitMembers(FIVE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingChangeIsDroppedWhenTheAgreementEnds(boolean draining) {
        LongRun run = runThatDelaysTheChange(draining);
        deployment.roll(withId(1, FIVE), 5);
        deployment.run(1);

        run.end();

        assertAdvice(1, "waits for node 5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void operatorReplacesAWaitingChange(boolean draining) {
        runThatDelaysTheChange(draining);

        CompletableFuture<?> change = deployment.reconfigure(file(2, 1, 2, 3, 4));
        deployment.await("the response", change::isDone);

        assertThat(change).isCompleted();
        assertAdvice(1, "too low");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void withoutTheOptInTheStepIsNamed(long id) {
        deployment.enabled = false;
        deployment.deploy(withId(id, FIVE), 4, 5);
        deployment.roll(withId(id, FIVE), 1, 2, 3);

        assertAdvice(1, "'reconfigure'", "reconfigure-from-peers=true", "configuration-id=2");
        deployment.enabled = true;
        if (id > 1) {
            deployment.deploy(FIVE, 4, 5);
            assertAdvice(4, "move the storage aside");
            deployment.perform(ActionKind.WIPE, 4);
            deployment.perform(ActionKind.WIPE, 5);
        }
        complete(FIVE, 5, 4, 3, 2, 1);
    }

    @Test
    void withoutTheOptInReadmissionsAndTheEndpointCauseNoWarning() {
        deployment.enabled = false;
        deployment.roll(THREE, 1, 2, 3);
        replaceDisk();
        assertThat(THREE.nodes()).map(deployment::advice).containsOnlyNulls();

        deployment.cluster.await(deployment.reconfigure(file(3, 1, 2)));
        deployment.roll(THREE, 1);
        deployment.run(3);

        assertThat(THREE.nodes()).map(deployment::advice).containsOnlyNulls();
    }

    @Test
    void halfOfTheMembersAreNoMajority() {
        complete(file(2, 1, 2, 3, 4), 4, 3, 2, 1);

        deployment.roll(file(3, 1, 2), 1, 2);

        assertAdvice(1, "majority");
    }

    @Test
    void briefLapseDuringTheDrainKeepsTheChange() {
        LongRun run = runThatDelaysTheChange(true);
        deployment.run(1);
        SimulatedNode leader = deployment.leader();
        deployment.perform(ActionKind.PAUSE, leader.pid());
        deployment.simulation.run(
                leader.node().leadership().leaseRemaining().orElseThrow().plusMillis(10));
        deployment.perform(ActionKind.RESUME, leader.pid());
        deployment.run(4);
        assertThat(run.isIntact()).isTrue();

        run.end();
        deployment.simulation.run(Clusters.timeouts(0.4));

        assertThat(Clusters.configurationOf(leader)).isEqualTo(2);
        deployment.awaitMembers(FIVE);
    }

    @Test
    void leaderContinuesIfTheChangeIsDroppedAfterTheDrain() {
        LongRun run = runThatDelaysTheChange(true);
        SimulatedNode leader = deployment.leader();
        deployment.stop(5);
        deployment.run(3);

        run.end();
        deployment.run(0.4);

        assertThat(deployment.simulation.leaders()).containsExactly(leader);
    }

    @Test
    void shutdownAfterADiskLossDuringTheDrainKeepsTheQuorum() {
        runThatDelaysTheChange(true);
        List<Long> followers = THREE.peersOf(deployment.leader().pid());
        deployment.perform(ActionKind.WIPE, followers.get(0));
        deployment.run(6);
        deployment.allowed = FIVE;

        deployment.stop(followers.get(1));
        deployment.run(10);

        assertThat(deployment.simulation.leaders()).hasSize(1);
    }

    private void replaceDisk() {
        deployment.perform(ActionKind.WIPE, 1);
        deployment.awaitMembers(THREE);
    }

    private LongRun runThatDelaysTheChange(boolean draining) {
        deployment.roll(FIVE, 1, 2, 3, 4);
        LongRun run = new LongRun(deployment.leader().node().leadership());
        deployment.roll(FIVE, 5);
        assertAdvice(deployment.leader().pid(), "waits for the leader's running work");
        return draining ? deployment.overlapUntilTheDrain(run) : run;
    }

    private void complete(ClusterConfiguration file, long... order) {
        deployment.allowed = file;
        deployment.roll(file, order);
        deployment.awaitMembers(file);
        deployment.run(2);
        assertThat(file.nodes()).map(deployment::advice).containsOnlyNulls();
    }

    private void assertAdvice(long pid, String... texts) {
        deployment.run(12);
        assertThat(deployment.advice(pid)).contains(texts);
    }
}
