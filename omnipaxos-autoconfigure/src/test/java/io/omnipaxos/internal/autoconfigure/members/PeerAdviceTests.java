package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.node.ClusterReconfiguration;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/** Follows the advice about peers that a node does not find. */
@Tag("long")
class PeerAdviceTests extends AdviceScenarios {

    private static final String JOIN = "-peers join=@1 advertised-url=@4";

    @Test
    void peersAreNotIndented() throws IOException {
        createCluster(MEMBER, 1, 2);
        Environment first = app(1).bean(Environment.class);
        String start = "omnipaxos:\n  peers:\n";
        String peers =
                first.resolvePlaceholders("1: ${omnipaxos.peers.1}\n2: ${omnipaxos.peers.2}\n3: ${omnipaxos.peers.3}");
        Path yaml = Files.writeString(app(3).directory.resolveSibling("peers.yml"), start + peers.indent(2));
        app(3).set("spring.config.additional-location", yaml.toUri());

        cause(3, "pid=3", "indent the pids and their URLs below omnipaxos.peers");
        Files.writeString(yaml, start + peers.indent(4));
        app(3).start("");

        assertOneCluster();
    }

    @Test
    void sizeIsInALatePropertySource() {
        createCluster("cluster-size=3", 0, 1);
        MapPropertySource late = new MapPropertySource("late", Map.of("omnipaxos.cluster-size", "3"));

        cause(
                () -> app(2).start(
                                "",
                                context -> context.getEnvironment()
                                        .getPropertySources()
                                        .addLast(late)),
                "instead of a @PropertySource");
        app(2).start("cluster-size=3");

        assertOneCluster();
    }

    @Test
    void hostIsNotAPod() {
        String pattern = "peer-url-pattern=http://app-{pid}";
        machines.forEach(machine -> machine.set("test.outside-kubernetes=true cluster-size=3"));
        createCluster(pattern, 1, 2);

        cause(3, "", "is not a pod", "Set omnipaxos.peer-url-pattern");
        app(3).start(pattern);

        assertOneCluster();
    }

    @Test
    void addressOfAMemberIsMissing() {
        createCluster(MEMBER, 1, 2, 3);
        stopAll();

        cause(3, "-peers.1", "set omnipaxos.peers.1 on this node");
        start("peers.1=@1", 3, 2, 1);

        assertOneCluster();
    }

    @Test
    void newNodeOnlyListsTheMembers() {
        createCluster(MEMBER + SECRET, 1, 2, 3);

        cause(
                4,
                MEMBER + SECRET + "peers.4=@4",
                "omnipaxos.reconfigure-from-peers=true and omnipaxos.configuration-id=2 on all nodes");
        start("peers.4=@4 reconfigure-from-peers=true configuration-id=2", 4, 3, 2, 1);

        await().until(() -> app(1).status().configuration().contains(4));
        assertOneCluster();
    }

    @Test
    void newNodeHasRunAlone() {
        createCluster(MEMBER + SECRET, 1, 2, 3);
        await().until(app(4).start(SECRET + "pid=4")::isLeader);

        cause(
                4,
                MEMBER,
                "does not count this node as a member",
                "Only if this node has no data to keep, move its storage aside",
                "omnipaxos.join",
                "action 'reconfigure'");
        joinWithEmptyStorage();

        assertOneCluster();
    }

    @Test
    void joiningNodeHasRunAlone() {
        createCluster(MEMBER + SECRET, 1, 2, 3);
        await().until(app(4).start(SECRET + "pid=4")::isLeader);

        cause(4, MEMBER + JOIN, "belongs to a cluster of its own", "If it has no data to keep, move its storage aside");
        joinWithEmptyStorage();
        assertOneCluster();
        app(4).start("");

        assertOneCluster();
    }

    private void joinWithEmptyStorage() {
        app(4).wipe().start(JOIN);
        URI address = app(4).bean(Environment.class).getRequiredProperty("omnipaxos.advertised-url", URI.class);
        await().ignoreExceptions()
                .until(() -> app(1).status().configuration().contains(4)
                        || running().stream()
                                .filter(Machine::isLeader)
                                .findFirst()
                                .orElseThrow()
                                .bean(ClusterReconfiguration.class)
                                .reconfigure(Set.of(1L, 2L, 3L, 4L), Map.of(4L, address))
                                .join()
                                .contains(4));
    }

    @Test
    void memberHasRunAloneWithAnotherPid() {
        createCluster(MEMBER, 1, 2);
        await().until(app(3).start("pid=4")::isLeader);

        cause(3, "peers.1=@1 peers.2=@2", "does not count this node as a member", "check omnipaxos.pid");
        cause(3, "pid=3", "use an empty directory");
        app(3).wipe().start("");

        assertOneCluster();
    }

    /** Follows each step of the advice for a first start, even the restore, although no data is lost. */
    @Test
    void emptyCloneIsTakenForAFirstStart() throws IOException {
        createCluster(MEMBER, 1, 2, 3);
        Path backup = app(1).backUp();
        await().ignoreExceptions().untilAsserted(() -> app(1).orders().put("second", "paid"));

        cause(4, MEMBER + "pid=1", "Stop the duplicate");
        await().untilAsserted(() -> assertThat(sinceMistake())
                .containsPattern("Node 1 has no leader. (A quorum responds|In a new cluster)"));
        // Two clones would be a quorum.
        cause(0, MEMBER + "pid=2", "same pid 2. Stop the duplicate");
        start("", 2, 3);
        assertOnlyAnOriginalLeads();
        app(4).wipe().set("recovery.restore-from", backup);
        cause(4, "", "Node 1 has no leader");
        assertOnlyAnOriginalLeads();
        assertThat(sinceMistake()).doesNotContain("Node 1 restored the backup");
        app(4).stop();
        app(0).stop();

        assertOneCluster();
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(app(1).orders().get("second")).contains("paid"));
    }

    private void assertOnlyAnOriginalLeads() {
        await().untilAsserted(() -> assertThat(running())
                .filteredOn(Machine::isLeader)
                .singleElement()
                .isNotIn(app(0), app(4)));
    }
}
