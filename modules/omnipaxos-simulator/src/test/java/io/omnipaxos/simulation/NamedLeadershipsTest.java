package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static io.omnipaxos.simulation.CoordinatedCluster.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.coordination.session.Placement;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.log.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class NamedLeadershipsTest {

    private final CoordinatedCluster cluster = new CoordinatedCluster(1);
    private final Simulation simulation = cluster.simulation;

    @Test
    void unusedCoordinatorWritesNothing() {
        cluster.start();

        assertThat(simulation.invariants().decided())
                .noneMatch(entry -> entry instanceof Command command && command.service() == SessionTable.SERVICE_ID);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void crashMovesOnlyTheNamesOfThatNode(long crashed) {
        cluster.start(numbered(12));
        assertThat(cluster.loads()).containsExactly(4, 4, 4);
        List<BooleanSupplier> undisturbed = new ArrayList<>();
        for (long pid : List.of(crashed % 3 + 1, (crashed + 1) % 3 + 1)) {
            cluster.held(pid).forEach((name, token) -> {
                Leadership leadership = cluster.name(pid, name);
                undisturbed.add(() -> leadership.isLeader() && leadership.holdsLease(token));
            });
        }

        cluster.perform(ActionKind.CRASH, crashed);
        simulation.runWhile(
                () -> undisturbed.stream().allMatch(BooleanSupplier::getAsBoolean),
                timeouts(CoordinatedCluster.SESSION + 1.5));
        assertThat(cluster.loads()).containsExactlyInAnyOrder(0, 6, 6);

        cluster.perform(ActionKind.START, crashed);
        simulation.run(Duration.ofMinutes(1));
        assertThat(cluster.loads()).containsExactly(4, 4, 4);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 2, 5})
    void frequentHandoversDoNotDelayTheExpiryOfACrashedNode(double interval) {
        cluster.start(numbered(6));

        cluster.perform(ActionKind.CRASH, 1);
        for (double passed = 0; passed < CoordinatedCluster.SESSION + 1; passed += interval) {
            simulation.leaders().forEach(leader -> cluster.perform(ActionKind.RESIGN, leader.pid()));
            simulation.run(timeouts(interval));
        }

        assertThat(cluster.loads()).containsExactly(0, 3, 3);
        assertThat(cluster.node(2).status().sessionsLost()).isZero();
        assertThat(cluster.node(3).status().sessionsLost()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shutdownWaitsForWorkAndThenNobodyWaits(long leaving) {
        cluster.start(numbered(6));
        String name = cluster.held(leaving).keySet().iterator().next();
        Leadership leadership = cluster.name(leaving, name);
        Admission work = leadership.admit();

        cluster.perform(ActionKind.SHUT_DOWN, leaving);
        simulation.runWhile(() -> leadership.holdsLease(work.fencingToken()), timeouts(10));
        assertThat(cluster.assigned()).isEqualTo(5);
        assertThatThrownBy(leadership::admit).isInstanceOf(NotLeaderException.class);
        work.close();
        simulation.run(timeouts(0.5));

        assertThat(simulation.node(leaving).isUp()).isFalse();
        assertThat(cluster.loads()).containsExactlyInAnyOrder(0, 3, 3);
    }

    @Test
    void withdrawalDrainsMovesOnlyThatNameAndLastsUntilItIsUndone() {
        cluster.start(numbered(3));
        long from = cluster.holder("name-0");
        Leadership leadership = cluster.name(from, "name-0");
        Admission work = leadership.admit();

        cluster.node(from).leaderships().withdraw("name-0");
        simulation.runWhile(() -> leadership.holdsLease(work.fencingToken()), timeouts(3));
        assertThatThrownBy(leadership::admit).isInstanceOf(NotLeaderException.class);
        work.close();
        simulation.run(Duration.ofMinutes(1));
        assertThat(cluster.holder("name-0")).isNotEqualTo(from);
        assertThat(cluster.assigned()).isEqualTo(3);

        List.of(from % 3 + 1, (from + 1) % 3 + 1)
                .forEach(pid -> cluster.node(pid).leaderships().withdraw("name-0"));
        simulation.run(timeouts(1));
        assertThat(cluster.assigned()).isEqualTo(2);

        cluster.node(from).leaderships().reinstate("name-0");
        simulation.run(timeouts(1));
        assertThat(cluster.holder("name-0")).isEqualTo(from);
    }

    @Test
    void transferDrainsNotifiesAndIsNotUndone() {
        cluster.start(numbered(3));
        long from = cluster.holder("name-0");
        long to = from % 3 + 1;
        long token = cluster.held(from).get("name-0");
        cluster.events.clear();

        assertThat(cluster.await(cluster.name(from, "name-0").transferTo(to))).isTrue();
        simulation.run(Duration.ofMinutes(1));

        assertThat(cluster.held(to).get("name-0")).isGreaterThan(token);
        assertThat(cluster.loads()).containsExactly(1, 1, 1);
        assertThat(cluster.events)
                .containsSubsequence(from + " name-0 revoked", from + " name-0 ended", to + " name-0 elected")
                .contains("1 name-0 sees " + to, "2 name-0 sees " + to, "3 name-0 sees " + to);
    }

    @Test
    void drainTimeoutReleasesTheName() {
        cluster.start(numbered(1));
        long from = cluster.holder("name-0");
        Admission stuck = cluster.name(from, "name-0").admit();

        AtomicBoolean cancelled = new AtomicBoolean();
        stuck.onInterrupt(() -> cancelled.set(true));

        CompletableFuture<Boolean> resigned = cluster.name(from, "name-0").resign();
        simulation.run(timeouts(21));

        assertThat(resigned).isCompletedWithValue(true);
        assertThat(cancelled).isTrue();
        assertThat(cluster.name(from, "name-0").holdsLease(stuck.fencingToken()))
                .isFalse();
        assertThat(cluster.holder("name-0")).isNotIn(0L, from);
    }

    @Test
    void rebalancingLeavesRunningWorkAlone() {
        cluster.names = pid -> pid == 1 ? numbered(3) : List.of();
        cluster.start();
        Admission work = cluster.name(1, "name-0").admit();
        cluster.names = pid -> numbered(3);
        for (long pid = 2; pid <= 3; pid++) {
            numbered(3).forEach(cluster.node(pid).leaderships()::get);
        }

        simulation.runWhile(cluster.name(1, "name-0")::isLeader, Duration.ofMinutes(1));

        assertThat(cluster.held(1)).containsExactly(Map.entry("name-0", work.fencingToken()));
        assertThat(cluster.loads()).containsExactly(1, 1, 1);
    }

    @Test
    void placementsPreferAndRestrictNodes() {
        cluster.settings = new CoordinationSettings(
                null,
                Duration.ofSeconds(1),
                10,
                10,
                10,
                10,
                Map.of(
                        "name-0", new Placement(Set.of(2L), Set.of()),
                        "name-1", new Placement(Set.of(), Set.of(2L))));
        cluster.start(numbered(2));
        assertThat(cluster.loads()).containsExactly(0, 2, 0);
        assertThat(cluster.name(2, "name-1").resign()).isCompletedWithValue(false);

        cluster.perform(ActionKind.CRASH, 2);
        simulation.run(timeouts(10));
        assertThat(cluster.holder("name-0")).isIn(1L, 3L);
        assertThat(cluster.holder("name-1")).isZero();

        cluster.perform(ActionKind.START, 2);
        simulation.run(timeouts(10));
        assertThat(cluster.loads()).containsExactly(0, 2, 0);
    }

    @Test
    void nodeThatIsNoCandidateOnlyObserves() {
        cluster.stands = pid -> pid != 3;
        cluster.start(numbered(4));
        assertThat(cluster.loads()).containsExactly(2, 2, 0);
        assertThat(cluster.node(3).status().session()).isZero();

        cluster.node(2).restrictTo(name -> false);
        simulation.run(timeouts(1));

        assertThat(cluster.loads()).containsExactly(4, 0, 0);
        assertThat(cluster.name(3, "name-0").leader()).map(Leader::pid).contains(1L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void namesFollowTheMembership(long removed) {
        CoordinatedCluster changing = new CoordinatedCluster(removed, 3, 1).start(numbered(6));
        assertThat(changing.held(4)).isEmpty();
        Leadership leadership = changing.name(
                removed, changing.held(removed).keySet().iterator().next());
        Admission work = leadership.admit();

        long stays = removed % 3 + 1;
        changing.perform(ActionKind.RECONFIGURE, 2, 2, stays, stays % 3 + 1, 4);
        changing.simulation.runWhile(() -> leadership.holdsLease(work.fencingToken()), timeouts(10));
        assertThat(changing.held(removed)).isEmpty();
        work.close();
        changing.simulation.run(timeouts(20));

        assertThat(changing.loads()).containsExactlyInAnyOrder(0, 2, 2);
        assertThat(changing.held(4)).hasSize(2);
    }

    @Test
    void nodeThatWaitsForItsAdmissionCanTakeLocks() {
        CoordinatedCluster joined = new CoordinatedCluster(1, 3, 1).start(numbered(4));

        assertThat(joined.await(joined.node(4).locks().acquire("migration", Duration.ZERO)))
                .isPresent();
        joined.simulation.runWhile(() -> joined.held(4).isEmpty(), timeouts(10));
    }

    @Test
    void newClusterHasNamesAndLocksBeforeItsLastMemberStarts() {
        cluster.names = pid -> numbered(6);
        cluster.perform(ActionKind.START, 1);
        cluster.perform(ActionKind.START, 2);

        assertThat(cluster.await(cluster.node(1).locks().acquire("key", Duration.ZERO)))
                .isPresent();
        simulation.run(timeouts(20));
        assertThat(cluster.loads()).containsExactly(3, 3, 0);

        cluster.perform(ActionKind.START, 3);
        simulation.run(timeouts(20));
        assertThat(cluster.loads()).containsExactly(2, 2, 2);
    }

    @Test
    void unhealthyNodesHoldNamesOnlyAsALastResort() {
        cluster.start(numbered(6));

        simulation.node(1).node().stepAsideFromNames(true);
        simulation.run(timeouts(1));
        assertThat(cluster.loads()).containsExactly(0, 3, 3);

        simulation.node(2).node().stepAsideFromNames(true);
        simulation.node(3).node().stepAsideFromNames(true);
        simulation.run(timeouts(1));
        assertThat(cluster.assigned()).isEqualTo(6);

        simulation.node(1).node().stepAsideFromNames(false);
        simulation.run(timeouts(1));
        assertThat(cluster.loads()).containsExactly(6, 0, 0);
    }

    @Test
    void aNameGoesToAnIdleNodeOnlyAsALastResort() {
        cluster.start(List.of("jobs"));
        for (long busy = 1; busy <= 3; busy++) {
            for (long pid = 1; pid <= 3; pid++) {
                cluster.node(pid).setIdle("jobs", pid != busy);
            }
            simulation.run(timeouts(1));
            assertThat(cluster.node(busy).status().namesHeld()).isOne();
        }

        cluster.node(3).setIdle("jobs", true);
        simulation.run(timeouts(1));
        assertThat(cluster.assigned()).isOne();
    }

    @Test
    void aNameMovesToANodeThatStartsToPreferIt() {
        cluster.start(List.of("jobs"));
        long other = cluster.node(1).status().namesHeld() == 0 ? 1 : 2;

        cluster.node(other).prefer("jobs");
        simulation.run(timeouts(20));

        assertThat(cluster.node(other).status().namesHeld()).isOne();
    }

    @Test
    void thousandNamesAreBatchedAndCostNoIdleTraffic() {
        CoordinatedCluster one = new CoordinatedCluster(1).start(numbered(1));
        cluster.start(numbered(1000));

        assertThat(cluster.loads()).containsExactlyInAnyOrder(333, 333, 334);
        assertThat(simulation.decidedIndex()).isLessThan(100);
        assertThat((double) idleMessages(cluster)).isLessThan(1.02 * idleMessages(one));
    }

    private static long idleMessages(CoordinatedCluster idle) {
        Report before = idle.simulation.report();
        long index = idle.simulation.decidedIndex();
        idle.simulation.run(Duration.ofSeconds(20));
        assertThat(idle.simulation.decidedIndex()).isEqualTo(index);
        return idle.simulation.report().messages() - before.messages();
    }

    @Test
    void isolatedNodeLosesItsNamesAndReturnsWithANewSession() {
        cluster.start(numbered(3));
        long session = cluster.node(1).status().session();

        cluster.perform(ActionKind.ISOLATE, 1);
        simulation.run(timeouts(10));
        assertThat(cluster.loads()).startsWith(0).containsExactlyInAnyOrder(0, 1, 2);
        cluster.perform(ActionKind.HEAL);
        simulation.run(timeouts(20));

        assertThat(cluster.loads()).containsExactly(1, 1, 1);
        assertThat(cluster.node(1).status().session()).isGreaterThan(session);
        assertThat(cluster.node(1).status().sessionsLost()).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 backup 1; 500 resign 1; 1000 unmount 1; 1000 unmount 2; 1000 unmount 3; 1000 set-restore 1;"
                        + " 1100 start 1; 1100 start 2; 1100 start 3",
                "0 unmount 2; 0 unmount 3; 0 set-bootstrap 2 0; 0 set-bootstrap 3 0; 0 set-survivor 1; 0 crash 1;"
                        + " 100 start 1; 100 start 2; 100 start 3"
            })
    void restoreAndRecoveryEndOldSessionsAndRaiseTokens(String plan) {
        simulation.histories().separate();
        cluster.start(numbered(3));
        FencedLock old = cluster.await(cluster.node(2).locks().acquire("key", Duration.ZERO))
                .orElseThrow();

        for (String line : plan.split("; ", -1)) {
            Action action = Action.parse(line);
            simulation.schedule(List.of(new Action(60_500 + action.atMillis(), action.kind(), action.arguments())));
        }
        simulation.run(Duration.ofSeconds(30));

        assertThat(cluster.node(1).status().openSessions()).isEqualTo(3);
        assertThat(cluster.loads()).containsExactly(1, 1, 1);
        assertThat(cluster.held(1).values()).allMatch(token -> token > 60_000_000);
        assertThat(cluster.await(cluster.node(3).locks().acquire("key", Duration.ZERO)))
                .hasValueSatisfying(lock -> assertThat(lock.fencingToken()).isGreaterThan(old.fencingToken()));
    }
}
