package io.omnipaxos.faults.node;

import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets the leader change the members until they are those of {@link Condition#RECONFIGURATION}, as the action {@code reconfigure} does. */
record MemberOperator(RestartableNode node, ClusterReconfiguration reconfiguration) implements Workload.Step {

    private static final Path DIRECTORY = Path.of("");

    @Override
    public void run() throws IOException {
        NodeStatus status = node.status().orElseThrow();
        if (status.isLeader() && Condition.RECONFIGURATION.isActive(DIRECTORY)) {
            Map<Long, URI> urls = Files.readAllLines(Condition.RECONFIGURATION.file(DIRECTORY)).stream()
                    .map(line -> line.split("="))
                    .collect(Collectors.toMap(member -> Long.valueOf(member[0]), member -> URI.create(member[1])));
            if (!urls.keySet().equals(Set.copyOf(status.configuration().nodes()))) {
                reconfiguration.reconfigure(urls.keySet(), urls).join();
            }
        }
    }
}
