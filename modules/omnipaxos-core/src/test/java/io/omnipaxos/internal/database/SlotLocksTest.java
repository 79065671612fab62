package io.omnipaxos.internal.database;

import static io.omnipaxos.internal.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.LockRelease;
import io.omnipaxos.internal.coordination.LockStatus;
import io.omnipaxos.internal.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.grant.GrantedLock;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the lock table, waiting costs no more than without it, and an uncontended lock needs no log. */
@QuietNodes
@Tag("component")
class SlotLocksTest extends DatabaseLocksTest {

    SlotLocksTest() {
        cluster.hasLockTable = true;
        cluster.maxWallOffsetMillis = 1;
    }

    @Test
    void uncontendedLocksWriteNothingToTheLogAndShareTheirStatements() {
        start(2);
        // The log row that follows the first locks.
        cluster.time.pass(SECOND + SECOND / 10);
        int rows = cluster.tables.logRows();
        cluster.statements = 0;

        List<CompletableFuture<Optional<FencedLock>>> requests = IntStream.range(0, 20)
                .mapToObj(key -> coordinators.get(key % 2).locks().acquire("key-" + key, Duration.ZERO))
                .toList();
        cluster.time.pass(0);
        requests.forEach(request -> granted(request).release());
        cluster.time.pass(0);

        assertThat(cluster.statements).isEqualTo(8);
        assertThat(cluster.tables.logRows()).isEqualTo(rows);
        assertThat(cluster.tables.takenSlots()).extracting(Slot::key).containsOnly("first-0", "first-1");
    }

    @Test
    void idleReplicaSendsNoMoreStatements() {
        start(2);

        assertThat(statementsDuring(10 * SECOND, 0)).isLessThanOrEqualTo(IDLE_STATEMENTS_IN_TEN_SECONDS);
    }

    @Test
    void idleReplicasDoNotScanButListANewLock() {
        start(2);
        cluster.tables.scans = 0;
        cluster.time.pass(300 * SECOND);
        assertThat(cluster.tables.scans).isZero();

        FencedLock held = granted(request(0, "key"));
        cluster.time.pass(2 * SECOND);
        assertThat(coordinators.get(1).listLocks("key", "", 1)).hasSize(1);

        Future<?> unused = held.release();
        cluster.time.pass(SECOND);
        assertThat(coordinators.get(1).listLocks("key", "", 1)).isEmpty();
    }

    @Test
    void scansOfABusyClusterDoNotGrowWithItsReplicas() {
        start(16);
        cluster.tables.scans = 0;
        for (int i = 0; i < 50; i++) {
            granted(request(i % 16, "key-" + i));
            cluster.time.pass(200 * MILLISECOND);
        }
        assertThat(cluster.tables.scans).isLessThan(90);

        cluster.time.pass(4 * SECOND);
        assertThat(coordinators.get(0).listLocks("key", "", 100)).hasSize(50);
    }

    @Test
    void takeThatArrivesLateIsFreedOnceAnotherReplicaMeetsIt() {
        start(2);
        long session = coordinators.get(0).status().session();
        cluster.tables.changeSlots(
                List.of(new SlotChange(0, new Slot(Slot.of("key"), -1, 0, session, 0, false, "key"))));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");
        cluster.time.pass(3 * SECOND);

        assertThat(granted(waiter).isHeld()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "20, 0", "0, 60", "20, 60"})
    void refusalComesAtTheTimeoutAndNeedsNoScan(int millis, int keptSeconds) {
        start(2);
        granted(request(0, "key"));
        cluster.time.pass(5 * SECOND);
        cluster.tables.scans = 0;
        CompletableFuture<Optional<FencedLock>> call =
                acquire(1, "key", Duration.ofMillis(millis), inSeconds(keptSeconds));
        cluster.time.pass((millis + 5) * MILLISECOND);

        assertThat(call).isCompletedWithValue(Optional.empty());
        assertThat(cluster.tables.scans).isZero();
    }

