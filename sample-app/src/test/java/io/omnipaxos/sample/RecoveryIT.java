package io.omnipaxos.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.sample.cluster.ContinuousWrites;
import io.omnipaxos.sample.cluster.LeaderClaims;
import io.omnipaxos.sample.cluster.SampleCluster;
import io.omnipaxos.sample.cluster.SampleNode;
import io.omnipaxos.sample.cluster.SampleProcess;
import io.omnipaxos.sample.cluster.UnpackedSample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Follows the manual's page on backup and recovery with real processes. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RecoveryIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String NEVER = "--omnipaxos.bootstrap=never";

    @RegisterExtension
    final SampleCluster cluster = new SampleCluster(3);

    @BeforeEach
    void createNodes() {
        cluster.create(
                UnpackedSample.command(),
                "--management.endpoint.omnipaxos.access=unrestricted",
                "--omnipaxos.tick-interval=100ms");
    }

    @Test
    void growsFromOneNodeWithData() {
        runAlone(1, "old");

        try (LeaderClaims claims = LeaderClaims.sparse(cluster.nodes())) {
            startInOrder(List.of(2, 3, 1), NEVER);
            awaitAllVoting();

            assertStored(Map.of("key", "old"));
            claims.assertNeverTwo();
        }
    }

    @Test
    void nodesThatEachRanAloneDoNotLeadUntilOneIsChosen() {
        runAlone(1, "first");
        runAlone(2, "second");

        startInOrder(List.of(1, 2));
        for (int pid : List.of(1, 2)) {
            await().atMost(TIMEOUT).until(() -> clusterField(pid, "advice").contains("split brain"));
            assertThat(cluster.node(pid).leading()).isEmpty();
        }

        loseDisk(1);
        startInOrder(List.of(1, 3), NEVER);
        awaitAllVoting();
        assertStored(Map.of("key", "second"));
    }

    @Test
    void restoresABackupThatWasTakenUnderWrites() throws Exception {
        Path file = cluster.directory().resolve("app.backup");
        String restore = "--omnipaxos.recovery.restore-from=" + file;
        cluster.nodes().forEach(node -> node.process().start());
        SampleNode leader = cluster.node(awaitAllVoting().pid());
        Map<String, String> acknowledged;
        try (ContinuousWrites writes = new ContinuousWrites(cluster.nodes())) {
            acknowledged = await().atMost(TIMEOUT).until(writes::acknowledged, written -> written.size() > 20);
            assertThat(cluster.others(leader).get(0).process().http().backUpTo(file))
                    .endsWith("stale=false");
        }
        leader.process().kill();
        long tokenAfterBackup = cluster.awaitLeader().token();
        for (SampleNode node : cluster.nodes()) {
            loseDisk(node.pid());
        }

        try (LeaderClaims claims = LeaderClaims.sparse(cluster.nodes())) {
            startInOrder(List.of(3, 2, 1), restore);
            awaitAllVoting();
            assertStored(acknowledged);
            SampleCluster.assertSettledOnceWithoutGap(cluster.node(1).settlements());

            put(cluster.node(1), "key", "after the restore");
            loseDisk(1);
            cluster.node(2).process().kill();
            startInOrder(List.of(1, 2), restore);
            awaitAllVoting();
            assertStored(Map.of("key", "after the restore"));
            claims.assertNeverTwo();
            assertThat(claims.owners().keySet()).allMatch(token -> token > tokenAfterBackup);
        }
    }

    /** The survivor starts first, second and last; then the replacements are running before the operator acts. */
    @Test
    void recoversFromOneOfThreeDisksInEveryStartOrder() throws Exception {
        cluster.nodes().forEach(node -> node.process().start());
        try (LeaderClaims claims = LeaderClaims.sparse(cluster.nodes())) {
            for (int survivor = 1; survivor <= 3; survivor++) {
                long token = loseAllDisksExcept(survivor, "round " + survivor);
                startInOrder(List.of(1, 2, 3), stopForRecovery(survivor));
                assertThat(awaitAllVoting().token()).isGreaterThan(token);
                assertStored(Map.of("key", "round " + survivor));
            }

            long token = loseAllDisksExcept(1, "last round");
            startInOrder(List.of(2, 3));
            assertThat(cluster.node(1)
                            .process()
                            .http()
                            .backUpTo(cluster.directory().resolve("stale.backup")))
                    .endsWith("stale=true");
            String recover = stopForRecovery(1);
            startInOrder(List.of(1), recover);
            assertThat(awaitAllVoting().token()).isGreaterThan(token);

            String identity = clusterField(1, "identity");
            cluster.node(1).process().kill();
            startInOrder(List.of(1), recover);
            awaitAllVoting();
            assertThat(clusterField(1, "identity")).isEqualTo(identity);
            assertStored(Map.of("key", "last round"));
            claims.assertNeverTwo();
        }
    }

    private long loseAllDisksExcept(int survivor, String value) {
        long token = awaitAllVoting().token();
        put(cluster.node(survivor), "key", value);
        for (SampleNode lost : cluster.others(cluster.node(survivor))) {
            loseDisk(lost.pid());
        }
        return token;
    }

    /** Returns the argument that the survivor advises. */
    private String stopForRecovery(int survivor) {
        String setting = "omnipaxos.recovery.survivor=" + clusterField(survivor, "survivorId");
        await().atMost(TIMEOUT).until(() -> clusterField(survivor, "advice").contains(setting));
        cluster.node(survivor).process().kill();
        return "--" + setting;
    }

    private void runAlone(int pid, String value) {
        SampleProcess alone = cluster.process(
                "alone-" + pid,
                "--omnipaxos.pid=" + pid,
                "--omnipaxos.storage.directory=" + cluster.node(pid).process().storage());
        alone.use(UnpackedSample.command());
        alone.start();
        put(new SampleNode(pid, alone), "key", value);
        alone.kill();
    }

    private void startInOrder(List<Integer> pids, String... arguments) {
        for (int pid : pids) {
            cluster.node(pid).process().start(arguments);
            await("start of node " + pid)
                    .atMost(TIMEOUT)
                    .until(() -> cluster.node(pid).status().isPresent());
        }
    }

    private void loseDisk(long pid) {
        cluster.node(pid).process().kill();
        cluster.node(pid).process().deleteStorage();
    }

    private String clusterField(int pid, String name) {
        return cluster.node(pid)
                .status()
                .map(status -> status.path("cluster").path(name).asString(""))
                .orElse("");
    }

    private SampleNode.Leading awaitAllVoting() {
        await("all nodes vote")
                .atMost(TIMEOUT)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.status()
                                .filter(status -> status.path("withoutVote").isNull())
                                .isPresent()));
        return cluster.awaitLeader();
    }

    private static void put(SampleNode node, String key, String value) {
        await().atMost(TIMEOUT).until(() -> node.put(key, value).isOk());
    }

    private void assertStored(Map<String, String> expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> cluster.nodes()
                        .forEach(node -> expected.forEach(
                                (key, value) -> assertThat(node.get(key).body()).isEqualTo(value))));
    }
}
