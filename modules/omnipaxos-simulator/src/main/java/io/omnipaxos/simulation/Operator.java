package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.node.NodeStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Repairs running nodes, with the steps that their messages name. */
final class Operator {

    private final Simulation simulation;
    private final ClusterConfiguration intended;

    Operator(Simulation simulation, ClusterConfiguration intended) {
        this.simulation = simulation;
        this.intended = intended;
    }

    /** Returns whether the intended nodes share one cluster with a leader, in which all members vote and know each other. */
    boolean isDone() {
        return simulation.leaders().stream().anyMatch(leader -> {
            ClusterConfiguration members = leader.node().status().configuration();
            boolean mustGrow = members.initial()
                    && members.nodes().size() == 1
                    && intended.nodes().size() > 1;
            return !mustGrow
                    && status(leader).identity() != null
                    && intended.nodes().stream().map(simulation::node).allMatch(node -> inSameCluster(node, leader))
                    && members.nodes().stream()
                            .map(simulation::node)
                            .allMatch(node -> inSameCluster(node, leader) && isSettled(node, members));
        });
    }

    private static boolean isSettled(SimulatedNode node, ClusterConfiguration members) {
        NodeStatus status = node.node().status();
        Membership stored = node.durableState().membership();
        return status.withoutVote() == null
                && status.leader() != null
                && status.configuration().matches(members)
                && stored != null
                && stored.identities().keySet().containsAll(members.peersOf(node.pid()));
    }

    /** Takes one step, and returns whether any advice applied. */
    boolean followAdvice() {
        SimulatedNode best = Collections.max(
                simulation.nodes(),
                Comparator.comparing((SimulatedNode node) -> intended.contains(node.pid()))
                        .thenComparing(node -> !says(node, "It no longer votes"))
                        .thenComparing(SimulatedNode::isLeader)
                        .thenComparingLong(node -> node.node().status().decidedIndex())
                        .thenComparing(node -> says(node, "no other surviving node"))
                        .thenComparing(node -> status(node).survivorId() != null)
                        .thenComparing(node -> status(node).identity() != null));
        return correctPeers(best) || keepOnly(best) || (!best.isLeader() && (recover(best) || startOver()));
    }

    /** Also applies without advice, because a node that is configured to run alone cannot know that this is a mistake. */
    private boolean correctPeers(SimulatedNode best) {
        ClusterConfiguration existing = best.node().status().configuration();
        boolean adopt = status(best).identity() != null && existing.nodes().equals(intended.nodes());
        ClusterConfiguration wanted =
                new ClusterConfiguration(1, intended.nodes(), adopt ? existing.quorums() : intended.quorums());
        List<SimulatedNode> wrong = select(node -> intended.contains(node.pid())
                && !node.node().settings().configuration().hasSameVoters(wanted));
        for (SimulatedNode node : wrong) {
            simulation.configure(
                    node.pid(),
                    settings -> settings.toBuilder().configuration(wanted).build());
        }
        perform(wrong, ActionKind.CRASH, ActionKind.START);
        return !wrong.isEmpty();
    }

    private boolean keepOnly(SimulatedNode best) {
        boolean choose = !select(node -> says(node, "Choose the one to keep")).isEmpty();
        List<SimulatedNode> others = select(node -> says(node, "move its storage aside")
                || (choose
                        && !inSameCluster(node, best)
                        && (status(node).identity() != null
                                || node.node().status().decidedIndex() > 0)));
        for (SimulatedNode node : others) {
            simulation.perform(Action.at(0, ActionKind.SET_BOOTSTRAP, node.pid(), 0));
            simulation.configure(
                    node.pid(),
                    settings -> settings.toBuilder()
                            .configuration(best.settings().configuration())
                            .build());
        }
        perform(others, ActionKind.WIPE);
        return !others.isEmpty();
    }

    private boolean recover(SimulatedNode best) {
        boolean advised = says(best, "omnipaxos.recovery.survivor=");
        if (advised) {
            perform(List.of(best), ActionKind.SET_SURVIVOR, ActionKind.CRASH, ActionKind.START);
        }
        return advised;
    }

    /** Restores the latest backup, or creates an empty cluster if there is none. */
    private boolean startOver() {
        // The cluster could also be recovered from a copy on a spare node, but the operator keeps the intended members.
        boolean wipe = !select(node -> says(node, "move the storage of all nodes aside")
                        || (!intended.contains(node.pid()) && says(node, "omnipaxos.recovery.survivor=")))
                .isEmpty();
        if (!wipe
                && select(node -> says(node, "omnipaxos.recovery.restore-from") || says(node, "the same backup file"))
                        .isEmpty()) {
            return false;
        }
        List<SimulatedNode> all = select(node -> true);

        all.forEach(node -> simulation.perform(Action.at(0, ActionKind.SET_BOOTSTRAP, node.pid(), 1)));
        perform(select(node -> intended.contains(node.pid())), ActionKind.SET_RESTORE);
        perform(all, ActionKind.CRASH, wipe ? ActionKind.WIPE : ActionKind.START);
        return true;
    }

    private void perform(List<SimulatedNode> nodes, ActionKind... kinds) {
        for (ActionKind kind : kinds) {
            nodes.forEach(node -> simulation.perform(Action.at(0, kind, node.pid())));
        }
    }

    private List<SimulatedNode> select(Predicate<SimulatedNode> condition) {
        return simulation.nodes().stream().filter(condition).toList();
    }

    private static boolean says(SimulatedNode node, String text) {
        ClusterStatus status = status(node);
        return (status.advice() + " " + status.conflict()).contains(text);
    }

    private static boolean inSameCluster(SimulatedNode one, SimulatedNode other) {
        return Objects.equals(status(one).identity(), status(other).identity());
    }

    private static ClusterStatus status(SimulatedNode node) {
        return node.node().clusterStatus();
    }
}
