package io.omnipaxos.internal.database;

import static io.omnipaxos.internal.database.DatabaseLocksTest.granted;
import static io.omnipaxos.internal.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.LockStatus;
import io.omnipaxos.internal.coordination.VisibleTokens;
import io.omnipaxos.internal.grant.GrantedLock;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order of the tokens that holders read, on a database with lock slots. */
@QuietNodes
@SuppressWarnings("FutureReturnValueIgnored")
@Tag("component")
class LockTokensTest {

    private final DatabaseLocksTest replicas = new DatabaseLocksTest();
    private final SimulatedCluster cluster = replicas.cluster;

    @BeforeEach
    void start() {
        cluster.hasLockTable = true;
        replicas.start(3);
    }

    @Test
    void tokensRiseAcrossKeysAndReplicas() {
        useWithoutReading("hot", 20);
        List<Long> tokens = new ArrayList<>();
        for (String key : List.of("hot", "cold", "other", "hot", "new", "cold")) {
            FencedLock lock = lock(tokens.size() % 3, key);
            tokens.add(read(lock));
            lock.release();
        }
        cluster.time.pass(SECOND);

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(replicas.coordinators.get(0).listLocks("omnipaxos", "", 1)).isEmpty();
    }

    @Test
    void nestedLocksKeepTheirOrderWhicheverIsReadFirst() {
        FencedLock outer = lock(0, "outer");
        FencedLock middle = lock(0, LockWorkload.KEYS.get(1));
        FencedLock inner = lock(0, LockWorkload.KEYS.get(0));

        assertThat(read(inner)).isGreaterThan(read(middle));
        assertThat(read(middle)).isGreaterThan(read(outer));
    }

    @Test
    void waiterForTheOuterLockFollowsTheInnerToken() {
        FencedLock outer = lock(0, "outer");
        CompletableFuture<Optional<FencedLock>> waiter = replicas.request(1, "outer");
        long inner = read(lock(0, "inner"));
        outer.release();
        cluster.time.pass(SECOND);

        assertThat(VisibleTokens.known(granted(waiter))).isGreaterThan(inner);
    }

    @Test
    void waiterFollowsTheTokensThatWereReadWhileItWaited() {
        read(lock(1, "unrelated"));
        FencedLock held = lock(0, "key");
        CompletableFuture<Optional<FencedLock>> waiter = replicas.request(1, "key");
        cluster.time.pass(SECOND);
        long meanwhile = read(lock(2, "other"));
        held.release();
        cluster.time.pass(SECOND);

        assertThat(read(granted(waiter))).isGreaterThan(meanwhile);
    }

    @Test
    void innerTokenStaysBelowTheSuccessorOfAnExpiredOuterLock() {
        lock(0, "outer").releaseAfter(Duration.ofSeconds(1));
        FencedLock inner = lock(0, "inner");
        cluster.time.pass(2 * SECOND);

        assertThat(read(lock(1, "outer"))).isGreaterThan(read(inner));
    }

    @Test
    void tokenThatIsReadAfterItsSessionStaysBelowAllLaterGrants() {
        useWithoutReading("hot", 20);
        FencedLock lost = lock(0, "hot");
        cluster.replicas.get(0).computer.pause(10 * SECOND);
        cluster.time.pass(12 * SECOND);

        assertThat(VisibleTokens.known(lock(1, "cold"))).isGreaterThan(read(lost));
    }

    @Test
    void waiterFollowsTheInnerTokenThatAFormerHolderReadsLate() {
        read(lock(1, "unrelated"));
        lock(0, "outer");
        CompletableFuture<Optional<FencedLock>> waiter = replicas.request(1, "outer");
        cluster.time.pass(2 * SECOND);
        FencedLock inner = lock(0, "inner");
        cluster.replicas.get(0).computer.pause(10 * SECOND);
        cluster.time.pass(12 * SECOND);

        assertThat(read(granted(waiter))).isGreaterThan(read(inner));
    }

