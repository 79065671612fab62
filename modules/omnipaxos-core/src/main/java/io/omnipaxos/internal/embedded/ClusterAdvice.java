package io.omnipaxos.internal.embedded;

import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.replica.Clearance;
import io.omnipaxos.replica.ReplicaStatus;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Tells an operator how an embedded cluster regains its leader. */
final class ClusterAdvice {

    static final String STORAGE_HANGS =
            "A write to the storage of this node does not complete. Check its volume; the node continues when the write returns";

    private static final String FIRST_START =
            "In a new cluster, this is normal until the other nodes have started. Otherwise, check their volumes and the network";

    private ClusterAdvice() {}

    /** Returns what an empty node waits for if that is normal in a new cluster, and otherwise null. */
    static @Nullable String ofFirstStart(long pid, ReplicaView view) {
        ReplicaStatus replica = view.status();
        Clearance clearance = view.clearance();
        if (replica == null
                || clearance == null
                || replica.acceptedIndex() > 0
                || view.node().clusterIdentity() != null) {
            return null;
        }
        if (clearance.level() == Clearance.Level.DISCOVERING) {
            return clearance.reason();
        }
        return clearance.reason() == null && !isReplaced(pid, replica) ? FIRST_START : null;
    }

    private static boolean isReplaced(long pid, ReplicaStatus replica) {
        return replica.phase() == ReplicaStatus.Phase.LEARNING
                && replica.configuration().contains(pid);
    }

    /** @param membership what a pending membership change waits for, or null */
    static ClusterStatus status(
            long pid, UUID storage, ReplicaView view, boolean storageHangs, @Nullable String membership) {
        ReplicaStatus replica = view.status();
        Clearance clearance = view.clearance();
        if (replica == null || clearance == null) {
            return ClusterStatus.NONE;
        }
        ClusterIdentity identity = view.node().clusterIdentity();
        String survivorId = replica.acceptedIndex() == 0 ? null : Restoration.survivorId(pid, storage, identity);
        String advice = membership;
        if (storageHangs) {
            advice = STORAGE_HANGS;
        } else if (view.leader() == null) {
            advice = advice(pid, replica, clearance, identity, survivorId);
        }
        return new ClusterStatus(identity, survivorId, clearance.conflict(), advice);
    }

    private static String advice(
            long pid,
            ReplicaStatus replica,
            Clearance clearance,
            @Nullable ClusterIdentity identity,
            @Nullable String survivorId) {
        String restriction = clearance.reason();
        if (restriction != null) {
            return restriction;
        }
        boolean restored =
                identity != null && identity.baseIndex() > 0 && replica.acceptedIndex() == identity.baseIndex();
        String first = restored
                ? "The state is restored. A leader is elected when "
                        + replica.configuration().quorums().read() + " of the nodes "
                        + replica.configuration().nodes() + " have it: start the others with an empty storage. "
                : "Start the missing nodes, and check their volumes and the network. A StatefulSet starts them at once only with podManagementPolicy Parallel. ";
        if (identity == null && survivorId == null) {
            return (isReplaced(pid, replica)
                            ? first + "If no node has data, move the storage of all nodes aside. "
                            : FIRST_START + ". ")
                    + "If all data is lost, start the nodes with omnipaxos.recovery.restore-from";
        }
        String recover =
                "accept the loss of writes that only the other nodes have, and restart this node with omnipaxos.recovery.survivor="
                        + survivorId;
        if (survivorId == null || replica.phase() == ReplicaStatus.Phase.LEARNING) {
            return first
                    + "If the quorum is lost permanently, set omnipaxos.recovery.survivor as advised by a node that kept its storage. If there is none, "
                    + (survivorId == null
                            ? "move the storage of all nodes aside and set omnipaxos.recovery.restore-from"
                            : "or its decided index is below " + replica.decidedIndex() + ", " + recover);
        }
        return first + "If the quorum is lost permanently, and no other surviving node has a higher decided index than "
                + replica.decidedIndex() + ", " + recover;
    }
}
