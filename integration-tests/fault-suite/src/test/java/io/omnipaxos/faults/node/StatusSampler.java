package io.omnipaxos.faults.node;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.node.NodeStatus;

/** Records what a node in embedded mode reports about its cluster. */
public record StatusSampler(RestartableNode node, Recorder recorder) implements Workload.Step {

    /** The state of a node that knows no leader. */
    public static final String LEADERLESS = "LEADERLESS";

    /** The state of a node that has no vote, because it is not a member. */
    public static final String NOT_A_MEMBER = "NOT_A_MEMBER";

    @Override
    public void run() {
        long start = System.nanoTime();
        NodeStatus status = node.status().orElseThrow();
        recorder.record(Kind.MEMBERS, status.configuration().nodes().toString().replace(" ", ""), 0, start);
        if (status.leader() == null && status.leaderless() != null) {
            recorder.record(Kind.STATE, LEADERLESS, 0, start);
        }
        if (status.withoutVote() != null && status.withoutVote().contains("not a member")) {
            recorder.record(Kind.STATE, NOT_A_MEMBER, 0, start);
        }
    }
}
