package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Member;
import com.example.support.Program;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A rolling restart with edited peers replaces a node. */
class MembershipProgram {

    private static final List<Long> BEFORE = List.of(1L, 2L, 3L);
    private static final List<Long> AFTER = List.of(1L, 2L, 4L);

    private final List<Integer> ports = FreePorts.find(4);
    private final Map<Long, ConfigurableApplicationContext> nodes = new ConcurrentHashMap<>();

    @AfterEach
    void stopAllNodes() {
        nodes.values().stream()
                .map(node -> Program.inBackground(node::close))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void theNewNodeHasTheDataAndCountsForTheQuorum() {
        BEFORE.stream()
                .map(pid -> Program.inBackground(() -> start(pid, 1, BEFORE)))
                .toList()
                .forEach(CompletableFuture::join);
        BEFORE.forEach(this::awaitInSync);
        write(3, "bolts");

        start(4, 2, AFTER);
        restart(1);
        assertThat(configuration(1).map(ClusterConfiguration::nodes))
                .as("the members while a listed node lacks the file")
                .hasValueSatisfying(members -> assertThat(members).containsExactlyElementsOf(BEFORE));
        restart(2);

        for (long pid : AFTER) {
            ClusterConfiguration changed = await().until(
                            () -> configuration(pid).filter(found -> found.id() == 2), Optional::isPresent)
                    .orElseThrow();
            assertThat(changed.nodes()).containsExactlyElementsOf(AFTER);
            awaitInSync(pid);
        }
        nodes.remove(3L).close();
        nodes.remove(1L).close();
        write(4, "nuts");
        await().ignoreExceptionsInstanceOf(AppendException.class).untilAsserted(() -> {
            assertThat(stock(4).get("bolts")).contains(1L);
            assertThat(stock(2).get("nuts")).contains(1L);
        });
    }

    private void restart(long pid) {
        nodes.remove(pid).close();
        start(pid, 2, AFTER);
        awaitInSync(pid);
    }

    private void start(long pid, int configurationId, List<Long> peers) {
        List<String> arguments = new ArrayList<>(List.of(
                "--omnipaxos.cluster-id=membership",
                "--omnipaxos.pid=" + pid,
                "--omnipaxos.transport.address=127.0.0.1",
                "--omnipaxos.transport.port=" + port(pid),
                "--omnipaxos.storage.type=file",
                "--omnipaxos.election-tick-timeout=40",
                "--omnipaxos.reconfigure-from-peers=true",
                "--omnipaxos.configuration-id=" + configurationId));
        peers.forEach(peer -> arguments.add("--omnipaxos.peers." + peer + "=http://127.0.0.1:" + port(peer)));
        nodes.put(
                pid,
                new SpringApplicationBuilder(Shop.class)
                        .web(WebApplicationType.NONE)
                        .registerShutdownHook(false)
                        .run(arguments.toArray(String[]::new)));
    }

    private int port(long pid) {
        return ports.get((int) pid - 1);
    }

    private void awaitInSync(long pid) {
        await("node " + pid + " in sync").until(Member.in(nodes.get(pid))::isInSync);
    }

    private Optional<ClusterConfiguration> configuration(long pid) {
        return Member.in(nodes.get(pid)).status().map(NodeStatus::configuration);
    }

    private void write(long pid, String key) {
        await().ignoreExceptionsInstanceOf(AppendException.class)
                .untilAsserted(() -> stock(pid).put(key, 1L));
    }

    private ReplicatedMap<Long> stock(long pid) {
        return nodes.get(pid).getBean(ReplicatedMaps.class).get("stock", Long.class);
    }

    @Application(modules = {})
    static class Shop {}
}