    @Test
    void waiterFollowsTheInnerTokenThatIsFirstReadAfterTheRelease() {
        read(lock(1, "unrelated"));
        FencedLock outer = lock(0, "outer");
        CompletableFuture<Optional<FencedLock>> waiter = replicas.request(1, "outer");
        cluster.time.pass(2 * SECOND);
        FencedLock inner = lock(0, "inner");
        inner.release();
        outer.release();
        cluster.time.pass(SECOND);

        assertThat(read(granted(waiter))).isGreaterThan(read(inner));
    }

    @Test
    void waiterFollowsTheInnerTokenThatCouldNotBeDrawn() {
        read(lock(1, "unrelated"));
        FencedLock outer = lock(0, "outer");
        CompletableFuture<Optional<FencedLock>> waiter = replicas.request(1, "outer");
        cluster.time.pass(2 * SECOND);
        FencedLock inner = lock(0, "inner");
        cluster.unavailableUntil = cluster.time.now() + 20 * SECOND;
        cluster.time.pass(6 * SECOND);
        assertThat(outer.isHeld()).isFalse();
        outer.releaseAfter(Duration.ZERO);
        cluster.time.pass(20 * SECOND);

        assertThat(read(granted(waiter))).isGreaterThan(read(inner));
    }

    @Test
    void lockThatWasReportedAsLostExpiresOnlyAfterTheDrawOfItsInnerLock() {
        FencedLock outer = lock(0, "outer");
        FencedLock inner = lock(0, "inner");
        cluster.unavailableUntil = cluster.time.now() + 8 * SECOND;
        cluster.time.pass(6 * SECOND);
        assertThat(outer.isHeld()).isFalse();
        cluster.time.pass(6 * SECOND);

        assertThat(tokenOfTheSuccessorOf(outer)).isGreaterThan(read(inner));
    }

    @Test
    void lockExpiresOnlyAfterAPendingDrawOfAnotherThread() {
        FencedLock outer = lock(0, "outer");
        CompletableFuture<Optional<FencedLock>> request = CompletableFuture.supplyAsync(
                        () -> replicas.coordinators.get(0).locks().acquire("inner", Duration.ZERO))
                .join();
        cluster.time.pass(SECOND);
        FencedLock inner = granted(request);
        VisibleTokens.read(inner);

        assertThat(tokenOfTheSuccessorOf(outer)).isGreaterThan(read(inner));
    }

    @Test
    void drawOutlastsAnOutage() {
        FencedLock held = lock(0, "key");
        long earlier = read(lock(1, "other"));
        cluster.unavailableUntil = cluster.time.now() + 12 * SECOND;
        CompletableFuture<Long> token = VisibleTokens.read(held);
        cluster.time.pass(16 * SECOND);

        assertThat(held.isHeld()).isTrue();
        assertThat(token.getNow(0L)).isGreaterThan(earlier);
    }

    @Test
    void interruptEndsTheReadAndTheLockInAnOutage() {
        FencedLock held = lock(0, "key");
        cluster.unavailableUntil = cluster.time.now() + 2 * SECOND;
        FutureTask<Boolean> staysInterrupted = new FutureTask<>(() -> held.fencingToken() > 0 && Thread.interrupted());
        Thread reader = new Thread(staysInterrupted);

        reader.start();
        reader.interrupt();

        assertThat(staysInterrupted).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        cluster.time.pass(4 * SECOND);
        assertThat(held.isHeld()).isFalse();
    }

