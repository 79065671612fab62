package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.backup.Backup;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.BootstrapSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With the ticket table, a lock needs no log, and waiting costs about as much as without it. */
@QuietNodes
@Tag("component")
class TicketLocksTest extends DatabaseLocksTest {

    TicketLocksTest() {
        cluster.hasTicketTable = true;
        cluster.maxWallOffsetMillis = 1;
    }

    @Test
    void uncontendedLockTakesTwoStatementsAndNoLog() {
        start(2);
        cluster.time.pass(SECOND + SECOND / 10);
        int rows = cluster.tables.logRows();
        cluster.statements = 0;

        for (int key = 0; key < 20; key++) {
            release(granted(request(key % 2, "key-" + key)));
        }

        assertThat(cluster.statements).isEqualTo(40);
        assertThat(cluster.tables.logRows()).isEqualTo(rows);
        assertThat(cluster.tables.tickets.all()).extracting(TicketRow::key).containsOnly("first-0", "first-1");
    }

    @Test
    void replicaThatUsesNoLocksNeverReadsTheTable() {
        start(0);
        List<String> statements = new ArrayList<>();
        cluster.transcript = statements::add;
        cluster.start(0);
        cluster.time.pass(300 * SECOND);

        assertThat(coordinators.getFirst().listLocks("", "", 10)).isEmpty();
        assertThat(coordinators.getFirst().countLocks()).isZero();
        assertThat(statements).isNotEmpty().noneMatch(line -> line.matches(".* (take|page|count|read)\\[.*"));
    }

    @Test
    void tokensRiseAcrossKeysAndReplicas() {
        start(2);

        assertThat(IntStream.range(0, 10)
                        .mapToLong(
                                key -> granted(request(key % 2, "key-" + key)).fencingToken()))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void waiterFollowsTheTokensThatItsPredecessorGotMeanwhile() {
        start(2);
        FencedLock outer = granted(request(0, "outer"));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "outer");
        FencedLock inner = granted(request(0, "inner"));

        release(outer);
        cluster.time.pass(SECOND);

        assertThat(granted(waiter).fencingToken()).isGreaterThan(inner.fencingToken());
    }

    @Test
    void requestThatFindsAFreeKeyDoesNotPassItsWaiter() {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");
        cluster.time.pass(10 * SECOND);

        release(held);
        CompletableFuture<Optional<FencedLock>> impatient = acquire(0, "key", Duration.ZERO, Instant.EPOCH);
        CompletableFuture<Optional<FencedLock>> later = request(2, "key");
        cluster.time.pass(SECOND);

        assertThat(impatient).isCompletedWithValue(Optional.empty());
        assertThat(later).isNotDone();
        assertThat(granted(waiter).isHeld()).isTrue();
    }

    @Test
    void requestsOfOneReplicaThatAreSentTogetherKeepTheirOrder() {
        start(2);
        FencedLock held = granted(request(1, "key"));
        cluster.replicas.getFirst().latencyNanos = MILLISECOND;
        List<Integer> served = new ArrayList<>();
        IntStream.range(0, 10)
                .forEach(number -> cluster.time.after(number * MILLISECOND, () -> {
                    var _ = acquire(0, "key", Duration.ofHours(1), Instant.EPOCH)
                            .thenAccept(lock -> {
                                served.add(number);
                                var _ = lock.orElseThrow().release();
                            });
                }));
        cluster.time.pass(SECOND);

        release(held);
        cluster.time.pass(SECOND);

        assertThat(served).hasSize(10).isSorted();
    }

    @Test
    void requestDirectlyAfterAReleaseGetsTheKey() {
        start(1);
        cluster.replicas.getFirst().latencyNanos = MILLISECOND;
        CompletableFuture<Optional<FencedLock>> first = request(0, "key");
        cluster.time.pass(SECOND);
        cluster.replicas.getFirst().cutOffUntil = cluster.time.now() + 100 * MILLISECOND;

        var _ = granted(first).release();
        CompletableFuture<Optional<FencedLock>> second = acquire(0, "key", Duration.ZERO, Instant.EPOCH);
        cluster.time.pass(2 * SECOND);

        assertThat(granted(second).isHeld()).isTrue();
    }

