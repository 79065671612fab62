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
 * @param receivers the running members at which its messages arrive, including this node; empty unless this node is a running
 *     member
 * @param reached the receivers whose messages arrive here too
 * @param quorum how many nodes it needs: a write quorum once it is prepared or holds the lease, otherwise a read quorum
 * @param hasVote whether it takes part in decisions
 * @param isInStep whether it has completed the prepare phase of its leader's ballot, which may be its own
 * @param hasWon whether its present process was elected in the ballot that it has promised
 * @param leader the ballot that its election considers to be leading, or {@link Ballot#NONE}
 * @param newest the highest ballot or term that it has promised or adopted
 * @param waited the part of its timeout that is over
 * @param candidateTerm the term in which it requests votes, or 0
 * @param grantee the node to which it has granted a lease that still runs, or 0
 * @param stored its promise and its log
 */
record NodeFacts(
        long pid,
        Condition condition,
        List<Long> receivers,
        List<Long> reached,
        int quorum,
        boolean hasVote,
        boolean isInStep,
        boolean hasWon,
        boolean holdsLease,
        Ballot leader,
        Ballot newest,
        double waited,
        long candidateTerm,
        long grantee,
        DurableState stored) {

    /** As in Raft, the ballot in which a log was accepted counts before its length. */
    private static final Comparator<DurableState> OLDER_LOG_FIRST =
            Comparator.comparing(DurableState::acceptedRound).thenComparingLong(DurableState::acceptedIndex);

    /** The state of a node's process. */
    enum Condition {
        /** The run has not begun yet. */
        STARTING,
        RUNNING,
        PAUSED,
        /** The process exists, but its node has stopped, for example after a disk failure. */
        STOPPED,
        DOWN
    }

    /** Reads all nodes, in the order of their pids. */
    static List<NodeFacts> of(Simulation simulation, Believers believers) {
        List<Long> running = simulation.nodes().stream()
                .filter(node -> conditionOf(node, simulation) == Condition.RUNNING)
                .map(SimulatedNode::pid)
                .toList();
        return simulation.nodes().stream()
                .map(node -> node.isUp() ? up(node, running, simulation, believers) : down(node, simulation))
                .toList();
    }

    private static NodeFacts up(SimulatedNode node, List<Long> running, Simulation simulation, Believers believers) {
        long pid = node.pid();
        NodeStatus status = node.node().status();
        List<Long> members =
                running.stream().filter(status.configuration()::contains).toList();
        List<Long> receivers = members.stream()
                .filter(other -> members.contains(pid) && (other == pid || !simulation.isCut(pid, other)))
                .toList();
        Quorums quorums = status.configuration().quorums();
        Ballot leader = believers.leaderOf(pid);
        // Just after an election, the status still has the phase of the former ballot.
        boolean isInStep = status.promise().equals(leader) && status.phase() == NodeStatus.Phase.ACCEPT;
        return new NodeFacts(
                pid,
                conditionOf(node, simulation),
                receivers,
                receivers.stream()
                        .filter(other -> other == pid || !simulation.isCut(other, pid))
                        .toList(),
                (isInStep && leader.pid() == pid) || node.isLeader() ? quorums.write() : quorums.read(),
                status.withoutVote() == null,
                isInStep,
                believers.hasWon(pid, node.durableState().promise()),
                node.isLeader(),
                leader,
                Ballot.max(node.durableState().promise(), believers.newest(pid)),
                believers.waited(pid),
                believers.candidateTerm(pid),
                Objects.requireNonNullElse(node.grantedBallot(), Ballot.NONE).pid(),
                node.durableState());
    }

    private static NodeFacts down(SimulatedNode node, Simulation simulation) {
        return new NodeFacts(
                node.pid(),
                conditionOf(node, simulation),
                List.of(),
                List.of(),
                0,
                false,
                false,
                false,
                false,
                Ballot.NONE,
                Ballot.NONE,
                0,
                0,
                0,
                node.durableState());
    }

    static Condition conditionOf(SimulatedNode node, Simulation simulation) {
        if (!node.isUp()) {
            return simulation.now().isZero() ? Condition.STARTING : Condition.DOWN;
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

    /** Whether it has moved on to a higher ballot or term, so that it refuses this one. */
    boolean rejects(Ballot ballot) {
        return newest.isAbove(ballot);
    }

    /** Whether it is elected, and its messages arrive at a node that accepts it as the leader. */
    boolean keepsAlive(NodeFacts other) {
        return isElected() && sendsTo(other) && other.leader.equals(leader) && !other.rejects(leader);
    }

    boolean sendsTo(NodeFacts other) {
        return receivers.contains(other.pid);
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
