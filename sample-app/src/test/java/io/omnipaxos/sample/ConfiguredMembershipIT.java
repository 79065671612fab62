package io.omnipaxos.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.ProcessNode.Listener;
import io.omnipaxos.sample.cluster.ContinuousWrites;
import io.omnipaxos.sample.cluster.LeaderClaims;
import io.omnipaxos.sample.cluster.SampleCluster;
import io.omnipaxos.sample.cluster.SampleNode;
import io.omnipaxos.sample.cluster.UnpackedSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes become five and three again by their properties alone, in the order of a StatefulSet and under writes. */
@Tag("long")
class ConfiguredMembershipIT {

    private static final Duration SOON = Duration.ofSeconds(180);

    @RegisterExtension
    final SampleCluster cluster = new SampleCluster(0);

    private List<SampleNode> nodes;

    @Test
    void nothingAcknowledgedIsLostWithAKillInEachChange() {
        nodes = LongStream.rangeClosed(1, 5).mapToObj(this::create).toList();
        start(1, 3, nodes.subList(0, 3));

        Map<String, String> acknowledged;
        try (ContinuousWrites writes = new ContinuousWrites(nodes);
                LeaderClaims claims = new LeaderClaims(nodes)) {
            awaitMembers(1, 3, writes);
            start(2, 5, nodes.subList(3, 5));
            roll(2, 5);
            awaitMembers(2, 5, writes);
            roll(3, 3);
            awaitMembers(3, 3, writes);
            claims.assertNeverTwo();
            acknowledged = writes.acknowledged();
        }
        nodes.subList(2, 5).forEach(node -> node.process().kill());

        acknowledged.forEach((key, value) ->
                until(key, () -> value.equals(nodes.get(0).get(key).body())));
        assertThat(nodes.get(0).settlements()).isNotEmpty();
        SampleCluster.assertSettledOnceWithoutGap(nodes.get(0).settlements());
        System.out.printf("%d writes acknowledged, and none lost%n", acknowledged.size());
    }

    private SampleNode create(long pid) {
        SampleNode node = new SampleNode(
                pid,
                cluster.process(
                        "node-" + pid,
                        "--omnipaxos.reconfigure-from-peers=true",
                        "--omnipaxos.election-tick-timeout=30",
                        "--management.health.omnipaxos-sync.enabled=true",
                        "--management.endpoint.health.group.sync.include=omnipaxosSync"));
        node.process().embed(pid, Listener.WEB_SERVER);
        node.process().use(UnpackedSample.command());
        return node;
    }

    /** Kills the leader while the last node restarts. */
    private void roll(long id, int size) {
        for (SampleNode node : List.of(nodes.get(2), nodes.get(1))) {
            node.process().stop();
            start(id, size, List.of(node));
        }
        nodes.get(0).process().stop();
        SampleNode leader = await("a leader")
                .atMost(SOON)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.leading().isPresent())
                                .toList(),
                        leaders -> !leaders.isEmpty())
                .get(0);
        leader.process().kill();
        start(id, size, List.of(nodes.get(0), leader));
    }

    private void start(long id, int size, List<SampleNode> starting) {
        List<String> file = new ArrayList<>(List.of("--omnipaxos.configuration-id=" + id));
        nodes.subList(0, size)
                .forEach(peer -> file.add(
                        "--omnipaxos.peers." + peer.pid() + "=" + peer.process().url()));
        starting.forEach(node -> node.process().start(file.toArray(String[]::new)));
        starting.forEach(node -> until(
                "node " + node.pid() + " is ready",
                () -> node.process().get("/actuator/health/sync").isOk()));
    }

    private void awaitMembers(long id, int size, ContinuousWrites writes) {
        for (SampleNode node : nodes.subList(0, size)) {
            until(
                    "configuration " + id + " on node " + node.pid(),
                    () -> node.status()
                            .map(status -> status.path("configuration"))
                            .filter(found -> found.path("id").asLong() == id
                                    && found.path("nodes").size() == size)
                            .isPresent());
        }
        int before = writes.acknowledged().size();
        until("writes in configuration " + id, () -> writes.acknowledged().size() > before + 10);
    }

    private static void until(String what, Callable<Boolean> condition) {
        await(what).atMost(SOON).pollDelay(Duration.ZERO).until(condition);
    }
}
