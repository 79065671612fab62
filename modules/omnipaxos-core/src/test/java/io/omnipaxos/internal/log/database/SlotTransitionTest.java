package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.DatabaseLocksTest.granted;
import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.SessionService;
import io.omnipaxos.internal.node.slots.Slot;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.ProposalId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster at feature level 4, whose first replica stands for one of an earlier release. The tests take the slots for it. */
@QuietNodes
@Tag("component")
class SlotTransitionTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final List<Coordinator> coordinators = new ArrayList<>();
    private final Instance earlier;

    SlotTransitionTest() {
        Command raise = new Command(
                new ProposalId(9, 9, 1),
                1,
                Command.address(Services.FEATURE_LEVEL, 0),
                Services.raiseCommand(Services.LOCK_SLOTS_LEVEL));
        cluster.tables.insertCluster(new LogTables.ClusterRow(42, LogTables.SnapshotKey.NONE));
        cluster.tables.insertRow(RowFormat.row(Checkpoint.first(42, 0), 1, List.of(new Change.Append(raise))));
        cluster.maxWallOffsetMillis = 1;
        cluster.hasSlotTable = true;
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            coordinators.add(coordinator);
            return new Services(
                    replica, List.of(coordinators.size() == 1 ? withSlots(coordinator) : coordinator), null);
        };
        earlier = cluster.start(0);
        cluster.time.pass(3 * SECOND);
        cluster.hasTicketTable = true;
        cluster.start(0);
        cluster.start(0);
        cluster.time.pass(5 * SECOND);

        granted(request(0, "opens a session", Duration.ZERO));
    }

    private static SessionService withSlots(Coordinator coordinator) {
        return (SessionService) Proxy.newProxyInstance(
                SessionService.class.getClassLoader(),
                new Class<?>[] {SessionService.class},
                (_, method, arguments) -> method.getName().endsWith("Level")
                        ? Services.LOCK_SLOTS_LEVEL
                        : method.invoke(coordinator, arguments));
    }

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void logWaitsForTheSlotAndKeepsTheOrderOfItsWaiters() {
        Slot slot = take("key");
        CompletableFuture<Optional<FencedLock>> first = request(1, "key", Duration.ofHours(1));
        CompletableFuture<Optional<FencedLock>> second = request(2, "key", Duration.ofHours(1));
        FencedLock nested = granted(request(0, "other", Duration.ZERO));
        assertThat(first).isNotDone();

        cluster.tables.free(slot);
        cluster.time.pass(SECOND);

        assertThat(granted(first).fencingToken()).isGreaterThan(nested.fencingToken());
        assertThat(second).isNotDone();
    }

    @Test
    void callThatDoesNotWaitIsRefusedForAHolderButOutlastsARequestThatGivesWay() {
        take("held");
        Slot givingWay = take("free");
        cluster.time.after(SECOND / 10, () -> cluster.tables.free(givingWay));

        assertThat(request(1, "free", Duration.ZERO).getNow(null)).isPresent();
        assertThat(request(1, "held", Duration.ZERO)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void replicaThatCannotReadTheSlotsRefusesLocksWhileAnotherMayTakeThem() {
        cluster.hasSlotTable = false;
        cluster.start(0);
        cluster.time.pass(2 * SECOND);

        assertThat(request(3, "key", Duration.ZERO)).isCompletedExceptionally();
    }

    @Test
    void ticketsWaitForTheTransactionOfACrashedHolder() {
        Slot slot = take("key");
        cluster.tables.lockedSlots.add(slot);
        earlier.kill();
        cluster.time.pass(10 * SECOND);

        CompletableFuture<Optional<FencedLock>> next = request(1, "key", Duration.ofHours(1));
        assertThat(cluster.replicas.getFirst().node.featureLevel()).isEqualTo(Services.TICKETS_LEVEL);
        assertThat(next).isNotDone();

        cluster.tables.lockedSlots.clear();
        cluster.time.pass(SECOND);
        assertThat(granted(next).isHeld()).isTrue();
        assertThat(cluster.tables.slots).isEmpty();
        assertThat(cluster.tables.tickets.holderOf("key")).isNotNull();
    }

    @Test
    void locksOfTheLogOutlastTheSwitchAndDelayNoOtherKey() {
        FencedLock held = granted(request(1, "held", Duration.ZERO));
        FencedLock kept = granted(request(1, "kept", Duration.ZERO));
        var _ = kept.keepUntil(Instant.EPOCH.plusSeconds(60));
        var _ = kept.release();
        CompletableFuture<Optional<FencedLock>> waiter = request(2, "held", Duration.ofHours(1));

        earlier.kill();
        cluster.time.pass(10 * SECOND);
        FencedLock other = granted(request(2, "other", Duration.ZERO));
        assertThat(request(2, "held", Duration.ZERO)).isCompletedWithValue(Optional.empty());
        assertThat(request(2, "kept", Duration.ZERO)).isCompletedWithValue(Optional.empty());
        assertThat(coordinators.get(2).countLocks()).isEqualTo(3);
        assertThat(held.isHeld()).isTrue();

        var _ = held.release();
        cluster.time.pass(60 * SECOND);
        assertThat(granted(waiter).fencingToken()).isGreaterThan(other.fencingToken());
        assertThat(request(2, "kept", Duration.ZERO).getNow(null)).isPresent();
        assertThat(cluster.tables.tickets.all()).extracting(TicketRow::key).containsOnly("held", "kept", "other");
    }

    private Slot take(String key) {
        Slot slot = new Slot(
                cluster.tables.slots.size(),
                -1,
                coordinators.getFirst().status().session(),
                key);
        cluster.tables.slots.add(slot);
        return slot;
    }

    private CompletableFuture<Optional<FencedLock>> request(int replica, String key, Duration timeout) {
        CompletableFuture<Optional<FencedLock>> result =
                coordinators.get(replica).locks().acquire(key, timeout);
        cluster.time.pass(SECOND);
        return result;
    }
}