    @Test
    void forcedReleaseTellsAStuckHolderFromItsWaiter() {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");
        CompletableFuture<LockRelease> forced = coordinators.get(2).releaseLock("key", 0, Duration.ofSeconds(1));
        cluster.time.pass(4 * SECOND);

        assertThat(forced.getNow(null).outcome()).isEqualTo(LockRelease.Outcome.RELEASED);
        assertThat(held.isHeld()).isFalse();
        assertThat(granted(waiter).isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ambiguousForcedReleaseAsksForTheToken(boolean passesOn) {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");
        CompletableFuture<LockRelease> forced = coordinators.get(2).releaseLock("key", 0, Duration.ofSeconds(1));
        cluster.time.pass(MILLISECOND);
        if (passesOn) {
            Future<?> unused = held.release();
        } else {
            cluster.replicas.get(0).computer.pause(3 * SECOND);
        }
        cluster.time.pass(4 * SECOND);

        assertThat(forced.getNow(null).outcome()).isEqualTo(LockRelease.Outcome.OTHER_TOKEN);
        assertThat((passesOn ? granted(waiter) : held).isHeld()).isTrue();
    }

    @Test
    void floodOfRequestsCostsNoLease() {
        start(2);
        Instance flooded = cluster.replicas.get(0);
        flooded.latencyNanos = 100 * MILLISECOND;
        FencedLock held = granted(request(1, "other"));
        long token = cluster.token;

        for (int millis = 0; millis < 15_000; millis++) {
            String key = "key-" + millis;
            cluster.time.after(millis * MILLISECOND, () -> {
                Future<?> unused = coordinators
                        .get(0)
                        .locks()
                        .acquire(key, Duration.ZERO)
                        .thenAccept(lock -> lock.ifPresent(FencedLock::release));
                cluster.check(flooded.node.leadership().holdsLease(token), "the lease has lapsed");
            });
        }
        cluster.time.pass(16 * SECOND);

        assertThat(held.isHeld()).isTrue();
        assertThat(flooded.elections).isOne();
    }

    @Test
    void requestThatGivesWayIsNotTakenForTheHolder() {
        start(3);
        Coordinator operator = coordinators.get(2);
        FencedLock former = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> next = request(0, "key");
        Future<?> unused = former.release();
        cluster.time.pass(2 * SECOND);
        FencedLock held = granted(next);
        int number = Slot.of("key");
        long session = coordinators.get(1).status().session();
        long now = cluster.replicas.get(1).computer.now().wallMillis();
        cluster.tables.changeSlots(List.of(new SlotChange(0, new Slot(number, -1, 0, session, now, false, "key"))));
        cluster.tables.lockedSlots.add(number);
        cluster.time.pass(SECOND);

        assertThat(coordinators.get(0).tokens().hasLockEnded("key", GrantedLock.tokenOf(held)))
                .isFalse();
        assertThat(operator.listLocks("key", "", 1))
                .extracting(LockStatus::token)
                .containsExactly(GrantedLock.tokenOf(held));
        CompletableFuture<LockRelease> ambiguous = operator.releaseLock("key", 0, Duration.ofSeconds(1));
        cluster.time.pass(SECOND);
        assertThat(ambiguous.getNow(null).outcome()).isEqualTo(LockRelease.Outcome.OTHER_TOKEN);
        unused = operator.releaseLock("key", ambiguous.join().lock().token(), Duration.ofSeconds(1));
        cluster.time.pass(SECOND);
        assertThat(held.isHeld()).isFalse();
    }

    @Test
    void oneOfTwoCallsThatDoNotWaitGetsAFreeKeyAlthoughAStatementFails() {
        start(2);
        cluster.replicas.forEach(replica -> replica.latencyNanos = MILLISECOND);
        for (int failsAt = 0; failsAt < 24; failsAt++) {
            String key = "key-" + failsAt;
            cluster.time.after(
                    failsAt * MILLISECOND + MILLISECOND / 2,
                    () -> cluster.replicas.get(1).cutOffUntil = cluster.time.now() + MILLISECOND);

            CompletableFuture<Optional<FencedLock>> logged = acquire(0, key, Duration.ZERO, inSeconds(1));
            CompletableFuture<Optional<FencedLock>> inSlot = acquire(1, key, Duration.ZERO, Instant.EPOCH);
            cluster.time.pass(3 * SECOND);

            assertThat(List.of(logged, inSlot))
                    .allMatch(CompletableFuture::isDone)
                    .anyMatch(call -> call.join().isPresent());
        }
    }

    @Test
    void oneOfTwoCallsThatDoNotWaitGetsAFreeKeyAlthoughOneGivesWayLate() {
        start(2);
        cluster.replicas.get(0).latencyNanos = 10 * MILLISECOND;
        long session = coordinators.get(1).status().session();
        for (int millis = 250; millis < 450; millis += 5) {
            String key = "key-" + millis;
            int slot = Slot.of(key);
            cluster.tables.changeSlots(List.of(new SlotChange(0, new Slot(slot, -1, 0, session, 0, false, key))));
            cluster.tables.lockedSlots.add(slot);
            List<CompletableFuture<Optional<FencedLock>>> calls = new ArrayList<>();

            calls.add(acquire(0, key, Duration.ZERO, inSeconds(1)));
            cluster.time.after(millis * MILLISECOND, () -> {
                cluster.tables.lockedSlots.remove(slot);
                cluster.tables.changeSlots(List.of(SlotChange.free(slot, -1)));
                calls.add(acquire(1, key, Duration.ZERO, inSeconds(1)));
            });
            cluster.time.pass(3 * SECOND);

            assertThat(calls.stream().flatMap(call -> call.getNow(null).stream()))
                    .as(key)
                    .singleElement()
                    .satisfies(FencedLock::release);
        }
    }

    @Test
    void slotsThatAreReadBackFromAFormerPrimaryGrantNothing() {
        start(2);
        Instance waiting = cluster.replicas.get(1);
        waiting.newPrimaryShare = 0.5;
        for (int round = 0; round < 20; round++) {
            MemoryTables former = cluster.tables.copy();
            FencedLock held = granted(request(0, "key-" + round));
            CompletableFuture<Optional<FencedLock>> waiter = request(1, held.key());
            cluster.time.pass(SECOND);

            waiting.formerPrimary = former;
            Future<?> unused = acquire(1, "other-" + round, Duration.ZERO, Instant.EPOCH);
            cluster.time.pass(0);
            waiting.formerPrimary = null;
            cluster.time.pass(SECOND);

            assertThat(waiter).isNotDone();
            waiter.cancel(false);
            unused = held.release();
            cluster.time.pass(SECOND);
        }
    }

    @Test
    void callsReadNoSessionsButDelayNoExpiry() {
        start(2);
        cluster.replicas.get(1).kill();
        cluster.tables.sessionReads = 0;

        for (int call = 0; call < 700; call++) {
            Future<?> unused = granted(acquireAndPass("key-" + call)).release();
        }

        assertThat(cluster.tables.sessionReads).isLessThan(50);
        assertThat(cluster.tables.takenSlots()).extracting(Slot::key).doesNotContain("first-1");
    }

    private CompletableFuture<Optional<FencedLock>> acquireAndPass(String key) {
        CompletableFuture<Optional<FencedLock>> call = acquire(0, key, Duration.ZERO, Instant.EPOCH);
        cluster.time.pass(10 * MILLISECOND);
        return call;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waiterKeepsAKeyOnlyOnceItHasHeldIt(boolean holds) {
        start(2);
        FencedLock held = granted(request(0, "key"));
        Future<?> unused = acquire(1, "key", Duration.ofMinutes(1), inSeconds(3600));
        cluster.time.pass(SECOND);
        if (holds) {
            unused = held.release();
            cluster.time.pass(SECOND);
        }

        cluster.replicas.get(1).kill();
        cluster.time.pass(10 * SECOND);
        unused = held.release();
        CompletableFuture<Optional<FencedLock>> next = request(0, "key");

        assertThat(next.isDone()).isEqualTo(!holds);
    }

    @Test
    void waitersKeepTheirOrderWhenTheHolderEntersItsLockInTheLog() {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> first = request(1, "key");
        CompletableFuture<Optional<FencedLock>> second = request(2, "key");

        Future<?> unused = held.keepUntil(inSeconds(1));
        cluster.time.pass(2 * SECOND);
        unused = held.release();
        cluster.time.pass(SECOND);

        assertThat(granted(first).isHeld()).isTrue();
        assertThat(second).isNotDone();
    }

    @Test
    void forcedReleaseFreesAKeyThatItsHolderKeepsMeanwhile() {
        start(2);
        FencedLock held = granted(request(0, "key"));
        Future<?> forced = coordinators.get(1).releaseLock("key", 0, Duration.ofSeconds(9));
        cluster.time.pass(MILLISECOND);

        Future<?> unused = held.keepUntil(inSeconds(3600));
        unused = held.release();
        cluster.time.pass(SECOND);

        assertThat(forced).isDone();
        assertThat(coordinators.get(1).listLocks("key", "", 1)).isEmpty();
    }

    @Test
    void anyReplicaNoticesTheLossOfALockThatIsOlderThanALease() {
        start(2);
        cluster.time.pass(5 * SECOND);
        MemoryTables earlier = cluster.tables.copy();
        FencedLock lost = granted(request(0, "key"));
        Future<?> unused = lost.release();
        cluster.time.pass(7 * SECOND);
        cluster.replicas.get(0).kill();

        cluster.guaranteed = false;
        cluster.tables = earlier;
        cluster.time.pass(20 * SECOND);
        CompletableFuture<Optional<FencedLock>> next = request(1, "key");
        cluster.time.pass(SECOND);

        assertThat(GrantedLock.tokenOf(granted(next))).isGreaterThan(GrantedLock.tokenOf(lost));
    }

    @Test
    void replicaWithoutTheTableDoesNotReportAHeldKeyAsFree() {
        start(1);
        cluster.hasLockTable = false;
        cluster.start(0);
        cluster.time.pass(SECOND);

        CompletableFuture<?> forced = coordinators.get(1).releaseLock("first-0", 0, Duration.ZERO);
        cluster.time.pass(SECOND);

        assertThat(forced).isCompletedExceptionally();
    }

    @Test
    void heldTokenIsNotReportedAsEnded() {
        start(1);
        FencedLock held = granted(request(0, "key"));
        Future<?> unused = acquire(0, "in the log", Duration.ZERO, inSeconds(1));
        cluster.time.pass(0);

        assertThat(coordinators.get(0).tokens().hasEnded(GrantedLock.tokenOf(held)))
                .isFalse();
    }

    private CompletableFuture<Optional<FencedLock>> acquire(
            int replica, String key, Duration timeout, Instant keepUntil) {
        return coordinators.get(replica).locks().acquire(key, timeout, keepUntil);
    }

    private Instant inSeconds(long seconds) {
        return Instant.EPOCH.plusNanos(cluster.time.now()).plusSeconds(seconds);
    }

    @Test
    void slotThatATransactionHasLockedDelaysNoOtherKey() {
        start(2);
        List<String> keys = LockWorkload.KEYS;
        FencedLock held = granted(request(0, keys.get(0)));
        cluster.tables.lockedSlots.add(Slot.of(held.key()));

        CompletableFuture<Boolean> released = held.release();
        CompletableFuture<Optional<FencedLock>> sameKey = request(1, keys.get(0));
        granted(request(1, keys.get(1)));
        cluster.time.pass(SECOND);
        assertThat(List.of(released, sameKey)).noneMatch(CompletableFuture::isDone);
        cluster.tables.lockedSlots.clear();
        cluster.time.pass(SECOND / 5);

        assertThat(released).isCompletedWithValue(true);
        assertThat(granted(sameKey).isHeld()).isTrue();
    }
}
