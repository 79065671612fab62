package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.replica.ReplicaStatus;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Tells an operator how an embedded cluster regains its leader. */
final class ClusterAdvice {

    static final String STORAGE_HANGS =
            "A write to the storage of this node does not complete. Check its volume; the node continues when the write returns";

    private static final String FIRST_START =
            "In a new cluster, this is normal until the other nodes have started. Otherwise, check their volumes and the network";

    private static final String QUORUM_RESPONDS =
            "A quorum responds, so keep the storage of all nodes. If other nodes have a leader, check peers[].error at the endpoint, and whether"
                    + " another process has the same pid, as on a cloned machine: stop the one that is not at the URL in omnipaxos.peers";

    private ClusterAdvice() {}

    /**
     * What a node without a leader advises.
     *
     * @param text for its status
     * @param logged for its log, which omits the recovery while waiting is normal
     */
    record Advice(String text, Level level, String logged) {

        static Advice warning(String text) {
            return new Advice(text, Level.WARN, text);
        }
    }

    private static boolean isReplaced(long pid, ReplicaStatus replica) {
        return replica.phase() == ReplicaStatus.Phase.LEARNING
                && replica.configuration().contains(pid);
    }

    /** @param membership what a pending membership change waits for, or null */
    static ClusterStatus status(
            long pid,
            UUID storage,
            ReplicaView view,
            boolean storageHangs,
            Predicate<ReplicaStatus> quorumResponds,
            @Nullable String membership) {
        ReplicaStatus replica = view.status();
        Clearance clearance = view.clearance();
        if (replica == null || clearance == null) {
            return ClusterStatus.NONE;
        }
        ClusterIdentity identity = view.node().clusterIdentity();
        Advice leaderless = storageHangs || view.leader() == null
                ? ofLeaderless(pid, storage, view, storageHangs, quorumResponds)
                : null;
        return new ClusterStatus(
                identity,
                survivorId(pid, storage, replica, identity),
                clearance.conflict(),
                leaderless == null ? membership : leaderless.text());
    }

    private static @Nullable String survivorId(
            long pid, UUID storage, ReplicaStatus replica, @Nullable ClusterIdentity identity) {
        return replica.acceptedIndex() == 0 ? null : Restoration.survivorId(pid, storage, identity);
    }

    /** Returns null until the replica has started. */
    static @Nullable Advice ofLeaderless(
            long pid, UUID storage, ReplicaView view, boolean storageHangs, Predicate<ReplicaStatus> quorumResponds) {
        ReplicaStatus replica = view.status();
        Clearance clearance = view.clearance();
        if (replica == null || clearance == null) {
            return null;
        }
        if (storageHangs) {
            return Advice.warning(STORAGE_HANGS);
        }
        ClusterIdentity identity = view.node().clusterIdentity();
        String survivorId = survivorId(pid, storage, replica, identity);
        boolean empty = identity == null && survivorId == null;
        String restriction = clearance.reason();
        if (restriction != null) {
            boolean normal = empty && clearance.level() == Clearance.Level.DISCOVERING;
            return new Advice(restriction, normal ? Level.INFO : Level.WARN, restriction);
        }
        if ((!empty || isReplaced(pid, replica)) && quorumResponds.test(replica)) {
            return Advice.warning(QUORUM_RESPONDS);
        }
        boolean restored =
                identity != null && identity.baseIndex() > 0 && replica.acceptedIndex() == identity.baseIndex();
        String first = restored
                ? "The state is restored. A leader is elected when "
                        + replica.configuration().quorums().read() + " of the nodes "
                        + replica.configuration().nodes()
                        + " have it: start the others. Empty their storage first only if it predates the restore or recovery. "
                : "Check that all nodes have their volumes and reach each other, and start any that are down. A StatefulSet starts them at once only with podManagementPolicy Parallel. ";
        if (empty) {
            String restore = "If all data is lost, start the nodes with omnipaxos.recovery.restore-from";
            return isReplaced(pid, replica)
                    ? Advice.warning(first + "If no node has data, move the storage of all nodes aside. " + restore)
                    : new Advice(FIRST_START + ". " + restore, Level.INFO, FIRST_START);
        }
        String recover =
                "accept the loss of writes that only the other nodes have, and restart this node with omnipaxos.recovery.survivor="
                        + survivorId;
        if (survivorId == null || replica.phase() == ReplicaStatus.Phase.LEARNING) {
            return Advice.warning(first
                    + "If the quorum is lost permanently, set omnipaxos.recovery.survivor as advised by a node that kept its storage. If there is none, "
                    + (survivorId == null
                            ? "move the storage of all nodes aside and set omnipaxos.recovery.restore-from"
                            : "or its decided index is below " + replica.decidedIndex() + ", " + recover));
        }
        return Advice.warning(first
                + "If the quorum is lost permanently, and no other surviving node has a higher decided index than "
                + replica.decidedIndex() + ", " + recover);
    }
}