    @Test
    void interruptedThreadKeepsItsLockIfTheLogIsAvailable() {
        FencedLock held = lock(0, "key");
        long earlier = read(lock(1, "other"));
        FutureTask<Boolean> orderedAndInterrupted = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            return VisibleTokens.await(held) > earlier && Thread.interrupted();
        });
        Thread reader = new Thread(orderedAndInterrupted);

        reader.start();
        while (reader.isAlive() && reader.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        cluster.time.pass(SECOND);

        assertThat(orderedAndInterrupted).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void drawOutlastsTheExpiryOfALaterLock() {
        FencedLock held = lock(0, "key");
        lock(0, "later").releaseAfter(Duration.ofSeconds(2));
        cluster.unavailableUntil = cluster.time.now() + 12 * SECOND;
        CompletableFuture<Long> token = VisibleTokens.read(held);
        cluster.time.pass(16 * SECOND);

        assertThat(token).isCompleted();
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void lockWhoseDrawHasFailedEndsOnlyIfItsTokenIsRead() {
        lock(0, "outer").releaseAfter(Duration.ofSeconds(1));
        FencedLock inner = lock(0, "inner");
        cluster.unavailableUntil = cluster.time.now() + 12 * SECOND;
        cluster.time.pass(16 * SECOND);
        assertThat(inner.isHeld()).isTrue();

        assertThat(read(lock(1, "outer"))).isGreaterThan(read(inner));
        assertThat(inner.isHeld()).isFalse();
    }

    @Test
    void logGrantsKeysWithoutACommonPrefixIfAllTokensAreRead() {
        for (char letter = 'g'; letter <= 'z'; letter++) {
            read(lock(0, "user" + letter));
        }

        assertThat(VisibleTokens.read(lock(0, "other"))).isCompleted();
    }

    @Test
    void operatorSeesAndReleasesTheDrawnToken() {
        FencedLock held = lock(0, "key");
        long token = read(held);
        cluster.time.pass(SECOND);
        assertThat(replicas.coordinators.get(1).listLocks("key", "", 1))
                .extracting(LockStatus::token)
                .containsExactly(token);

        replicas.coordinators.get(1).releaseLock("key", token, Duration.ZERO);
        cluster.time.pass(SECOND);
        assertThat(held.isHeld()).isFalse();
    }

    @Test
    void preparedTokenIsReadWithoutWaitingAndKeepsItsOrder() {
        long earlier = read(lock(1, "other"));
        GrantedLock lock = (GrantedLock) lock(0, "account-1");

        CompletableFuture<?> prepared = lock.prepareToken();
        cluster.time.pass(SECOND / 10);
        lock(0, "account-2");

        assertThat(prepared).isCompleted();
        assertThat(lock.wasTokenRead()).isFalse();
        assertThat(cluster.tables.takenSlots()).extracting(Slot::key).contains("account-2");
        assertThat(VisibleTokens.read(lock)).isCompletedWithValueMatching(token -> token > earlier);
    }

    @Test
    void logGrantsSimilarKeysWhileTheirTokensAreRead() {
        read(lock(0, "account-1"));
        assertThat(VisibleTokens.read(lock(0, "account-2"))).isCompleted();
        lock(0, "order-1");
        useWithoutReading("account-3", 10);
        lock(0, "account-4");

        assertThat(cluster.tables.takenSlots())
                .extracting(Slot::key)
                .contains("order-1", "account-4")
                .doesNotContain("account-2");
    }

    /** Lets a lock of replica 0 expire while its log rows fail for two seconds, and its changes of slots succeed. */
    private long tokenOfTheSuccessorOf(FencedLock lock) {
        SimulatedCluster.Instance holder = cluster.replicas.get(0);
        holder.cutOffUntil = cluster.time.now() + 1;
        lock.releaseAfter(Duration.ZERO);
        cluster.transcript = statement -> {
            if (statement.contains("changeSlots")) {
                holder.cutOffUntil = cluster.time.now() + 2 * SECOND;
                cluster.transcript = null;
            }
        };
        cluster.time.pass(SECOND);
        CompletableFuture<Long> token =
                replicas.request(1, lock.key()).thenCompose(successor -> VisibleTokens.read(successor.orElseThrow()));
        cluster.time.pass(4 * SECOND);
        assertThat(token).isCompleted();
        return token.join();
    }

    private void useWithoutReading(String key, int times) {
        for (int left = times; left > 0; left--) {
            lock(0, key).release();
            cluster.time.pass(0);
        }
    }

    private FencedLock lock(int replica, String key) {
        CompletableFuture<Optional<FencedLock>> request = replicas.request(replica, key);
        cluster.time.pass(SECOND / 10);
        return granted(request);
    }

    private long read(FencedLock lock) {
        CompletableFuture<Long> token = VisibleTokens.read(lock);
        cluster.time.pass(SECOND / 10);
        assertThat(token).isCompleted();
        return token.join();
    }
}
