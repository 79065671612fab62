package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class ExtendedLeaseTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;
    private SimulatedNode leader;
    private Leadership leadership;
    private List<Long> followers;

    @BeforeEach
    void start() {
        cluster.start(CoordinatedCluster.numbered(3));
        leader = Clusters.leader(simulation);
        leadership = leader.node().leadership();
        followers = Clusters.others(simulation, leader).stream()
                .map(SimulatedNode::pid)
                .toList();
        cluster.events.clear();
    }

    @ParameterizedTest
    @ValueSource(longs = {600, 2000, 2350})
    void line13_fencedRunNoticesNoPause(long millis) {
        LongRun run = fencedRun();

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.runWhile(run::isIntact, Duration.ofMillis(millis));
        cluster.perform(ActionKind.RESUME, leader.pid());
        simulation.runWhile(run::isIntact, timeouts(10));

        assertThat(cluster.events).noneMatch(event -> event.contains("cluster"));
    }

    @Test
    void line13_lateResponseToAnOrdinaryHeartbeatExtendsNothing() {
        followers.forEach(pid -> cluster.perform(ActionKind.SLOW_LINK, pid, leader.pid(), 120_000));
        simulation.run(timeouts(4));
        followers.forEach(pid -> cluster.perform(ActionKind.CUT, leader.pid(), pid));

        fencedRun();
        simulation.run(timeouts(1));

        assertThat(leadership.leaseRemaining()).isEmpty();
    }

    @Test
    void line13_leaderPromisesNoOtherBallotDuringItsExtendedLease() {
        LongRun run = fencedRun();
        long candidate = followers.get(0);
        cluster.perform(ActionKind.CUT, leader.pid(), candidate);
        simulation.run(timeouts(10));

        cluster.perform(ActionKind.CUT, followers.get(1), leader.pid());
        simulation.run(timeouts(4.5));

        assertThat(run.isIntact()).isTrue();
    }

    @Test
    void leaderThatIsCutOffUnderAnExtendedLeaseEndsNoSession() {
        List<Map<String, Long>> names = namesOfFollowers();
        LongRun run = fencedRun();

        cluster.perform(ActionKind.ISOLATE, leader.pid());
        simulation.run(timeouts(6.2));
        cluster.perform(ActionKind.HEAL);
        simulation.run(timeouts(3));

        assertThat(run.isIntact()).isTrue();
        assertThat(namesOfFollowers()).isEqualTo(names);
    }

    @Test
    void callsAndNamesOfOtherNodesOutlastTheSlowerFailover() {
        Map<String, Long> names = cluster.held(followers.get(0));
        fencedRun();

        cluster.perform(ActionKind.CRASH, leader.pid());
        simulation.run(timeouts(2));

        assertThat(cluster.await(simulation.node(followers.get(0)).node().readBarrier()))
                .isPositive();
        simulation.run(timeouts(2));
        assertThat(cluster.held(followers.get(0))).isEqualTo(names);
    }

    @Test
    void crashDuringAFencedRunCostsTheExtendedLease() {
        fencedRun();

        assertThat(failover()).isBetween(timeouts(4.7), timeouts(5.3));
    }

    @ParameterizedTest
    @ValueSource(longs = {150, 275, 400, 525, 650})
    void crashDuringAFencedRunSuspendsNoNameOfAnotherNode(long afterMillis) {
        fencedRun();
        simulation.run(Duration.ofMillis(afterMillis));

        cluster.perform(ActionKind.CRASH, leader.pid());
        simulation.run(timeouts(8));

        assertThat(cluster.events).noneMatch(event -> event.endsWith("revoked"));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60, 125, 190, 250, 1000})
    void line14_leaderThatFreezesDuringAFencedRunSuspendsNoNameOfAnotherNode(long afterMillis) {
        simulation.run(Duration.ofMillis(afterMillis));
        fencedRun();

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(20));

        assertThat(simulation.leaders()).hasSize(1).doesNotContain(leader);
        assertThat(cluster.events).noneMatch(event -> event.endsWith("revoked"));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000, 3000})
    void line7_stalledFollowersEndNoLeaseAroundALaterRun(long stallsAfterMillis) {
        runForASecond();
        simulation.run(Duration.ofMinutes(1));

        Duration stall = simulation.now().plusMillis(stallsAfterMillis);
        simulation.schedule(followers.stream()
                .map(pid -> Action.at(stall.toMillis(), ActionKind.STALL_DISK, pid, 3000))
                .toList());
        simulation.run(Duration.ofMillis(1));
        runForASecond();

        simulation.runWhile(leader::isLeader, timeouts(14));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void line13_onlyTheTimeOutsideAWaitForTheLogMakesARunLong(boolean computes) {
        LongRun run = new LongRun(leadership);
        run.work().setLongAfter(AdmittedWork.SHORT_RUN);
        run.work().dependOnToken();

        followers.forEach(pid -> cluster.perform(ActionKind.STALL_DISK, pid, 1000));
        Clusters.put(simulation, 1);
        simulation.run(Duration.ofMillis(computes ? 1350 : 1050));

        assertThat(leadership.leaseRemaining().orElseThrow().compareTo(Clusters.TIMEOUT) > 0)
                .isEqualTo(computes);
    }

    @Test
    void line13_runThatKeepsWritingToSlowDisksIsLong() {
        followers.forEach(pid -> cluster.perform(ActionKind.SLOW_DISK, pid, 150_000));
        LongRun run = new LongRun(leadership);
        run.work().setLongAfter(AdmittedWork.SHORT_RUN);
        run.work().dependOnToken();

        keepWriting(timeouts(3));

        assertThat(leadership.leaseRemaining().orElseThrow()).isGreaterThan(timeouts(4));
    }

    @Test
    void line13_slowWritesOfOtherWorkDelayAnExtensionByOneWrite() {
        runForASecond();
        simulation.run(timeouts(6));
        followers.forEach(pid -> cluster.perform(ActionKind.SLOW_DISK, pid, 400_000));

        new LongRun(leadership).work().dependOnToken();
        keepWriting(Duration.ofMillis(1800));

        assertThat(leadership.leaseRemaining().orElseThrow()).isGreaterThan(timeouts(4));
    }

    @Test
    void candidateKeepsItsNameIfTheLeaderReturnsDuringTheElection() {
        long candidate = followers.get(0);
        long other = followers.get(1);
        Ballot led = leader.durableState().promise();
        simulation.node(other).node().withdraw();
        fencedRun();
        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(7));
        cluster.perform(ActionKind.SLOW_LOG, candidate, other, 300);
        simulation.runUntil(
                () -> simulation.node(candidate).durableState().promise().isAbove(led), timeouts(1));

        cluster.perform(ActionKind.RESUME, leader.pid());
        simulation.runUntil(leader::isLeader, timeouts(0.5));
        simulation.run(timeouts(14));

        assertThat(cluster.events).noneMatch(event -> event.matches(candidate + " name-. revoked"));
    }

    @ParameterizedTest
    @ValueSource(longs = {2700, 3300})
    void line10_leaderWhoseLeaseLapsesInAHandoverDoesNotHoldUpItsSuccessor(long pauseMillis) {
        drainTo(followers.get(0));

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(Duration.ofMillis(pauseMillis));
        cluster.perform(ActionKind.RESUME, leader.pid());

        assertThat(Clusters.runUntilLeader(simulation, 2)).isNotSameAs(leader);
    }

    @Test
    void readOfAFollowerOutlastsALeaderThatRestartsDuringItsExtendedLease() {
        fencedRun();
        cluster.perform(ActionKind.POWER_CUT, leader.pid());
        cluster.perform(ActionKind.START, leader.pid());

        assertThat(cluster.await(simulation.node(followers.get(0)).node().readBarrier()))
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {3000, 3450, 3900})
    void line14_tokenSurvivesThePausesThatANameSurvives(long millis) {
        LongRun run = fencedRun();

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(Duration.ofMillis(millis));
        cluster.perform(ActionKind.RESUME, leader.pid());
        simulation.run(timeouts(4));

        assertThat(run.isIntact()).isEqualTo(millis < 3500);
    }

    @Test
    void failoverIsFastAgainAfterTheRun() {
        fencedRun().end();
        simulation.run(timeouts(7));

        assertThat(failover()).isLessThan(timeouts(1.3));
    }

    @Test
    void failoverStaysFastDuringWorkThatIsShortContinuousOrIndependentOfItsToken() {
        new LongRun(leadership);
        LongRun task = new LongRun(leadership);
        task.work().markContinuous();
        task.work().dependOnToken();
        simulation.run(timeouts(4));
        new LongRun(leadership).work().dependOnToken();
        simulation.run(timeouts(1.5));

        assertThat(failover()).isLessThan(timeouts(1.3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"isLeader", "holdsLease", "fencingToken", "admit", "append"})
    @SuppressWarnings("try")
    void workThatUsesItsLeadershipExtendsTheLease(String use) {
        Map<String, Consumer<Long>> uses = Map.of(
                "isLeader", token -> leadership.isLeader(),
                "holdsLease", leadership::holdsLease,
                "fencingToken", token -> leadership.fencingToken(),
                "admit", token -> leadership.admit().close(),
                "append", token -> simulation.clients().put(leader));
        LongRun run = new LongRun(leadership);
        try (Admission.Scope scope = run.admission.bind()) {
            uses.get(use).accept(run.admission.fencingToken());
        }

        simulation.run(timeouts(2.5));

        assertThat(leadership.leaseRemaining().orElseThrow()).isGreaterThan(timeouts(4));
    }

    @Test
    void handoverDoesNotWaitForTheExtendedGrants() {
        fencedRun().end();

        cluster.perform(ActionKind.TRANSFER, leader.pid(), followers.get(0));

        assertThat(simulation.runUntil(simulation.node(followers.get(0))::isLeader, timeouts(10)))
                .isLessThan(timeouts(0.5));
    }

    @ParameterizedTest
    @ValueSource(longs = {7000, 7100, 8250, 9400, 20_000})
    void line9_timeWithoutAQuorumDoesNotCountAsUndecided(long millis) {
        LongRun run = new LongRun(leadership);

        followers.forEach(pid -> cluster.perform(ActionKind.ISOLATE, pid));
        Clusters.put(simulation, 1);
        simulation.run(Duration.ofMillis(millis));
        followers.forEach(pid -> cluster.perform(ActionKind.SLOW_DISK, pid, 1_500_000));
        cluster.perform(ActionKind.HEAL);
        simulation.run(timeouts(8));

        assertThat(run.isIntact()).isTrue();
    }

    @Test
    void line14_leaderMayReconnectLastAfterASharedOutage() {
        LongRun run = fencedRun();

        reconnectFollowersAfterAnOutage();
        simulation.run(timeouts(5));
        cluster.perform(ActionKind.HEAL);
        simulation.run(timeouts(10));

        assertThat(run.isIntact()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void line10_leaseThatLapsesInAHandoverPassesToTheNamedSuccessor(int follower) {
        drainTo(followers.get(follower));

        cluster.perform(ActionKind.PAUSE, leader.pid());
        simulation.run(timeouts(5.6));
        cluster.perform(ActionKind.RESUME, leader.pid());

        assertThat(Clusters.runUntilLeader(simulation, 1).pid()).isEqualTo(followers.get(follower));
    }

    @ParameterizedTest
    @ValueSource(longs = {2600, 3000, 3400})
    void line10_outageThatLosesTheReleaseCostsNoName(long millis) {
        drainTo(followers.get(0));
        List<Map<String, Long>> names = namesOfFollowers();

        followers.forEach(pid -> cluster.perform(ActionKind.ISOLATE, pid));
        simulation.run(Duration.ofMillis(millis));
        cluster.perform(ActionKind.HEAL);
        simulation.run(timeouts(10));

        assertThat(cluster.events).noneMatch(event -> event.contains("name") && event.endsWith("revoked"));
        assertThat(namesOfFollowers()).isEqualTo(names);
    }

    @Test
    void line14_leaderThatDoesNotReconnectIsReplaced() {
        fencedRun();

        reconnectFollowersAfterAnOutage();

        assertThat(Clusters.runUntilLeader(simulation, 10)).isNotSameAs(leader);
    }

    @Test
    void line14_leaderWithAnOrdinaryLeaseGetsNoGrace() {
        reconnectFollowersAfterAnOutage();

        assertThat(Clusters.runUntilLeader(simulation, 4)).isNotSameAs(leader);
    }

    @Test
    void line14_secondOutageDoesNotRepeatTheGrace() {
        fencedRun();
        reconnectFollowersAfterAnOutage();
        simulation.run(timeouts(3));

        reconnectFollowersAfterAnOutage();

        assertThat(Clusters.runUntilLeader(simulation, 4)).isNotSameAs(leader);
    }

    private void reconnectFollowersAfterAnOutage() {
        followers.forEach(pid -> cluster.perform(ActionKind.ISOLATE, pid));
        simulation.run(timeouts(20));
        cluster.perform(ActionKind.MEND_BOTH, followers.get(0), followers.get(1));
    }

    private void drainTo(long successor) {
        fencedRun();
        cluster.perform(ActionKind.TRANSFER, leader.pid(), successor);
        simulation.run(timeouts(1));
    }

    private LongRun fencedRun() {
        LongRun run = LongRun.fenced(leadership);
        simulation.run(Duration.ofMillis(20));
        return run;
    }

    private void keepWriting(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= 100) {
            Clusters.put(simulation, 1);
            simulation.run(Duration.ofMillis(100));
        }
    }

    private void runForASecond() {
        LongRun run = LongRun.fenced(leadership);
        simulation.runWhile(run::isIntact, timeouts(2));
        run.end();
    }

    private List<Map<String, Long>> namesOfFollowers() {
        return followers.stream().map(cluster::held).toList();
    }

    private Duration failover() {
        cluster.perform(ActionKind.CRASH, leader.pid());
        return simulation.runUntil(() -> !simulation.leaders().isEmpty(), timeouts(20));
    }
}
