package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.node.StatusSampler;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Two new nodes join the running cluster, and then the two oldest ones leave it. */
final class MemberReplacement {

    private MemberReplacement() {}

    static void inject(Run run) throws IOException {
        Cluster cluster = run.cluster();
        List<Node> leaving = cluster.nodes().subList(0, 2);
        List<Node> joining = List.of(cluster.addJoiningNode(), cluster.addJoiningNode());
        long since = System.nanoTime();
        joining.forEach(cluster::start);
        reconfigure(run, cluster.nodes());
        joining.forEach(node -> run.awaitState(node, NodeApplication.READY, since));
        run.awaitProgress();

        List<Node> staying =
                cluster.nodes().stream().filter(node -> !leaving.contains(node)).toList();
        reconfigure(run, staying);
        run.awaitProgress(staying);
        long removed = System.nanoTime();
        leaving.forEach(node -> run.awaitState(node, StatusSampler.NOT_A_MEMBER, removed));
        run.stop(leaving);
        leaving.forEach(cluster::retire);
    }

    /** Tells all nodes, because any of them may lead. */
    private static void reconfigure(Run run, List<Node> members) throws IOException {
        Cluster cluster = run.cluster();
        String urls = members.stream()
                .map(node -> cluster.pid(node) + "=" + node.url())
                .collect(Collectors.joining("\n"));
        String pids = members.stream().map(cluster::pid).toList().toString().replace(" ", "");
        long since = System.nanoTime();
        for (Node node : cluster.nodes()) {
            node.activate(Condition.RECONFIGURATION, urls);
        }
        for (Node node : members) {
            run.awaitOn(
                    node,
                    "has the members " + pids,
                    since,
                    event -> event.kind() == Kind.MEMBERS && event.subject().equals(pids));
        }
        for (Node node : cluster.nodes()) {
            node.deactivate(Condition.RECONFIGURATION);
        }
    }
}
