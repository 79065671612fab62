package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.leadership.LeadershipListener;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes share six names, and the leader writes five times a second while disks are slow. */
@QuietNodes
@Tag("component")
class SlowDiskNamesTest {

    private static final int SEEDS = Integer.getInteger("seeds", 1);
    private static final List<String> NAMES = CoordinatedCluster.numbered(6);

    private CoordinatedCluster cluster;
    private long leader;
    private long follower;

    @ParameterizedTest
    @CsvSource({"false, 600", "false, 2600", "true, 600", "true, 2600"})
    @Tag("seeded")
    void aSlowNodeHandsItsNamesOverUntilItsDiskRecovers(boolean leads, long syncMillis) {
        Share.forEachSeed(SEEDS, seed -> {
            start(seed);
            long slow = leads ? leader : follower;
            slowDown(slow, syncMillis);

            write(70);
            assertThat(cluster.held(slow)).isEmpty();
            assertThat(cluster.assigned()).isEqualTo(NAMES.size());
            cluster.events.clear();
            cluster.simulation.run(Duration.ofMinutes(2));
            assertThat(cluster.events)
                    .noneMatch(event -> event.startsWith(slow + " name") && event.endsWith("elected"));

            slowDown(slow, 1);
            cluster.simulation.run(Duration.ofMinutes(1));
            assertThat(cluster.loads()).containsExactly(2, 2, 2);
        });
    }

    @ParameterizedTest
    @CsvSource({"2, 1000", "3, 260", "3, 400", "3, 2000"})
    @Tag("seeded")
    void nothingMovesIfEveryWriteQuorumNeedsASlowDisk(int disks, long syncMillis) {
        Share.forEachSeed(SEEDS, seed -> {
            start(seed);
            LongStream.rangeClosed(1, disks).forEach(pid -> slowDown(pid, syncMillis));

            write(80);

            assertThat(cluster.events).isEmpty();
            assertThat(cluster.loads()).containsExactly(2, 2, 2);
        });
    }

    @Test
    void everyNameHasAHolderWhenTheOtherDisksBecomeSlowToo() {
        start(0);
        slowDown(follower, 600);
        write(40);

        LongStream.rangeClosed(1, 3).forEach(pid -> slowDown(pid, 600));
        write(160);

        assertThat(cluster.loads()).containsExactly(2, 2, 2);
    }

    @Test
    void aSlowNodeKeepsANameWithoutAnotherCandidate() {
        start(0);
        cluster.node(follower).leaderships().addListener("own", new LeadershipListener() {});
        cluster.simulation.run(timeouts(2));
        long token = cluster.name(follower, "own").call(held -> held);
        slowDown(follower, 600);

        write(40);

        assertThat(cluster.held(follower)).isEmpty();
        assertThat(cluster.name(follower, "own").holdsLease(token)).isTrue();
    }

    @Test
    void singleSlowWritesMoveNothing() {
        start(0);

        for (int i = 0; i < 6; i++) {
            slowDown(follower, 3000);
            write(2);
            slowDown(follower, 1);
            write(10);
        }

        assertThat(cluster.events).isEmpty();
    }

    private void start(long seed) {
        cluster = new CoordinatedCluster(seed).start(NAMES);
        leader = Clusters.leader(cluster.simulation).pid();
        follower = (leader + seed % 2) % 3 + 1;
        cluster.events.clear();
    }

    private void slowDown(long pid, long syncMillis) {
        cluster.perform(ActionKind.SLOW_DISK, pid, syncMillis * 1000);
    }

    private void write(int electionTimeouts) {
        for (int i = 0; i < electionTimeouts * 5 / 2; i++) {
            Clusters.put(cluster.simulation, 1);
            cluster.simulation.run(timeouts(0.4));
        }
    }
}
