package io.omnipaxos.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.sample.cluster.ContinuousWrites;
import io.omnipaxos.sample.cluster.LeaderClaims;
import io.omnipaxos.sample.cluster.ReleasedSample;
import io.omnipaxos.sample.cluster.SampleCluster;
import io.omnipaxos.sample.cluster.SampleHttp.Answer;
import io.omnipaxos.sample.cluster.SampleNode;
import io.omnipaxos.sample.cluster.UnpackedSample;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A cluster that the last release created is updated node by node and rolled back, while clients write through every node. No
 * acknowledged write is lost. Each node leads once in each mixture of versions.
 */
@Tag("long")
class MixedVersionsIT {

    private static final Duration SOON = Duration.ofSeconds(300);

    /** Three seconds, so that a lease ends by what the test does, and by nothing that the machine does. */
    private static final String UNHURRIED = "--omnipaxos.election-tick-timeout=60";

    private static final int READERS = 16;

    @RegisterExtension
    final SampleCluster cluster = new SampleCluster(3);

    private final Map<String, String> written = new TreeMap<>();

    @Test
    @Tag("update")
    void thePreviousReleaseIsUpdatedAndRolledBack() {
        JavaCommand present = UnpackedSample.command();
        JavaCommand released = ReleasedSample.command();
        cluster.start(
                released,
                UNHURRIED,
                "--omnipaxos.storage.snapshot-after-entries=100",
                "--sample.settlement.interval=100ms",
                "--management.endpoint.omnipaxos.access=unrestricted");

        try (LeaderClaims claims = LeaderClaims.sparse(cluster.nodes());
                ContinuousWrites writes = new ContinuousWrites(cluster.nodes())) {
            useEverything("at first");
            exchange(1, present, this::terminate);
            exchange(2, present, this::killAndLoseItsDisk);
            exchange(3, present, this::kill);
            exchange(1, released, this::terminate);
            exchange(2, released, this::kill);
            exchange(3, released, this::terminate);
            claims.assertNeverTwo();
            assertThat(writes.acknowledged()).isNotEmpty();
            written.putAll(writes.acknowledged());
        }

        for (SampleNode node : cluster.nodes()) {
            SampleCluster.assertSettledOnceWithoutGap(node.settlements());
            readEverything(node);
        }
    }

    /** Reads concurrently, because there are thousands of keys. */
    private void readEverything(SampleNode node) {
        ExecutorService readers = Executors.newFixedThreadPool(READERS);
        try {
            written.keySet().stream()
                    .map(key -> CompletableFuture.runAsync(() -> read(node, key), readers))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            readers.shutdownNow();
        }
    }

    private void read(SampleNode node, String key) {
        await(key + " on node " + node.pid())
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(SOON)
                .untilAsserted(() -> assertThat(node.get(key).body()).isEqualTo(written.get(key)));
    }

    private void terminate(SampleNode node) {
        node.process().stop();
    }

    private void kill(SampleNode node) {
        node.process().kill();
    }

    /** The others, which are of both versions, have to bring it up to date and let it vote again. */
    private void killAndLoseItsDisk(SampleNode node) {
        node.process().kill();
        node.process().deleteStorage();
    }

    private void exchange(long pid, JavaCommand application, Consumer<SampleNode> end) {
        SampleNode node = cluster.node(pid);
        end.accept(node);
        node.process().use(application);
        node.process().start();
        await("node " + pid + " takes part").atMost(SOON).until(() -> takesPart(node));
        useEverything("with node " + pid + " exchanged,");
    }

    private static boolean takesPart(SampleNode node) {
        return node.status()
                .filter(status -> status.path("phase").asString().equals("ACCEPT"))
                .filter(status -> status.path("withoutVote").isNull())
                .isPresent();
    }

    /** Each node leads once, and all nodes write under each leader. */
    private void useEverything(String when) {
        for (SampleNode next : cluster.nodes()) {
            await(when + " node " + next.pid() + " leads").atMost(SOON).until(() -> leads(next));
            for (SampleNode writer : cluster.nodes()) {
                String key = "key-" + written.size();
                await(when + " node " + writer.pid() + " writes")
                        .atMost(SOON)
                        .until(() -> writer.put(key, when), Answer::isOk);
                written.put(key, when);
            }
            cluster.awaitSettled(next.awaitLastSettled() + 3);
        }
    }

    /** Asks whoever leads for a handover as long as it is another one. */
    private boolean leads(SampleNode wanted) {
        long leader = cluster.awaitLeader().pid();
        if (leader != wanted.pid()) {
            cluster.node(leader)
                    .process()
                    .http()
                    .post("/actuator/omnipaxos", "{\"action\":\"transfer\",\"to\":" + wanted.pid() + "}");
        }
        return leader == wanted.pid();
    }
}
