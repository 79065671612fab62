package io.omnipaxos.node;

import io.omnipaxos.apply.Services;
import io.omnipaxos.backup.Backup;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.tenure.Observations;
import io.omnipaxos.transport.MessageCounts;
import io.omnipaxos.transport.PeerConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** A log between the start and the end of its node: OmniPaxos among peers, or tables in a database. Thread-safe. */
interface RunningLog {

    /** Starts the threads' work. */
    void begin();

    /**
     * Stops everything, and waits for it within bounds.
     *
     * @param leaseNeeded whether work under a name or lock may still be running, so that the session must expire by itself
     */
    void end(boolean leaseNeeded);

    SessionLog sessions();

    Observations observations();

    /** Called on the loop's thread, which does nothing afterwards. */
    void failed(String reason, Throwable cause);

    /** Marks local data, if there is any, as diverged from that of the other nodes. */
    default void condemnStorage(String reason) {}

    void stand(boolean stands);

    /** Completes once a draining leader no longer needs this node. */
    default CompletableFuture<Void> leaderDrained() {
        return CompletableFuture.completedFuture(null);
    }

    /** Completes once the names and locks of nodes that shut down together no longer need this node. */
    default CompletableFuture<Void> sessionsDrained() {
        return CompletableFuture.completedFuture(null);
    }

    /** Appends go through the feature levels. */
    FeatureLevels features();

    CompletableFuture<Long> readBarrier();

    CompletableFuture<Long> snapshot();

    CompletableFuture<Backup> backup();

    CompletableFuture<ClusterConfiguration> reconfigure(ReconfigurationRequest request);

    CommitStream commits();

    boolean isInSync();

    ClusterStatus clusterStatus();

    SnapshotStatus snapshotStatus();

    /** Leaves nothing open if it fails. */
    interface Opener {

        RunningLog open(Node node);
    }

    /** Opens a log, and reports on its peers before and after it runs. */
    interface Source {

        /** Acquires what the log needs. If this fails, the node can be started again. */
        Opener prepare();

        /** Names the way in which a leader is chosen. */
        String election();

        MessageCounts messages();

        Map<Long, PeerConnection> connections();
    }

    /**
     * What a log gets from its node.
     *
     * @param broken called once, on the loop's thread, when the log has stopped itself
     */
    record Node(
            NodeSettings settings,
            Host host,
            NodeView view,
            ClusterLeadership leadership,
            Services services,
            List<NodeObserver> observers,
            BiConsumer<RunningLog, Throwable> broken) {}
}
