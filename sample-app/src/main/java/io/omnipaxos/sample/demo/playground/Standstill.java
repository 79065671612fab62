package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.node.ElectionAlgorithm;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects that the keep-alives of leaders that cannot act prevent every further election. Only Raft and epoch voting get
 * there: in the other elections, such a leader steps down.
 */
final class Standstill {

    /** Before this part of its timeout is over, a node receives the next keep-alive in time. */
    private static final double SAFE_WAIT = 0.5;

    private final ElectionAlgorithm algorithm;
    private final List<NodeFacts> voters;

    Standstill(ElectionAlgorithm algorithm, List<NodeFacts> nodes) {
        this.algorithm = algorithm;
        this.voters = nodes.stream()
                .filter(node -> node.isRunning() && node.hasVote())
                .toList();
    }

    /** Whether no node that reaches a quorum will ever leave its term. */
    boolean lasts() {
        if (algorithm != ElectionAlgorithm.RAFT && algorithm != ElectionAlgorithm.EPOCH) {
            return false;
        }
        // A node without a leader raises the term, and so does every node that receives its messages.
        List<NodeFacts> restless = new ArrayList<>(
                voters.stream().filter(node -> !staysInTerm(node)).toList());
        for (int i = 0; i < restless.size(); i++) {
            restless.addAll(voters.stream()
                    .filter(restless.get(i)::sendsTo)
                    .filter(node -> !restless.contains(node))
                    .toList());
        }
        return restless.stream().noneMatch(NodeFacts::reachesQuorum);
    }

    private boolean staysInTerm(NodeFacts node) {
        return node.waited() < SAFE_WAIT
                && voters.stream().anyMatch(leader -> leader.keepsAlive(node))
                && voters.stream().noneMatch(other -> other.rejects(node.leader()) && tellsTerm(other, node));
    }

    /** Followers send nothing by themselves, but in Raft they reply to an outdated leader. */
    private boolean tellsTerm(NodeFacts sender, NodeFacts receiver) {
        return sender.isElected()
                ? sender.sendsTo(receiver)
                : algorithm == ElectionAlgorithm.RAFT && receiver.isElected() && receiver.reaches(sender);
    }
}
