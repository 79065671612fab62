package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.support.concurrent.LoopThread;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.ReconfigurationRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Orders the commands of a node and grants its leadership: OmniPaxos among peers, or tables in a database. A log reports to the
 * {@link NodeRuntime} that opened it. Thread-safe, unless a method says otherwise.
 *
 * <p>A new log gets a factory method in {@code OmniPaxosNode}, and must pass {@code SessionLogContract} and
 * {@code LeadershipContract}.
 */
public interface Log extends ClusterLeadership.Protocol {

    /** Returns the loop, which owns the state of the leadership. */
    LoopThread loop();

    LogApplier applier();

    SessionLog sessions();

    void start();

    /**
     * Registers a command with the {@linkplain NodeRuntime#appends() pending appends}, and proposes it.
     *
     * @throws AppendException if the command is refused
     */
    CompletableFuture<Committed> propose(byte[] payload, long token);

    /**
     * Registers a read with the {@linkplain NodeRuntime#reads() pending reads}, and requests its index.
     *
     * @throws AppendException if the read is refused
     */
    CompletableFuture<Long> requestRead();

    void setCandidate(boolean candidate);

    CompletableFuture<ClusterConfiguration> reconfigure(ReconfigurationRequest request);

    boolean isInSync();

    /** Returns whether commands and session renewals pass through the cluster's leader. */
    default boolean needsLeader() {
        return true;
    }

    ClusterStatus clusterStatus();

    /** Completes once a draining leader no longer needs this node. */
    default CompletableFuture<Void> leaderDrained() {
        return CompletableFuture.completedFuture(null);
    }

    /** Completes once the names and locks of nodes that shut down together no longer need this node. */
    default CompletableFuture<Void> sessionsDrained() {
        return CompletableFuture.completedFuture(null);
    }

    /** Marks local data, if there is any, as diverged from that of the other nodes. */
    default void condemnStorage(String reason) {}

    /** Ends the log's own pending calls and work, after the loop has stopped or failed. Does not block, and can be repeated. */
    void abort(String reason);

    /**
     * Leaves the cluster, after {@link #abort}.
     *
     * @param leaseNeeded whether work under a name or lock may still be running, so that the session must expire by itself
     */
    void disconnect(boolean leaseNeeded);

    /** Releases the storage, once the runtime's threads no longer use it. */
    void close();

    /** Opens a log, and reports on it before, while and after it runs. */
    interface Source {

        /** Acquires what the log needs. If this fails, the node can be started again. */
        Opener prepare();

        /** Returns the status. A node is running if it has started, and has neither stopped nor failed. */
        LogStatus status(boolean running);
    }

    /** Leaves nothing open if it fails. */
    interface Opener {

        NodeRuntime open(NodeContext node);
    }

    /**
     * What the runtime must know before it opens a log.
     *
     * @param boot identifies this start in the ids of commands
     * @param resend when a call that was refused or has no response is sent again
     * @param lostAfter when a command that was sent to a known leader counts as lost
     * @param leaderWait how long a call waits for a leader
     */
    record Parameters(
            long boot, FeatureLevels.Members members, Duration resend, Duration lostAfter, Duration leaderWait) {}
}