    @Test
    void takeThatArrivesLateIsDeleted() {
        start(2);
        long session = coordinators.getFirst().status().session();
        cluster.replicas.getFirst().cutOffUntil = cluster.time.now() + MILLISECOND;
        request(0, "key").cancel(false);
        cluster.time.pass(20 * SECOND);
        cluster.tables.tickets.take(new TicketRow("key", TicketRow.HOLDER, -1, 0, session, 0, 0, false), 0);

        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");
        cluster.time.pass(2 * SECOND);

        assertThat(granted(waiter).isHeld()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "20, 0", "0, 60", "20, 60"})
    void refusalComesAtTheTimeoutAndLeavesNoRow(int millis, int keptSeconds) {
        start(2);
        granted(request(0, "key"));

        CompletableFuture<Optional<FencedLock>> call =
                acquire(1, "key", Duration.ofMillis(millis), inSeconds(keptSeconds));
        cluster.time.pass((millis + 1) * MILLISECOND);

        assertThat(call).isCompletedWithValue(Optional.empty());
        assertThat(cluster.tables.tickets.all()).allMatch(TicketRow::isHolder).hasSize(3);
    }

    @Test
    void anyReplicaListsAndCountsTheLocksInPages() {
        start(2);
        IntStream.range(10, 40).forEach(key -> granted(request(0, "key-" + key)));
        IntStream.range(0, 5).forEach(_ -> request(1, "key-21"));

        assertThat(coordinators.get(1).listLocks("key-2", "key-20", 2))
                .extracting(lock -> lock.key() + " " + lock.waiters())
                .containsExactly("key-21 5", "key-22 0");
        assertThat(coordinators.get(1).listLocks("key-2", "", 100)).hasSize(10);
        assertThat(coordinators.get(1).countLocks()).isEqualTo(32);
    }

    @Test
    void forcedReleaseEndsTheHolderAndNotItsWaiter() {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> waiter = request(1, "key");

        CompletableFuture<LockRelease> forced = coordinators.get(2).releaseLock("key", 0, Duration.ofSeconds(1));
        cluster.time.pass(2 * SECOND);

        assertThat(forced.getNow(null).outcome()).isEqualTo(LockRelease.Outcome.RELEASED);
        assertThat(held.isHeld()).isFalse();
        assertThat(granted(waiter).isHeld()).isTrue();
    }

    @Test
    void holderFindsAForcedReleaseWhoseCommandIsMissing() {
        start(1);
        FencedLock held = granted(request(0, "key"));

        cluster.tables.tickets.revoke(
                "key", cluster.tables.tickets.holderOf("key").number());
        cluster.time.pass(61 * SECOND);

        assertThat(held.isHeld()).isFalse();
    }

    @Test
    void forcedReleaseFreesAKeyThatItsHolderKeepsMeanwhile() {
        start(2);
        FencedLock held = granted(request(0, "key"));
        Future<?> forced = coordinators.get(1).releaseLock("key", 0, Duration.ofSeconds(9));
        cluster.time.pass(MILLISECOND);

        var _ = held.keepUntil(inSeconds(3600));
        release(held);
        cluster.time.pass(SECOND);

        assertThat(forced).isDone();
        assertThat(coordinators.get(1).listLocks("key", "", 1)).isEmpty();
    }

