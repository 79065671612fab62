package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.coordination.locks.LockRelease;
import io.omnipaxos.internal.coordination.locks.LockRelease.Outcome;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuietNodes
@Tag("component")
class ForcedReleaseTest {

    private static final String KEY = "a/%\nключ";
    private static final Instant FAR = Instant.parse("2200-01-01T00:00:00Z");
    private static final List<Long> PIDS = List.of(1L, 2L, 3L);

    private final CoordinatedCluster cluster = new CoordinatedCluster(2);
    private final Simulation simulation = cluster.simulation;

    @Test
    void liveHolderLosesTheLockBeforeTheNextOneGetsIt() {
        cluster.start();
        FencedLock lock = lock(1);
        CompletableFuture<Boolean> overlapped = waitFor(2).thenApply(next -> lock.isHeld());
        assertThat(listed(3))
                .isEqualTo(
                        new LockStatus(KEY, 1L, lock.fencingToken(), listed(1).since(), FAR, 1, false))
                .hasNoNullFieldsOrProperties();

        assertThat(release(3, lock.fencingToken())).isEqualTo(Outcome.RELEASED);

        assertThat(cluster.await(overlapped)).isFalse();
        assertThat(events(1)).singleElement().asString().contains("lost lock 'a/%\\u000aключ'");
        assertThat(events(3)).singleElement().asString().contains("revoked", "from node 1");
        assertThat(release(3, lock.fencingToken())).isEqualTo(Outcome.OTHER_TOKEN);
        assertThat(listed(3).revoked()).isFalse();
    }

    @Test
    void revocationOutlastsSnapshotsAndRestartsUntilTheSessionEnds() {
        cluster.start();
        long token = lock(1).fencingToken();
        cluster.perform(ActionKind.CRASH, 1);
        simulation.runUntil(
                () -> node(2).leadership().isLeader() || node(3).leadership().isLeader(), timeouts(10));

        LockRelease release = cluster.await(cluster.node(2).releaseLock(KEY, token, Duration.ZERO));
        assertThat(release.outcome()).isEqualTo(Outcome.PENDING);
        restartFromSnapshots(List.of(2L, 3L));
        assertThat(listed(3).revoked()).isTrue();

        assertThat(cluster.await(waitFor(3))).isPresent();
    }

    @Test
    void keyOfACrashedHolderIsFreedAtOnceButOnlyForItsToken() {
        cluster.start();
        FencedLock earlier = lock(1);
        assertThat(release(2, 0)).isEqualTo(Outcome.RELEASED);
        long token = lock(1).fencingToken();
        restartFromSnapshots(PIDS);
        simulation.run(timeouts(30));
        assertThat(listed(2).holder()).isNull();

        assertThat(release(2, earlier.fencingToken())).isEqualTo(Outcome.OTHER_TOKEN);
        assertThat(cluster.await(cluster.node(2).releaseLock(KEY, token, Duration.ZERO))
                        .outcome())
                .isEqualTo(Outcome.RELEASED);

        assertThat(release(2, token)).isEqualTo(Outcome.NOT_TAKEN);
    }

    @Test
    void lockFromALogOfLevelTwoCanBeReleased() {
        cluster.isOlder = pid -> true;
        cluster.start();
        FencedLock lock = lock(1);
        assertThat(cluster.await(lock.release())).isTrue();
        cluster.isOlder = pid -> false;
        restartFromSnapshots(PIDS);
        simulation.run(timeouts(30));

        assertThat(listed(2)).isEqualTo(new LockStatus(KEY, null, null, null, FAR, 0, false));
        assertThat(release(2, lock.fencingToken())).isEqualTo(Outcome.OTHER_TOKEN);
        assertThat(cluster.await(cluster.node(2).releaseLock("free", 0, Duration.ZERO))
                        .outcome())
                .isEqualTo(Outcome.NOT_TAKEN);

        assertThat(release(2, 0)).isEqualTo(Outcome.RELEASED);

        assertThat(node(2).featureLevel()).isEqualTo(3);
        assertThat(lock(3).isHeld()).isTrue();
    }

    private FencedLock lock(long pid) {
        return cluster.await(cluster.node(pid).locks().acquire(KEY, Duration.ZERO, FAR))
                .orElseThrow();
    }

    private CompletableFuture<Optional<FencedLock>> waitFor(long pid) {
        var result = cluster.node(pid).locks().acquire(KEY, Duration.ofHours(1));
        simulation.run(timeouts(1));
        return result;
    }

    private Outcome release(long pid, long token) {
        return cluster.await(cluster.node(pid).releaseLock(KEY, token, timeouts(2)))
                .outcome();
    }

    private LockStatus listed(long pid) {
        return cluster.node(pid).listLocks("a/", "", 1).get(0);
    }

    private void restartFromSnapshots(List<Long> pids) {
        simulation.run(timeouts(0.2));
        pids.forEach(pid -> cluster.await(node(pid).snapshot()));
        pids.forEach(pid -> cluster.perform(ActionKind.CRASH, pid));
        pids.forEach(pid -> cluster.perform(ActionKind.START, pid));
        simulation.run(timeouts(0.5));
    }

    private OmniPaxosNode node(long pid) {
        return simulation.node(pid).node();
    }

    private List<String> events(long pid) {
        return node(pid).status().events().stream()
                .filter(event -> event.kind() == NodeEvent.Kind.LOCK_RELEASE)
                .map(NodeEvent::reason)
                .toList();
    }
}
