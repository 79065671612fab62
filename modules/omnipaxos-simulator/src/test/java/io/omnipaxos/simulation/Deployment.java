package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.node.ReconfigurationRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** Rolls properties files out to seven simulated machines, under writes. The voters may change only to those that are allowed. */
final class Deployment {

    static final int MACHINES = 7;

    final CoordinatedCluster cluster;
    final Simulation simulation;

    /** Whether the files that are deployed from now on have the opt-in. */
    boolean enabled;

    ClusterConfiguration current;
    ClusterConfiguration allowed;

    /** The id with which the voters changed last. */
    long changedAtId = 1;

    private final Map<Long, NodeOptions> options = new TreeMap<>();
    private long steps;

    Deployment(long seed, int members, boolean enabled) {
        this.enabled = enabled;
        cluster = new CoordinatedCluster(seed, members, MACHINES - members);
        cluster.waitsForLeader = seed % 4 == 1;
        simulation = cluster.simulation;
        if (seed % 4 != 1) {
            // Ticks are most of the cost of a run.
            simulation
                    .nodes()
                    .forEach(machine -> simulation.configure(
                            machine.pid(),
                            node -> node.toBuilder().ticks(timeouts(0.2), 5, 2).build()));
        }
        current = file(1, LongStream.rangeClosed(1, members).toArray());
        allowed = current;
        current.nodes().forEach(pid -> deploy(current, pid));
        awaitMembers(current);
    }

    static ClusterConfiguration file(long id, long... nodes) {
        return ClusterConfiguration.majority(id, LongStream.of(nodes).boxed().toList());
    }

    static ClusterConfiguration withId(long id, ClusterConfiguration file) {
        return new ClusterConfiguration(id, file.nodes(), file.quorums());
    }

    private static SortedMap<Long, String> urls(ClusterConfiguration file) {
        SortedMap<Long, String> urls = new TreeMap<>();
        file.nodes().forEach(pid -> urls.put(pid, "node-" + pid));
        return urls;
    }

    OmniPaxosNode node(long pid) {
        return simulation.node(pid).node();
    }

    String advice(long pid) {
        return node(pid).clusterStatus().advice();
    }

    SimulatedNode leader() {
        await("a leader", () -> !simulation.leaders().isEmpty());
        return Clusters.leader(simulation);
    }

    /** Restarts nodes with a file, without waiting for their readiness. */
    void deploy(ClusterConfiguration file, long... pids) {
        for (long pid : pids) {
            stop(pid);
            simulation.configure(
                    pid, node -> node.toBuilder().configuration(file).build());
            options.put(
                    pid, new NodeOptions(LongRun.OPTIONS.maxLease(), null, new NodeOptions.Peers(urls(file), enabled)));
            perform(ActionKind.START, pid);
        }
    }

    void stop(long pid) {
        perform(ActionKind.SHUT_DOWN, pid);
        await("the end of node " + pid, () -> !simulation.node(pid).isUp());
    }

    /** A process that this starts has the machine's file. */
    void perform(ActionKind kind, long pid) {
        cluster.options = options.get(pid);
        cluster.perform(kind, pid);
    }

    void roll(ClusterConfiguration file, long... pids) {
        for (long pid : pids) {
            deploy(file, pid);
            awaitReady(pid);
        }
    }

    void roll(ClusterConfiguration file, Collection<Long> pids) {
        pids.forEach(pid -> roll(file, pid));
    }

    void awaitReady(long pid) {
        await(
                "the readiness of node " + pid,
                () -> node(pid).isInSync()
                        || !node(pid).status().configuration().contains(pid));
    }

    /** Changes the membership as the endpoint does. */
    CompletableFuture<ClusterConfiguration> reconfigure(ClusterConfiguration next) {
        allowed = next;
        return leader().node()
                .reconfigure(new ReconfigurationRequest(new TreeSet<>(next.nodes()), next.quorums(), urls(next), 0));
    }

    void awaitMembers(ClusterConfiguration wanted) {
        allowed = wanted;
        await("the voters of " + wanted, () -> current.hasSameVoters(wanted) && isHealthy());
    }

    boolean isHealthy() {
        return current.nodes().stream()
                .map(simulation::node)
                .allMatch(node ->
                        node.isUp() && node.node().isInSync() && Clusters.configurationOf(node) == current.id());
    }

    List<Long> running() {
        return simulation.nodes().stream()
                .filter(SimulatedNode::isUp)
                .map(SimulatedNode::pid)
                .toList();
    }

    void await(String what, BooleanSupplier condition) {
        for (int left = 300; !condition.getAsBoolean(); left--) {
            if (left == 0) {
                throw new Violation("waited in vain for " + what + simulation.describe()
                        + running().stream().map(pid -> "\n" + advice(pid)).toList());
            }
            step();
        }
    }

    void run(double timeouts) {
        for (int step = 0; step < 5 * timeouts; step++) {
            step();
        }
    }

    private void step() {
        if (steps++ % 4 == 0) {
            Clusters.put(simulation, 1);
        }
        simulation.run(timeouts(0.2));
        for (SimulatedNode leader : simulation.leaders()) {
            NodeStatus status = leader.node().status();
            if (!status.configuration().hasSameVoters(current)
                    && !status.configuration().hasSameVoters(allowed)) {
                throw new Violation("the membership has changed to " + status.configuration() + simulation.describe());
            }
            changedAtId = status.configuration().hasSameVoters(current) ? changedAtId : current.id() + 1;
            current = status.configuration();
        }
    }

    /** Replaces a run with overlapping ones until a waiting change admits no more, and returns the last. */
    LongRun overlapUntilTheDrain(LongRun first) {
        Leadership leadership = leader().node().leadership();
        LongRun[] last = {first};
        await("the drain", () -> {
            if (!leadership.isLeader()) {
                return true;
            }
            LongRun next = new LongRun(leadership);
            last[0].end();
            last[0] = next;
            return false;
        });
        return last[0];
    }

    void verify() {
        simulation.clients().read(leader());
        run(0.4);
        simulation.checkNodes();
        simulation.invariants().checkLinearizable(simulation.clients().history());
    }
}