    @Test
    void floodOfRequestsCostsNoLease() {
        start(2);
        Instance flooded = cluster.replicas.getFirst();
        flooded.latencyNanos = 100 * MILLISECOND;
        FencedLock held = granted(request(1, "other"));
        long token = cluster.token;

        for (int millis = 0; millis < 15_000; millis += 10) {
            String key = "key-" + millis;
            cluster.time.after(millis * MILLISECOND, () -> {
                var _ = acquire(0, key, Duration.ZERO, Instant.EPOCH)
                        .thenAccept(lock -> lock.ifPresent(FencedLock::release));
                cluster.check(flooded.node.leadership().holdsLease(token), "the lease has lapsed");
            });
        }
        cluster.time.pass(16 * SECOND);

        assertThat(held.isHeld()).isTrue();
        assertThat(flooded.elections).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waiterKeepsAKeyOnlyOnceItHasHeldIt(boolean holds) {
        start(2);
        FencedLock held = granted(request(0, "key"));
        var _ = acquire(1, "key", Duration.ofMinutes(1), inSeconds(3600));
        cluster.time.pass(SECOND);
        if (holds) {
            release(held);
            cluster.time.pass(SECOND);
        }

        cluster.replicas.get(1).kill();
        cluster.time.pass(10 * SECOND);
        release(held);

        assertThat(request(0, "key").isDone()).isEqualTo(!holds);
    }

    @Test
    void releaseAfterTheSessionHasEndedFreesAKeptKey() {
        start(2);
        CompletableFuture<Optional<FencedLock>> call = acquire(0, "key", Duration.ZERO, inSeconds(3600));
        cluster.time.pass(0);
        cluster.replicas.getFirst().computer.pause(20 * SECOND);
        cluster.time.pass(30 * SECOND);
        assertThat(coordinators.get(1).listLocks("key", "", 1))
                .extracting(LockStatus::holder)
                .containsExactly((Long) null);

        var _ = granted(call).keepUntil(Instant.EPOCH);
        release(granted(call));

        assertThat(granted(request(1, "key")).isHeld()).isTrue();
    }

    @Test
    void keptKeyOutlastsTheRestoreOfABackup() throws IOException {
        start(1);
        CompletableFuture<Optional<FencedLock>> call = acquire(0, "kept", Duration.ZERO, inSeconds(3600));
        cluster.time.pass(0);
        release(granted(call));
        CompletableFuture<Backup> backup = cluster.replicas.getFirst().node.backup();
        cluster.time.pass(SECOND);
        byte[] file;
        try (InputStream content = backup.join().open()) {
            file = content.readAllBytes();
        }

        cluster.replicas.getFirst().kill();
        cluster.tables = new MemoryTables();
        cluster.bootstrap = new BootstrapSettings(true, 10, () -> new ByteArrayInputStream(file), null, 0, true);
        cluster.start(0);
        cluster.time.pass(5 * SECOND);
        CompletableFuture<Optional<FencedLock>> kept = request(1, "kept");
        CompletableFuture<Optional<FencedLock>> other = request(1, "other");
        cluster.time.pass(5 * SECOND);

        assertThat(kept).isNotDone();
        assertThat(granted(other).fencingToken()).isGreaterThan(granted(call).fencingToken());
    }

    @Test
    void anyReplicaNoticesTheLossOfALockThatIsOlderThanALease() {
        start(2);
        cluster.time.pass(5 * SECOND);
        MemoryTables earlier = cluster.tables.copy();
        FencedLock lost = granted(request(0, "key"));
        release(lost);
        cluster.time.pass(7 * SECOND);

        cluster.replicas.getFirst().kill();
        cluster.guaranteed = false;
        cluster.tables = earlier;
        cluster.time.pass(20 * SECOND);
        CompletableFuture<Optional<FencedLock>> next = request(1, "key");
        cluster.time.pass(SECOND);

        assertThat(granted(next).fencingToken()).isGreaterThan(lost.fencingToken());
    }

    @Test
    void holderNoticesThatItsTicketIsLost() {
        start(2);
        cluster.time.pass(5 * SECOND);
        MemoryTables earlier = cluster.tables.copy();
        FencedLock lost = granted(request(0, "key"));

        cluster.guaranteed = false;
        cluster.tables = earlier;
        cluster.time.pass(7 * SECOND);

        assertThat(lost.isHeld()).isFalse();
    }

    @Test
    void replicaWithoutTheTableRefusesLocksAndDoesNotReportAHeldKeyAsFree() {
        start(1);
        cluster.hasTicketTable = false;
        cluster.start(0);
        cluster.time.pass(SECOND);

        CompletableFuture<?> forced = coordinators.get(1).releaseLock("first-0", 0, Duration.ZERO);
        cluster.time.pass(SECOND);

        assertThat(forced).isCompletedExceptionally();
        assertThat(request(1, "key")).isCompletedExceptionally();
        assertThat(coordinators.get(1).status().problem()).contains("ticket table");
    }

    @Test
    void onlyTheTokensOfEndedLocksAreReportedAsEnded() {
        start(2);
        FencedLock held = granted(request(0, "held"));
        FencedLock ended = granted(request(1, "ended"));
        release(ended);

        CompletableFuture<LongPredicate> isEnded = coordinators.get(1).tokens().endedLocks();
        FencedLock later = granted(request(0, "later"));

        assertThat(List.of(held, ended, later))
                .map(lock -> isEnded.getNow(null).test(lock.fencingToken()))
                .containsExactly(false, true, false);
    }

    @Test
    void ticketThatATransactionHasLockedDelaysNoOtherKey() {
        start(2);
        FencedLock held = granted(request(0, "key"));
        cluster.tables.tickets.locked.add(cluster.tables.tickets.holderOf("key").claim());

        release(held);
        CompletableFuture<Optional<FencedLock>> sameKey = request(1, "key");
        granted(request(1, "other"));
        cluster.time.pass(SECOND);
        assertThat(sameKey).isNotDone();

        cluster.tables.tickets.locked.clear();
        cluster.time.pass(2 * SECOND);
        assertThat(granted(sameKey).isHeld()).isTrue();
    }
}
