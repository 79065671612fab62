package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuietNodes
@Tag("component")
class FencedLocksTest {

    private static final Duration LONG = Duration.ofHours(1);

    private final CoordinatedCluster cluster = new CoordinatedCluster(2);
    private final Simulation simulation = cluster.simulation;

    private CompletableFuture<Optional<FencedLock>> request(long pid, String key, Duration timeout) {
        CompletableFuture<Optional<FencedLock>> result =
                cluster.node(pid).locks().acquire(key, timeout);
        simulation.run(timeouts(0.5));
        return result;
    }

    private FencedLock lock(long pid, String key) {
        return cluster.await(request(pid, key, Duration.ZERO)).orElseThrow();
    }

    @Test
    void requestWaitsForTheFirstLeaderAfterARestart() {
        cluster.start();
        // With a snapshot, the node knows its feature level at once, and refuses appends until there is a leader.
        cluster.perform(ActionKind.SNAPSHOT, 1);
        simulation.run(timeouts(1));
        for (long pid : List.of(1L, 2L, 3L)) {
            cluster.perform(ActionKind.CRASH, pid);
        }
        cluster.perform(ActionKind.START, 1);
        simulation.run(timeouts(1));

        CompletableFuture<Optional<FencedLock>> result = request(1, "key", Duration.ZERO);
        simulation.run(timeouts(3));
        assertThat(cluster.node(1).status().problem()).contains("no leader");
        cluster.perform(ActionKind.START, 2);
        cluster.perform(ActionKind.START, 3);

        assertThat(cluster.await(result)).isPresent();
    }

