package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuietNodes
@Tag("component")
class DatabaseResumptionTest {

    private static final long LEASE = 5 * SECOND;
    private static final Instant FAR = Instant.parse("2999-01-01T00:00:00Z");

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Map<Instance, Coordinator> coordinators = new HashMap<>();
    private Instance leader;
    private Instance other;
    private Leadership leadership;
    private long token;
    private FencedLock lock;

    @BeforeEach
    void start() {
        cluster.services = replica -> {
            Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
            IntStream.range(0, 6).forEach(number -> coordinator.leaderships().get("name-" + number));
            coordinators.put((Instance) replica, coordinator);
            return new Services(replica, List.of(coordinator), null);
        };
        leader = cluster.start(0);
        cluster.time.pass(LEASE);
        other = cluster.start(0);
        cluster.time.pass(60 * SECOND);
        leadership = leader.node.leadership();
        token = leadership.call(own -> own);
        lock = tryLock(leader).orElseThrow();
    }

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    private Optional<FencedLock> tryLock(Instance replica) {
        CompletableFuture<Optional<FencedLock>> result =
                coordinators.get(replica).locks().acquire("key", Duration.ZERO, FAR);
        cluster.time.pass(SECOND);
        assertThat(result).isDone();
        return result.join();
    }

    private List<Long> nameTokens(Instance replica) {
        return coordinators.get(replica).leaderships().status().stream()
                .filter(NameStatus::leader)
                .map(NameStatus::fencingToken)
                .toList();
    }

    private void outage(long nanos) {
        cluster.unavailableUntil = cluster.time.now() + nanos;
        cluster.time.pass(nanos - 1);
    }

    @ParameterizedTest
    @CsvSource({"6, 0", "6, 8", "30, 0", "30, 8", "600, 3"})
    void sharedOutageMovesNothing(int seconds, int holderReconnectsLater) {
        List<Long> names = nameTokens(leader);
        assertThat(names).hasSize(3);
        leader.cutOffUntil = cluster.time.now() + (seconds + holderReconnectsLater) * SECOND;

        outage(seconds * SECOND);

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.SUSPENDED);
        assertThat(lock.leaseState()).isEqualTo(LeaseState.SUSPENDED);
        assertThat(cluster.leaders()).isEmpty();
        assertThat(nameTokens(leader)).isEmpty();

        cluster.time.pass(3 * LEASE);

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.HELD);
        assertThat(lock.isHeld()).isTrue();
        assertThat(nameTokens(leader)).isEqualTo(names);
        assertThat(coordinators.get(leader).status().sessionsLost()).isZero();
    }

    @Test
    void replicaThatDiedInAnOutageIsReplacedWithinThreeLeases() {
        leader.kill();
        outage(30 * SECOND);

        cluster.time.pass(3 * LEASE);

        assertThat(cluster.leaders()).containsExactly(other);
        assertThat(nameTokens(other)).hasSize(6);
    }

    @Test
    void flappingDatabaseDoesNotKeepADeadSession() {
        leader.kill();

        for (int flap = 0; flap < 12; flap++) {
            outage(SECOND);
            cluster.time.pass(3 * SECOND / 2);
        }

        assertThat(cluster.leaders()).containsExactly(other);
    }

    @Test
    void replicaThatAloneWasCutOffDoesNotResume() {
        leader.cutOffUntil = cluster.time.now() + 2 * LEASE;

        cluster.time.pass(13 * LEASE / 10);
        assertThat(cluster.leaders()).containsExactly(other);
        cluster.time.pass(LEASE);

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.ENDED);
        assertThat(lock.leaseState()).isEqualTo(LeaseState.ENDED);
    }

    @Test
    void sessionThatLostCommitsBroughtBackDoesNotResume() {
        MemoryTables earlier = cluster.tables.copy();
        leader.cutOffUntil = cluster.time.now() + 3 * LEASE;
        cluster.time.pass(5 * LEASE / 2);
        assertThat(cluster.leaders()).containsExactly(other);
        cluster.tables = earlier;

        for (long waited = 0; waited < 3 * LEASE; waited += SECOND / 100) {
            cluster.time.pass(SECOND / 100);
            assertThat(leadership.leaseState(token)).isNotEqualTo(LeaseState.HELD);
            assertThat(lock.leaseState()).isNotEqualTo(LeaseState.HELD);
        }

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.ENDED);
        assertThat(lock.leaseState()).isEqualTo(LeaseState.ENDED);
    }

    @Test
    void lockThatWasReportedAsLostKeepsItsKeyUntilItIsReleased() {
        outage(2 * LEASE);
        assertThat(lock.isHeld()).isFalse();
        cluster.time.pass(LEASE);

        assertThat(lock.isHeld()).isFalse();
        assertThat(tryLock(other)).isEmpty();

        unlock();

        assertThat(tryLock(other)).isPresent();
    }

    @Test
    void lockThatWasReportedAsLostIsStillReleasedAfterADelay() {
        CompletableFuture<Boolean> unused = lock.keepUntil(Instant.EPOCH);
        cluster.time.pass(SECOND);
        outage(2 * LEASE);
        assertThat(lock.isHeld()).isFalse();

        assertThat(lock.releaseAfter(Duration.ofSeconds(1))).isFalse();
        cluster.time.pass(LEASE);

        assertThat(tryLock(other)).isPresent();
    }

    @Test
    void releaseDuringAnOutageTakesEffectAfterIt() {
        cluster.unavailableUntil = cluster.time.now() + 3 * LEASE;
        cluster.time.pass(2 * LEASE);

        unlock();
        cluster.time.pass(2 * LEASE);

        assertThat(tryLock(other)).isPresent();
    }

    @Test
    void releaseAfterALostSessionFreesTheKeptKey() {
        leader.cutOffUntil = cluster.time.now() + 2 * LEASE;
        cluster.time.pass(3 * LEASE);
        assertThat(tryLock(other)).isEmpty();

        unlock();

        assertThat(tryLock(other)).isPresent();
    }

    @Test
    void releaseAfterALostSessionKeepsTheKeyUntilItsTime() {
        leader.cutOffUntil = cluster.time.now() + 2 * LEASE;
        cluster.time.pass(3 * LEASE);

        assertThat(lock.release()).isCompletedWithValue(false);
        cluster.time.pass(LEASE);

        assertThat(tryLock(other)).isEmpty();
    }

    private void unlock() {
        CompletableFuture<Boolean> unused = lock.keepUntil(Instant.EPOCH);
        unused = lock.release();
        cluster.time.pass(SECOND);
    }
}
