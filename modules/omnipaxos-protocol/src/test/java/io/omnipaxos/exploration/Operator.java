package io.omnipaxos.exploration;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.replica.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Requests handovers and membership changes, and replaces disks. It stays within the documented assumption that at most
 * <i>nodes - read quorum</i> members lack their vote at once, in every configuration that is in use or requested. Each method
 * returns whether it did anything.
 */
final class Operator {

    private final Cluster cluster;
    private final List<ClusterConfiguration> requested = new ArrayList<>();

    Operator(Cluster cluster) {
        this.cluster = cluster;
    }

    boolean handOver(long successor) {
        Node leader = cluster.leader();
        return leader != null && cluster.submit(leader, at -> new Input.EndLeadership(successor, false, at));
    }

    /**
     * Asks the leader for another configuration.
     *
     * @param leaving the member to remove, or 0
     * @param addsSpare whether a new node starts with an empty disk and becomes a member
     */
    boolean reconfigure(long leaving, boolean addsSpare) {
        Node leader = cluster.leader();
        ClusterConfiguration present = cluster.log().configuration();
        long spare = cluster.setup().spare();
        List<Long> members = new ArrayList<>(present.peersOf(leaving));
        if (addsSpare) {
            members.add(spare);
        }
        boolean possible = (leaving == 0 || present.contains(leaving))
                && !(addsSpare && cluster.nodes().size() == spare)
                && !members.isEmpty();
        if (leader == null || !leader.isHealthy() || !possible) {
            return false;
        }
        ClusterConfiguration next = new ClusterConfiguration(
                present.id() + 1, members, cluster.setup().quorumsFor(members.size()));
        if (!keepsReadQuorum(next, 0)) {
            return false;
        }
        if (addsSpare) {
            cluster.addNode().start();
        }
        requested.add(next);
        return cluster.submit(leader, at -> new Input.Reconfigure(next, at));
    }

    /** Restarts a node with an empty disk. A cold cluster is excluded, because the guarantees exclude a loss during the bootstrap. */
    boolean wipe(Node node) {
        ClusterConfiguration present = cluster.log().configuration();
        boolean tolerated = !cluster.setup().has(Setup.Option.COLD)
                && present.contains(node.pid())
                && configurationsInUse().allMatch(configuration -> keepsReadQuorum(configuration, node.pid()));
        if (tolerated) {
            node.replaceDisk();
            cluster.restart(node);
        }
        return tolerated;
    }

    /** Returns the present configuration, the requested ones, and the former ones that a member has yet to leave. */
    private Stream<ClusterConfiguration> configurationsInUse() {
        ClusterConfiguration present = cluster.log().configuration();
        List<ClusterConfiguration> inUse = new ArrayList<>(List.of(present));
        for (long pid : present.nodes()) {
            Membership stored = cluster.node(pid).disk().state().membership();
            inUse.add(stored == null ? cluster.setup().firstConfiguration() : stored.configuration());
        }
        return Stream.concat(inUse.stream(), requested.stream().filter(next -> next.id() > present.id()));
    }

    private boolean keepsReadQuorum(ClusterConfiguration configuration, long wiped) {
        long voters = configuration.nodes().stream()
                .filter(pid -> pid != wiped && !awaitsReadmission(pid))
                .count();
        return voters >= configuration.quorums().read();
    }

    /** A readmission that is decided counts only when the node has learnt of it, because it does not vote before. */
    private boolean awaitsReadmission(long pid) {
        if (pid > cluster.nodes().size()) {
            return false;
        }
        Node node = cluster.node(pid);
        Membership known = node.disk().state().membership();
        return node.hasLostDisk()
                && (known == null
                        || !node.disk()
                                .identity()
                                .equals(known.configuration().storages().get(pid)));
    }
}
