package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.simulation.SimulatedNode;
import io.omnipaxos.simulation.Simulation;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The state of a simulated node that an {@link Explanation} is derived from.
 *
 * @param reached the running members to which both directions of the link work, including this node; empty unless this node is a
 *     running member
 * @param quorum how many nodes it needs: a write quorum once it is prepared or holds the lease, otherwise a read quorum
 * @param hasVote whether it takes part in decisions
 * @param isPrepared whether it is elected and has completed the prepare phase of its ballot
 * @param leader the ballot that its election considers to be leading, or {@link Ballot#NONE}
 * @param candidateTerm the term in which it requests votes, or 0
 * @param grantee the node to which it has granted a lease that still runs, or 0
 * @param stored its promise and its log
 */
record NodeFacts(
        long pid,
        Condition condition,
        List<Long> reached,
        int quorum,
        boolean hasVote,
        boolean isPrepared,
        boolean holdsLease,
        Ballot leader,
        long candidateTerm,
        long grantee,
        DurableState stored) {

    /** As in Raft, the ballot in which a log was accepted counts before its length. */
    private static final Comparator<DurableState> OLDER_LOG_FIRST =
            Comparator.comparing(DurableState::acceptedRound).thenComparingLong(DurableState::acceptedIndex);

    /** The state of a node's process. */
    enum Condition {
        RUNNING,
        PAUSED,
        /** The process exists, but its node has stopped, for example after a disk failure. */
        STOPPED,
        DOWN
    }

    /** Reads all nodes, in the order of their pids. */
    static List<NodeFacts> of(Simulation simulation, Believers believers) {
        List<Long> running = simulation.nodes().stream()
                .filter(node -> conditionOf(node) == Condition.RUNNING)
                .map(SimulatedNode::pid)
                .toList();
        return simulation.nodes().stream()
                .map(node -> node.isUp() ? up(node, linked(node.pid(), running, simulation), believers) : down(node))
                .toList();
    }

    private static List<Long> linked(long pid, List<Long> running, Simulation simulation) {
        return running.stream()
                .filter(other -> other == pid || !(simulation.isCut(pid, other) || simulation.isCut(other, pid)))
                .toList();
    }

    private static NodeFacts up(SimulatedNode node, List<Long> linked, Believers believers) {
        long pid = node.pid();
        NodeStatus status = node.node().status();
        List<Long> members =
                linked.stream().filter(status.configuration()::contains).toList();
        Quorums quorums = status.configuration().quorums();
        // Just after an election, the status still has the phase of the former ballot.
        boolean isPrepared = believers.believesToLead(pid)
                && status.promise().equals(believers.leaderOf(pid))
                && status.phase() == NodeStatus.Phase.ACCEPT;
        return new NodeFacts(
                pid,
                conditionOf(node),
                members.contains(pid) ? members : List.of(),
                isPrepared || node.isLeader() ? quorums.write() : quorums.read(),
                status.withoutVote() == null,
                isPrepared,
                node.isLeader(),
                believers.leaderOf(pid),
                believers.candidateTerm(pid),
                Objects.requireNonNullElse(node.grantedBallot(), Ballot.NONE).pid(),
                node.durableState());
    }

    private static NodeFacts down(SimulatedNode node) {
        return new NodeFacts(
                node.pid(), Condition.DOWN, List.of(), 0, false, false, false, Ballot.NONE, 0, 0, node.durableState());
    }

    private static Condition conditionOf(SimulatedNode node) {
        if (!node.isUp()) {
            return Condition.DOWN;
        }
        if (node.isPaused()) {
            return Condition.PAUSED;
        }
        return node.node().status().state() == NodeStatus.State.RUNNING ? Condition.RUNNING : Condition.STOPPED;
    }

    boolean isRunning() {
        return condition == Condition.RUNNING;
    }

    /** Whether it considers itself the leader, regardless of the lease. */
    boolean isElected() {
        return leader.pid() == pid;
    }

    boolean reaches(NodeFacts other) {
        return reached.contains(other.pid);
    }

    boolean reachesQuorum() {
        return isRunning() && reached.size() >= quorum;
    }

    boolean isBehind(NodeFacts other) {
        return OLDER_LOG_FIRST.compare(stored, other.stored) < 0;
    }

    Ballot promise() {
        return stored.promise();
    }
}
