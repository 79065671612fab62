package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.NodeCluster;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("component")
class SyncWatchTest {

    private final SyncWatch watch = new SyncWatch(Duration.ofNanos(10));

    @Test
    void aFollowerUnderLoadIsInSyncUntilItStalls() {
        assertThat(tick(100, 90, 0)).isFalse();
        assertThat(tick(120, 110, 1)).isTrue();
        assertThat(tick(140, 110, 11)).isTrue();
        assertThat(tick(140, 110, 12)).isFalse();
    }

    @Test
    void whatWasDecidedDuringALongRestoreMustBeAppliedToo() {
        assertThat(tick(100, 0, 0)).isFalse();
        assertThat(tick(900, 100, 50)).isFalse();
        assertThat(tick(910, 500, 51)).isFalse();
        assertThat(tick(920, 900, 52)).isTrue();
    }

    @Test
    void aFollowerThatIsStillApplyingIsNotInSyncAlthoughItAcceptsEntries() {
        try (NodeCluster cluster = new NodeCluster(3)) {
            long leader = cluster.awaitLeaderOfAll();
            long pid = leader % 3 + 1;
            OmniPaxosNode follower = cluster.node(pid);
            NodeCluster.await(() -> follower.isInSync() && cluster.node(leader).isInSync(), "not in sync");

            // The recorder applies commands under its monitor.
            synchronized (cluster.recorder(pid)) {
                cluster.node(leader).append(new byte[1]).join();
                NodeCluster.await(
                        () -> !follower.isInSync() && follower.status().phase() == NodeStatus.Phase.ACCEPT,
                        "still in sync");
            }

            NodeCluster.await(follower::isInSync, "has not caught up");
        }
    }

    private boolean tick(long decided, long applied, long now) {
        watch.tick(OptionalLong.of(decided), applied, now);
        return watch.isInSync();
    }
}
