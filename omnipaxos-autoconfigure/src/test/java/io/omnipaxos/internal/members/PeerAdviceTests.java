package io.omnipaxos.internal.members;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/** Follows the advice about peers that a node does not find. */
@Tag("long")
class PeerAdviceTests extends AdviceScenarios {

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
}