    @Test
    void requestFailsEarlyOnceTheQuorumIsLost() {
        cluster.start();
        cluster.perform(ActionKind.CRASH, 2);
        cluster.perform(ActionKind.CRASH, 3);
        simulation.run(timeouts(5));

        CompletableFuture<Optional<FencedLock>> result = request(1, "key", Duration.ZERO);
        simulation.run(timeouts(3));

        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void waitersOfAllNodesAreServedInOrder() {
        cluster.start();
        FencedLock held = lock(1, "key");
        List<CompletableFuture<Optional<FencedLock>>> waiters = new ArrayList<>();
        for (long pid : List.of(3L, 2L, 1L, 3L)) {
            waiters.add(request(pid, "key", LONG));
        }

        for (CompletableFuture<Optional<FencedLock>> next : waiters) {
            assertThat(next).isNotDone();
            cluster.await(held.release());
            held = cluster.await(next).orElseThrow();
        }
    }

    @Test
    void requestsThatTimedOutOrWereCancelledLeaveNothing() {
        cluster.start();
        FencedLock held = lock(1, "key");
        assertThat(cluster.await(request(2, "key", timeouts(2)))).isEmpty();
        request(3, "key", LONG).cancel(false);

        cluster.await(held.release());
        simulation.run(timeouts(1));

        assertThat(cluster.node(1).countLocks()).isZero();
        assertThat(cluster.node(3).status().locksWaiting()).isZero();
    }

    @Test
    void pausedHolderLosesTheLockBeforeTheWaiterGetsIt() {
        cluster.start();
        FencedLock held = lock(1, "key");
        CompletableFuture<Optional<FencedLock>> waiter = request(2, "key", LONG);

        cluster.perform(ActionKind.PAUSE, 1);
        simulation.runWhile(() -> !(held.isHeld() && waiter.isDone()), timeouts(CoordinatedCluster.SESSION + 2));

        assertThat(waiter.getNow(Optional.empty())).isPresent();
        assertThat(held.isHeld()).isFalse();
    }

    @Test
    void keyStaysTakenUntilItsTimeAfterACrash() {
        cluster.start();
        Instant until = Instant.EPOCH.plus(simulation.now()).plusSeconds(20);
        assertThat(cluster.await(lock(1, "key").keepUntil(until))).isTrue();
        CompletableFuture<Optional<FencedLock>> waiter = request(2, "key", LONG);

        cluster.perform(ActionKind.CRASH, 1);
        simulation.runUntil(waiter::isDone, Duration.ofSeconds(21));

        assertThat(Instant.EPOCH.plus(simulation.now())).isAfterOrEqualTo(until);
        assertThat(waiter.join()).isPresent();
    }

    @Test
    void laterDelayReplacesAnEarlierOne() {
        cluster.start();
        FencedLock held = lock(1, "key");
        held.releaseAfter(timeouts(1));
        held.releaseAfter(timeouts(4));

        simulation.runWhile(held::isHeld, timeouts(3.9));
        simulation.run(timeouts(0.5));

        assertThat(held.releaseAfter(LONG)).isFalse();
        assertThat(cluster.node(2).countLocks()).isZero();
    }

    @Test
    void shutdownWithdrawsWaitersAndLetsHeldLocksExpire() {
        cluster.start();
        long leaving = Clusters.leader(simulation).pid() % 3 + 1;
        long staying = Clusters.leader(simulation).pid();
        FencedLock other = lock(staying, "waited for");
        lock(leaving, "held");
        request(leaving, "waited for", LONG);

        simulation.node(leaving).node().handOver();
        cluster.node(leaving).detach(true);
        cluster.await(other.release());

        assertThat(cluster.await(request(staying, "waited for", Duration.ZERO))).isPresent();
        assertThat(cluster.await(request(staying, "held", Duration.ZERO))).isEmpty();
        assertThat(cluster.await(request(staying, "held", timeouts(CoordinatedCluster.SESSION + 1))))
                .isPresent();
    }

    @Test
    void limitsRefuseAtOnce() {
        cluster.settings = new CoordinationSettings(null, Duration.ZERO, 3, 1, 1, 1, Map.of());
        cluster.start(List.of("one"));
        FencedLocks locks = cluster.node(1).locks();
        lock(2, "key");

        assertThatThrownBy(() -> locks.acquire("long", LONG)).hasMessageContaining("1 to 3 characters");
        assertThatThrownBy(() -> locks.acquire("new", LONG).getNow(null)).hasMessageContaining("limit of 1 locks");
        request(1, "key", LONG);
        assertThatThrownBy(() -> locks.acquire("key", LONG).getNow(null)).hasMessageContaining("limit of 1 waiting");
        assertThatThrownBy(() -> cluster.node(1).leaderships().get("two")).hasMessageContaining("limit of 1 names");
        assertThatThrownBy(() -> cluster.node(1).leaderships().get(" ")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void heapLimitCountsKeyLengthsPendingRequestsAndTheLocksOfOtherNodes() {
        // The locks get seven eighths of a quarter of it.
        cluster.heapBytes = 22_860;
        cluster.start();
        FencedLocks locks = cluster.node(1).locks();
        String longKey = "k".repeat(250);
        FencedLock first = lock(2, longKey);

        assertThatThrownBy(() -> locks.acquire(longKey + 2, LONG).getNow(null)).hasMessageContaining("node's heap");
        List<String> accepted = CoordinatedCluster.numbered(10).stream()
                .filter(key -> !locks.acquire(key, LONG).isCompletedExceptionally())
                .toList();
        assertThat(accepted).hasSize(4);
        CompletableFuture<Optional<FencedLock>> waiting = request(1, longKey, LONG);

        assertThat(cluster.await(first.release())).isTrue();
        assertThat(cluster.await(cluster.await(waiting).orElseThrow().release()))
                .isTrue();
        assertThat(lock(1, longKey + 2).isHeld()).isTrue();
    }

    @Test
    void newClusterGrantsLocksAfterAnEarlyRestartWithoutItsThirdMember() {
        simulation.node(1).start();
        simulation.node(2).start();
        Clusters.runUntilLeader(simulation, 20);
        cluster.perform(ActionKind.CRASH, 1);
        cluster.perform(ActionKind.START, 1);
        simulation.run(timeouts(20));

        assertThat(cluster.await(request(1, "key", LONG))).isPresent();
    }

    @Test
    void slowStateMachineDoesNotDelayRenewals() {
        cluster.otherServices = process -> List.of(new Slow(process));
        cluster.start();
        FencedLock held = lock(1, "key");
        FencedLock other = lock(2, "other");

        for (int command = 0; command < 20; command++) {
            simulation.node(3).node().append(5, new byte[0]);
            simulation.runWhile(() -> held.isHeld() && other.isHeld(), timeouts(1));
        }
        simulation.runWhile(() -> held.isHeld() && other.isHeld(), timeouts(10));
    }

    /** Takes longer for each command than the next one needs to arrive. */
    private record Slow(SimulatedProcess process) implements Service, StateMachine {

        @Override
        public int id() {
            return 5;
        }

        @Override
        public StateMachine start() {
            return this;
        }

        @Override
        public byte[] apply(long index, Command command) {
            process.spend(timeouts(1.1));
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }
}
