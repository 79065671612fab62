package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static io.omnipaxos.simulation.CoordinatedCluster.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuietNodes
@Tag("component")
class ResumptionTest {

    private static final List<Long> PIDS = List.of(1L, 2L, 3L);

    private CoordinatedCluster cluster = new CoordinatedCluster(1);

    private void loseQuorum() {
        PIDS.forEach(pid -> cluster.perform(ActionKind.ISOLATE, pid));
        cluster.simulation.run(timeouts(60));
    }

    private void heal() {
        cluster.perform(ActionKind.HEAL);
        cluster.simulation.run(timeouts(18));
    }

    private List<Map<String, Long>> held() {
        return PIDS.stream().map(cluster::held).toList();
    }

    private static LongStream seeds() {
        return Share.seeds(1, 8);
    }

    @Test
    @Tag("seeded")
    void lostQuorumMovesNoNameOrLock() {
        Share.forEachSeed(seeds(), seed -> {
            cluster = new CoordinatedCluster(seed).start(numbered(6));
            List<Map<String, Long>> before = held();
            FencedLock lock = cluster.await(cluster.node(2).locks().acquire("key", Duration.ZERO))
                    .orElseThrow();

            loseQuorum();
            assertThat(cluster.assigned()).isZero();
            assertThat(lock.leaseState()).isEqualTo(LeaseState.SUSPENDED);
            heal();

            assertThat(held()).isEqualTo(before);
            assertThat(lock.isHeld()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void nodeThatDiedWithoutAQuorumIsReplacedWithinThreeSessions(long dead) {
        cluster.start(numbered(6));
        Map<String, Long> survivor = cluster.held(dead % 3 + 1);

        loseQuorum();
        cluster.perform(ActionKind.CRASH, dead);
        heal();

        assertThat(cluster.assigned()).isEqualTo(6);
        assertThat(cluster.held(dead % 3 + 1)).containsAllEntriesOf(survivor);
    }

    @Test
    void listenersOfAResumedNameAreRevokedAndElectedAgain() {
        cluster.start(numbered(1));
        String prefix = cluster.holder("name-0") + " name-0 ";
        cluster.events.clear();

        loseQuorum();
        heal();

        assertThat(cluster.events)
                .filteredOn(event -> event.startsWith(prefix) && !event.contains("sees"))
                .containsExactly(prefix + "revoked", prefix + "ended", prefix + "elected");
    }

    @Test
    void isolatedLeaderIsSuspendedUntilItLearnsOfItsSuccessor() {
        cluster.start();
        SimulatedNode leader = cluster.simulation.leaders().get(0);
        Leadership leadership = leader.node().leadership();
        long token = leadership.call(own -> own);

        cluster.perform(ActionKind.ISOLATE, leader.pid());
        cluster.simulation.run(timeouts(10));
        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.SUSPENDED);
        heal();

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.ENDED);
    }

    @Test
    void nodeThatWasRemovedWhileSuspendedLearnsOfTheEnd() {
        cluster = new CoordinatedCluster(1, 3, 1).start();
        SimulatedNode removed = cluster.simulation.leaders().get(0);
        Leadership leadership = removed.node().leadership();
        long token = leadership.call(own -> own);
        FencedLock lock = cluster.await(cluster.node(removed.pid()).locks().acquire("key", Duration.ZERO))
                .orElseThrow();
        long stays = removed.pid() % 3 + 1;

        cluster.perform(ActionKind.ISOLATE, removed.pid());
        cluster.simulation.run(timeouts(4));
        cluster.perform(ActionKind.RECONFIGURE, 2, 2, stays, stays % 3 + 1, 4);
        cluster.simulation.run(timeouts(20));
        heal();

        assertThat(List.of(leadership.leaseState(token), lock.leaseState())).containsOnly(LeaseState.ENDED);
    }

    @Test
    @Tag("seeded")
    void leaderKeepsItsTokenIfNobodyHadAQuorum() {
        Share.forEachSeed(seeds(), this::assertThatLeaderKeepsItsToken);
    }

    /** With these seeds, the outage ends just after the leader has begun a round, and just before a follower does. */
    @ParameterizedTest
    @ValueSource(longs = {1971, 700_903_740})
    void leaderKeepsItsTokenIfItsLatestRequestsWereLost(long seed) {
        assertThatLeaderKeepsItsToken(seed);
    }

    private void assertThatLeaderKeepsItsToken(long seed) {
        cluster = new CoordinatedCluster(seed).start();
        Leadership leadership = cluster.simulation.leaders().get(0).node().leadership();
        long token = leadership.call(own -> own);

        loseQuorum();
        heal();

        assertThat(leadership.leaseState(token)).isEqualTo(LeaseState.HELD);
    }
}
