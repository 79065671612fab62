package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.coordination.locks.LockRelease.Outcome;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.jdbc.log.LockingReplicas.Replica;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** What locks do, regardless of how they are granted. The tests of a class share two replicas, and must leave nothing. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FencedLocksContract {

    private static final Duration LONG = Duration.ofSeconds(30);

    private LockingReplicas replicas;
    private Replica first;
    private Replica second;

    abstract String url();

    /** Returns the two replicas. */
    List<Replica> start(LockingReplicas all) {
        return List.of(all.start(), all.start());
    }

    boolean usesTickets() {
        return true;
    }

    @BeforeAll
    void startReplicas() {
        replicas = new LockingReplicas(url());
        List<Replica> started = start(replicas);
        first = started.get(0);
        second = started.get(1);
        started.forEach(replica -> replica.fenced("start", () -> {}));
    }

    @AfterEach
    void nothingIsLeft() {
        await().until(() -> list(first).isEmpty() && list(second).isEmpty());
        await().until(() -> !usesTickets() || replicas.count("ticket WHERE claim_id < -1000000") == 0);
    }

    @AfterAll
    void stopReplicas() {
        replicas.close();
    }

    private static List<LockStatus> list(Replica replica) {
        return replica.coordinator().listLocks("", "", 100);
    }

    @Test
    void keyHasOneHolderAndRisingTokens() {
        long token = 0;
        for (int turn = 0; turn < 6; turn++) {
            try (FencedLock lock =
                    (turn % 2 == 0 ? first : second).tryLock("key").orElseThrow()) {
                assertThat(first.tryLock("key")).isEmpty();
                assertThat(second.tryLock("key")).isEmpty();
                assertThat(lock.fencingToken()).isGreaterThan(token);
                token = lock.fencingToken();
            }
        }
    }

    @Test
    void tokensRiseAcrossKeys() {
        List<Long> tokens = new ArrayList<>();
        for (String key : List.of("north", "south", "west", "north")) {
            Replica replica = tokens.size() % 4 == 0 ? first : second;
            try (FencedLock outer = replica.lock(key);
                    FencedLock inner = replica.lock("in" + key)) {
                long innermost = inner.fencingToken();
                tokens.addAll(List.of(outer.fencingToken(), innermost));
            }
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void uncontendedLockIsGrantedInTheExpectedWay() {
        try (FencedLock lock = first.lock("uncontended")) {
            assertThat(first.coordinator().tokens().ticketOf(lock.key(), lock.fencingToken()) != null)
                    .isEqualTo(usesTickets());
        }
    }

    @Test
    void similarKeysAreIndependent() {
        List<String> keys = List.of(
                "Aa",
                "BB",
                "aa",
                "aa ",
                "\u0000",
                "\ud800",
                "\ud801",
                "ü".repeat(256),
                "ü".repeat(256) + "a",
                "ü".repeat(256) + "b",
                "ü".repeat(4096));

        List<FencedLock> held =
                keys.stream().map(key -> first.tryLock(key).orElseThrow()).toList();

        assertThat(keys).allSatisfy(key -> assertThat(second.tryLock(key)).isEmpty());
        assertThat(second.coordinator().countLocks()).isEqualTo(keys.size());
        List<String> listed = new ArrayList<>(List.of(""));
        keys.forEach(_ -> listed.add(second.coordinator()
                .listLocks("", listed.getLast(), 1)
                .getFirst()
                .key()));
        assertThat(listed.subList(1, listed.size())).isSorted().hasSameElementsAs(keys);
        assertThat(second.coordinator().listLocks("ü".repeat(257), "", 10)).hasSize(1);
        held.forEach(FencedLock::close);
    }

    @Test
    void waitersAreServedInOrder() {
        FencedLock held = first.lock("queue");
        List<CompletableFuture<Optional<FencedLock>>> waiters = new ArrayList<>();
        for (Replica replica : List.of(second, first, second)) {
            waiters.add(replica.locks().acquire("queue", LONG));
            await().until(() -> list(replica).stream().anyMatch(lock -> lock.waiters() == waiters.size()));
        }

        for (CompletableFuture<Optional<FencedLock>> next : waiters) {
            assertThat(next).isNotDone();
            held.close();
            held = next.join().orElseThrow();
        }
        held.close();
    }

    @Test
    void requestsThatTimeOutOrAreCancelledGetNothing() {
        try (FencedLock held = first.lock("busy")) {
            second.locks().acquire("busy", LONG).cancel(false);

            assertThat(second.locks().acquire("busy", Duration.ofMillis(50)).join())
                    .isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void keyIsFreeForItsProcessAsSoonAsItsReleaseHasBegun() {
        CompletableFuture<Boolean> released = first.lock("again").release();

        first.tryLock("again").orElseThrow().close();

        assertThat(released.join()).isTrue();
    }

    @Test
    void keptKeyStaysTakenAfterItsReleaseUntilAnOperatorFreesIt() {
        try (FencedLock lock = first.lock("kept")) {
            assertThat(lock.keepUntil(Instant.now().plusSeconds(3600)).join()).isTrue();
        }
        assertThat(second.tryLock("kept")).isEmpty();

        assertThat(second.coordinator().releaseLock("kept", 0, LONG).join().outcome())
                .isEqualTo(Outcome.RELEASED);

        second.tryLock("kept").orElseThrow().close();
    }

    @Test
    void heldLockIsListedAndItsForcedReleaseNeedsItsToken() {
        FencedLock lock = first.lock("stuck");
        long pid = first.node().status().orElseThrow().pid();
        await().untilAsserted(() -> assertThat(list(second))
                .extracting(LockStatus::key, LockStatus::holder, LockStatus::token)
                .containsExactly(tuple("stuck", pid, lock.fencingToken())));

        assertThat(force("stuck", lock.fencingToken() + 1)).isEqualTo(Outcome.OTHER_TOKEN);
        assertThat(lock.isHeld()).isTrue();
        assertThat(force("stuck", lock.fencingToken())).isEqualTo(Outcome.RELEASED);
        assertThat(lock.isHeld()).isFalse();
        assertThat(force("stuck", 0)).isEqualTo(Outcome.NOT_TAKEN);
        lock.close();
    }

    private Outcome force(String key, long token) {
        return second.coordinator().releaseLock(key, token, LONG).join().outcome();
    }

    @Test
    @SuppressWarnings("try")
    void mapWritesCountOnlyWhileTheLockIsHeld() {
        ReplicatedMap<String> map =
                first.context().getBean(ReplicatedMaps.class).get("map");
        FencedLock lock = first.lock("writer");
        try (Admission.Scope scope = lock.bind()) {
            map.put("key", "held");
            lock.close();

            assertThatThrownBy(() -> map.put("key", "released")).hasMessageContaining("released");
        }
        assertThat(map.get("key")).contains("held");
    }

    @Test
    @SuppressWarnings("try")
    void holderSeesTheMapWritesOfItsPredecessor() {
        for (int turn = 0; turn < 10; turn++) {
            Replica replica = turn % 2 == 0 ? first : second;
            ReplicatedMap<String> map =
                    replica.context().getBean(ReplicatedMaps.class).get("turns");
            try (FencedLock lock = replica.lock("turns");
                    Admission.Scope scope = lock.bind()) {
                assertThat(map.get("last").orElse("-1")).isEqualTo(String.valueOf(turn - 1));
                map.put("last", String.valueOf(turn));
            }
        }
    }

    @Test
    void lockNeedsNoConnectionOfAFullPool() throws SQLException {
        DataSource pool = first.context().getBean(DataSource.class);
        try (Connection _ = pool.getConnection();
                Connection _ = pool.getConnection();
                Connection _ = pool.getConnection();
                FencedLock lock = first.locks().tryLock("full").orElseThrow()) {
            assertThat(second.tryLock(lock.key())).isEmpty();
        }
        second.tryLock("full").orElseThrow().close();
    }

    @Test
    void fencedTransactionsLoseNoUpdate() {
        int before = replicas.amount();

        IntStream.range(0, 4)
                .mapToObj(caller -> caller % 2 == 0 ? first : second)
                .map(replica -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 10).forEach(call -> replica.fenced("counter", replica::increment)),
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(replicas.amount()).isEqualTo(before + 40);
    }

    @Test
    void transactionOfAFormerHolderIsRefused() {
        int before = replicas.amount();

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> first.fenced("lost", () -> {
                    CompletableFuture.runAsync(
                                    () -> {
                                        force("lost", 0);
                                        second.fenced("lost", second::increment);
                                    },
                                    task -> new Thread(task).start())
                            .join();
                    first.increment();
                }));

        assertThat(replicas.amount()).isEqualTo(before + 1);
    }

    @Test
    void failedTransactionReleasesItsLock() {
        assertThatThrownBy(() -> first.fenced("failing", () -> {
                    throw new IllegalStateException("expected");
                }))
                .hasMessage("expected");

        second.tryLock("failing").orElseThrow().close();
    }
}
