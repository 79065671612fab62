package io.omnipaxos.simulation;

import static io.omnipaxos.internal.node.apply.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.Share;
import io.omnipaxos.node.FeatureStatus;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("component")
class FeatureLevelTest {

    private MixedCluster cluster = new MixedCluster(1);

    @Test
    void newClusterGoesOnWithoutAMemberThatHasNotStarted() {
        start(3, 3);
        cluster.run(4000);

        assertThat(cluster.levels()).containsOnly(3);
        assertThat(settled(cluster.node(1).append(2, bytes("s")))).isCompleted();
        cluster.start(3, 3, null);
        cluster.run(10_000);
        assertThat(cluster.text(3, 2)).isEqualTo("s");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void storedLogIsRaisedByItsNextLeaderAlthoughAMemberIsDown(int stored) {
        start(stored, stored, stored);
        assertThat(settled(cluster.node(1).append(stored, bytes("a")))).isCompleted();
        assertThat(cluster.levels()).containsOnly(stored);
        MixedCluster.PIDS.forEach(cluster::kill);

        start(3, 3);
        cluster.run(10_000);

        assertThat(cluster.levels()).containsOnly(3);
        assertThat(cluster.text(2, stored)).isEqualTo("a");
        assertThat(features(1).message()).isNull();
        assertThat(features(1).peers().get(2L).version()).matches("[0-9]+[.][0-9]+[.].*");
    }

    private static LongStream seeds() {
        return Share.seeds(1, Long.getLong("features.seeds", Share.of(40)));
    }

    @Test
    @Tag("share")
    @Tag("seeded")
    void nodesThatRaiseAnOlderLogAtRandomTimesNeverDiverge() {
        Share.forEachSeed(seeds(), seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            cluster = new MixedCluster(seed);
            // Every node can apply level 3, but does not raise the log until it has restarted without the limit.
            int stored = random.nextInt(1, 3);
            MixedCluster.PIDS.forEach(pid -> cluster.start(pid, 3, stored));
            cluster.run(4000);
            Set<Long> updated = new TreeSet<>();
            cluster.loseMessages(random.nextDouble(0.1));
            Map<String, Integer> acknowledged = new TreeMap<>();

            for (int step = 0; step < 80; step++) {
                long pid = random.nextLong(1, 4);
                if (random.nextInt(4) == 0) {
                    cluster.start(pid, 3, null);
                    updated.add(pid);
                } else {
                    int service = 1 + random.nextInt(updated.contains(pid) ? 3 : stored);
                    String text = "<" + service + ":" + step + ">";
                    cluster.node(pid).append(service, bytes(text)).thenRun(() -> acknowledged.put(text, service));
                }
                cluster.run(random.nextLong(500));
                assertThat(cluster.node(pid).status().events())
                        .noneMatch(event -> event.reason().contains("checksums"));
            }
            cluster.loseMessages(0);
            start(3, 3, 3);

            assertThat(settled(cluster.node(1).append(3, bytes("<3:99>")))).isCompleted();
            for (long pid : MixedCluster.PIDS) {
                acknowledged.forEach((text, service) ->
                        assertThat(cluster.text(pid, service)).containsOnlyOnce(text));
                for (int service = 1; service <= 3; service++) {
                    assertThat(cluster.text(pid, service))
                            .isEqualTo(cluster.text(1, service))
                            .matches("(<" + service + ":[0-9]+>)*");
                }
            }
        });
    }

    private void start(int... supportedLevels) {
        for (int i = 0; i < supportedLevels.length; i++) {
            cluster.start(i + 1, supportedLevels[i], null);
        }
        cluster.run(4000);
    }

    private <T> CompletableFuture<T> settled(CompletableFuture<T> call) {
        cluster.run(11_000);
        assertThat(call).isDone();
        return call;
    }

    private FeatureStatus features(long pid) {
        return cluster.node(pid).status().features();
    }
}
