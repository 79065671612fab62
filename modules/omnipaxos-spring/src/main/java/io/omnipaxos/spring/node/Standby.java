package io.omnipaxos.spring.node;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes nodes out of the leader-only work. A node on standby hands over its leadership, names and keys, and takes none until it is resumed
 * or restarted, unless no other node can. It still votes, and serves locks and maps. Any node accepts these calls for any other.
 * Thread-safe.
 */
public interface Standby {

    /**
     * A node on standby.
     *
     * @param workLeft whether it holds no leadership, name or key, and runs no work under any
     */
    record Node(long pid, Instant since, boolean workLeft) {}

    /** Returns the pid of this node. */
    long ownPid();

    /**
     * Puts a node on standby. It waits for the runs of jobs, and other work gets the drain timeout, so neither must wait for the result. The call
     * can be repeated.
     *
     * @return completes with true once the work has left the node, or with false if some is still there after eight seconds; fails with
     *     {@link IllegalArgumentException} if the node is not a member, {@link IllegalStateException} if it is the last candidate, does
     *     not respond or is resumed meanwhile, or {@link io.omnipaxos.node.AppendException}
     */
    CompletableFuture<Boolean> begin(long pid);

    /**
     * Makes a node a candidate again. It has no effect on a node that is not on standby.
     *
     * @return completes when that is committed; fails with {@link IllegalArgumentException} if the node is not a member, or
     *     {@link io.omnipaxos.node.AppendException}
     */
    CompletableFuture<Void> resume(long pid);

    /** Returns the members that are on standby, by pid, as far as this node has applied the log. */
    List<Node> nodes();
}
