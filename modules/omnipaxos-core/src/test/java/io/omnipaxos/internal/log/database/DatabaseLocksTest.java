package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What locks cost in database mode, in statements and virtual time. */
@QuietNodes
@Tag("component")
class DatabaseLocksTest {

    static final long MILLISECOND = SECOND / 1000;

    /** Ten polls and at most four renewals per lease. */
    static final long IDLE_STATEMENTS_IN_TEN_SECONDS = 28;

    final SimulatedCluster cluster = new SimulatedCluster(1);
    final List<Coordinator> coordinators = new ArrayList<>();

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "21, 3", "201, 21", "2001, 201", "60001, 500"})
    void waiterGetsTheLockWithinATenthOfItsWait(long heldMillis, long handoverMillis) {
        start(2);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> waiting = request(1, "key");
        cluster.time.pass(heldMillis * MILLISECOND);

        Future<?> unused = held.release();
        cluster.time.pass(handoverMillis * MILLISECOND);

        assertThat(granted(waiting).isHeld()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 7", "0, 600", "2, 7", "2, 600"})
    void requestRightAfterAFreezeGetsAFreeKey(int replica, long seconds) {
        start(2);
        // This one has never opened a session.
        cluster.start(0);
        cluster.time.pass(5 * SECOND);
        freeze(replica, seconds);

        CompletableFuture<Optional<FencedLock>> request =
                coordinators.get(replica).locks().acquire("key", Duration.ZERO);
        cluster.time.pass(2 * SECOND);

        assertThat(granted(request).isHeld()).isTrue();
    }

    @Test
    void outageDelaysARefusalOnlyRightAfterAFreeze() {
        start(1);
        cluster.unavailableUntil = Long.MAX_VALUE;
        freeze(0, 7);

        CompletableFuture<?> first = coordinators.get(0).locks().acquire("key", Duration.ZERO);
        cluster.time.pass(3 * SECOND);
        CompletableFuture<?> second = coordinators.get(0).locks().acquire("key", Duration.ZERO);
        cluster.time.pass(0);

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
    }

    @Test
    void requestThatCannotBeWithdrawnAfterAFreezeEndsAndLeavesTheKeyFree() {
        start(2);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<?> waiting = coordinators.get(1).locks().acquire("key", Duration.ofSeconds(3));
        cluster.time.pass(500 * MILLISECOND);

        // The request times out in the freeze, and the outage lasts slightly longer.
        cluster.unavailableUntil = cluster.time.now() + 6 * SECOND;
        cluster.time.pass(2400 * MILLISECOND);
        freeze(1, 3);
        cluster.time.pass(10 * SECOND);

        assertThat(waiting).isDone();
        Future<?> unused = held.release();
        CompletableFuture<Optional<FencedLock>> next = request(0, "key");
        cluster.time.pass(SECOND);
        assertThat(granted(next).isHeld()).isTrue();
    }

    /** Returns just before the replica's own threads continue. */
    private void freeze(int replica, long seconds) {
        cluster.replicas.get(replica).computer.pause(seconds * SECOND);
        cluster.time.pass(seconds * SECOND - 1);
    }

    @Test
    void longWaitCostsFewStatements() {
        start(2);
        granted(request(0, "key"));
        Future<?> unused = request(1, "key");

        assertThat(statementsDuring(10 * SECOND, 1)).isLessThan(limit(100, 170));
        cluster.time.pass(10 * SECOND);
        assertThat(statementsDuring(10 * SECOND, 1)).isLessThanOrEqualTo(IDLE_STATEMENTS_IN_TEN_SECONDS + limit(5, 20));
    }

    @Test
    void replicaPollsFasterAsItMovesUpTheQueue() {
        start(4);
        FencedLock held = granted(request(0, "key"));
        List<CompletableFuture<Optional<FencedLock>>> queue =
                List.of(request(1, "key"), request(2, "key"), request(3, "key"));

        assertThat(statementsDuring(20 * MILLISECOND, 3)).isLessThanOrEqualTo(limit(2, 10));
        for (CompletableFuture<Optional<FencedLock>> next : queue) {
            cluster.time.pass(20 * MILLISECOND);
            Future<?> unused = held.release();
            cluster.time.pass(5 * MILLISECOND);
            held = granted(next);
        }
    }

    @Test
    void replicaFarBackInAMovingQueuePollsAtItsPace() {
        start(2);
        List<CompletableFuture<Optional<FencedLock>>> ahead =
                IntStream.range(0, 20).mapToObj(place -> request(0, "key")).toList();
        CompletableFuture<Optional<FencedLock>> last = request(1, "key");
        long statements = 0;
        for (CompletableFuture<Optional<FencedLock>> holder : ahead) {
            statements += statementsDuring(25 * MILLISECOND, 1);
            Future<?> unused = granted(holder).release();
        }
        cluster.time.pass(5 * MILLISECOND);

        assertThat(granted(last).isHeld()).isTrue();
        assertThat(statements).isLessThan(limit(40, 50));
    }

    @Test
    void replicasThatTakeTurnsKeepThePaceOfTheirKey() {
        start(10);
        List<CompletableFuture<Optional<FencedLock>>> requests = new ArrayList<>();
        IntStream.range(0, 10).forEach(replica -> requests.add(request(replica, "key")));
        long statements = 0;
        for (int turn = 0; turn < 50; turn++) {
            long sent = statementsDuring(25 * MILLISECOND, 0);
            statements += turn < 20 ? 0 : sent;
            Future<?> unused = granted(requests.get(turn)).release();
            requests.add(request(turn % 10, "key"));
        }

        assertThat(statements).isLessThan(limit(55, 130));
    }

    @Test
    void pollingEndsWithTheWait() {
        start(3);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> successor = request(1, "key");
        request(2, "key").cancel(false);
        Future<?> unused = held.release();
        cluster.time.pass(10 * MILLISECOND);
        granted(successor);

        assertThat(statementsDuring(10 * SECOND, 1, 2))
                .isLessThanOrEqualTo(2 * IDLE_STATEMENTS_IN_TEN_SECONDS + limit(0, 15));
    }

    @Test
    void waitBehindAHolderOfTheSameReplicaCostsNoStatements() {
        start(2);
        FencedLock held = granted(request(0, "key"));
        CompletableFuture<Optional<FencedLock>> other = request(1, "key");
        CompletableFuture<Optional<FencedLock>> own = request(0, "key");
        assertThat(statementsDuring(10 * SECOND, 0)).isLessThanOrEqualTo(IDLE_STATEMENTS_IN_TEN_SECONDS + limit(0, 6));

        Future<?> unused = held.release();
        cluster.time.pass(SECOND / 2);
        FencedLock next = granted(other);
        cluster.time.pass(MILLISECOND);
        unused = next.release();
        cluster.time.pass(50 * MILLISECOND);

        assertThat(granted(own).isHeld()).isTrue();
    }

    @Test
    void waitsForManyKeysShareTheirPolls() {
        start(2);
        IntStream.range(0, 100).forEach(key -> granted(request(0, "key-" + key)));
        for (int key = 0; key < 100; key++) {
            Future<?> unused = request(1, "key-" + key);
            cluster.time.pass(MILLISECOND / 100);
        }

        assertThat(statementsDuring(20 * MILLISECOND, 1)).isLessThanOrEqualTo(20);
    }

    @Test
    void longWaitsForManyKeysCostNoMoreThanOne() {
        start(2);
        IntStream.range(0, 300).forEach(key -> granted(request(0, "key-" + key)));
        for (int key = 0; key < 300; key++) {
            Future<?> unused = request(1, "key-" + key);
            cluster.time.pass(10 * MILLISECOND);
        }
        cluster.time.pass(20 * SECOND);

        assertThat(statementsDuring(10 * SECOND, 1)).isLessThanOrEqualTo(IDLE_STATEMENTS_IN_TEN_SECONDS + limit(0, 20));
    }

    @Test
    void sessionFromBeforeALossIsClosedAlthoughNoNewOneIsOpened() {
        start(2);
        Instance holder = cluster.replicas.get(0);
        Future<?> unused = coordinators.get(0).locks().acquire("first-0", Duration.ofSeconds(14));
        cluster.time.pass(10 * SECOND);
        MemoryTables earlier = cluster.tables.copy();
        holder.cutOffUntil = cluster.time.now() + SECOND;
        cluster.replicas.get(1).append();
        cluster.time.pass(MILLISECOND);

        cluster.guaranteed = false;
        cluster.tables = earlier;
        while (holder.node.status().decidedIndex() < 1_000_000) {
            cluster.time.pass(MILLISECOND);
        }
        cluster.unavailableUntil = cluster.time.now() + 7 * SECOND;
        cluster.time.pass(30 * SECOND);

        CompletableFuture<Optional<FencedLock>> next = request(1, "first-0");
        cluster.time.pass(SECOND);
        assertThat(granted(next).isHeld()).isTrue();
    }

    /** A wait for a ticket has queries of its own, and begins with quicker ones. A log row and a check follow its grant. */
    private long limit(long inLog, long withTickets) {
        return cluster.hasTicketTable ? withTickets : inLog;
    }

    /** Starts replicas, each with an open session. */
    void start(int replicas) {
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            coordinators.add(coordinator);
            return new Services(replica, List.of(coordinator), null);
        };
        IntStream.range(0, replicas).forEach(replica -> cluster.start(0));
        cluster.time.pass(5 * SECOND);
        IntStream.range(0, replicas).forEach(replica -> request(replica, "first-" + replica));
        cluster.time.pass(5 * SECOND);
    }

    CompletableFuture<Optional<FencedLock>> request(int replica, String key) {
        CompletableFuture<Optional<FencedLock>> result =
                coordinators.get(replica).locks().acquire(key, Duration.ofHours(1));
        cluster.time.pass(0);
        return result;
    }

    CompletableFuture<Optional<FencedLock>> acquire(int replica, String key, Duration timeout, Instant keepUntil) {
        return coordinators.get(replica).locks().acquire(key, timeout, keepUntil);
    }

    Instant inSeconds(long seconds) {
        return Instant.EPOCH.plusNanos(cluster.time.now()).plusSeconds(seconds);
    }

    void release(FencedLock lock) {
        var _ = lock.release();
        cluster.time.pass(0);
    }

    static FencedLock granted(CompletableFuture<Optional<FencedLock>> request) {
        assertThat(request).isCompleted();
        return request.join().orElseThrow();
    }

    long statementsDuring(long nanos, int... replicas) {
        List<Instance> counted =
                IntStream.of(replicas).mapToObj(cluster.replicas::get).toList();
        counted.forEach(replica -> replica.statements = 0);
        cluster.time.pass(nanos);
        return counted.stream().mapToLong(replica -> replica.statements).sum();
    }
}
