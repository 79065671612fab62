package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Quorums;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster at one moment.
 *
 * @param at milliseconds from the beginning
 * @param nodes by pid
 * @param cuts directions in which nothing goes, each as two pids
 * @param quorums of the newest configuration
 * @param reason why a node leads, or why none does
 */
record Frame(long at, List<Node> nodes, List<List<Long>> cuts, Quorums quorums, String reason) {

    /**
     * A node.
     *
     * @param state starting, up, paused or down
     * @param believes whether its election says that it leads
     * @param leads whether it holds the lease and may act
     * @param waited the part of its present wait that is over
     * @param phase of replication
     * @param number of the promised ballot: the term or epoch in elections with votes
     * @param newestNumber of the highest ballot or term that it has adopted, even if it could not promise it yet
     * @param owner of the promised ballot, 0 if there is none
     * @param vote whether that promise is a vote
     * @param leader that it knows, null if it knows none
     */
    record Node(
            long pid,
            String state,
            boolean believes,
            boolean leads,
            double waited,
            String phase,
            long number,
            long newestNumber,
            long owner,
            boolean vote,
            @Nullable Long leader,
            long accepted,
            long decided) {}
}
