package io.omnipaxos.node;

import io.omnipaxos.backup.BackupSource;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Controls how a node creates a cluster: empty, from a backup, or from its own storage after the quorum is lost.
 *
 * @param allowed whether a node with an empty storage may take part in creating an empty cluster
 * @param discoveryTimeouts for how many election timeouts after its start a node waits for configured peers that do not
 *     respond, before it continues without them
 * @param restoreFrom the backup to create the cluster from; ignored unless the storages of all nodes are empty
 * @param survivor the {@linkplain ClusterStatus#survivorId() survivor id} of the node to recover the cluster from; all other
 *     nodes only refrain from creating an empty cluster
 * @param minimumToken a restored or recovered cluster issues only fencing tokens above this value
 * @param needsAllMembers whether an empty cluster is created only after all members have responded, however long that takes. Otherwise,
 *     empty nodes can create a second cluster while the nodes with the data are down
 */
public record BootstrapSettings(
        boolean allowed,
        int discoveryTimeouts,
        @Nullable BackupSource restoreFrom,
        @Nullable String survivor,
        long minimumToken,
        boolean needsAllMembers) {

    /** The highest minimum token. It leaves room below 2^53, up to which JSON and Redis scripts represent integers exactly. */
    public static final long MAX_MINIMUM_TOKEN = 9_000_000_000_000_000L;

    /** Creates an empty cluster once all members are known to have none. */
    public static final BootstrapSettings DEFAULT = new BootstrapSettings(true, 10, null, null, 0, true);

    public BootstrapSettings {
        if (discoveryTimeouts < 0) {
            throw new IllegalArgumentException("The discovery time must not be negative, but is " + discoveryTimeouts);
        }
        if (minimumToken < 0 || minimumToken > MAX_MINIMUM_TOKEN) {
            throw new IllegalArgumentException(
                    "The minimum token must be between 0 and " + MAX_MINIMUM_TOKEN + ", but is " + minimumToken);
        }
        survivor = survivor == null ? null : survivor.strip().toLowerCase(Locale.ROOT);
        if (survivor != null && !survivor.matches("[0-9]+-[0-9a-f]{8}")) {
            throw new IllegalArgumentException(
                    "'" + survivor
                            + "' is not a survivor id such as 2-5f3a91c7. Start the surviving node without this setting, and copy the id from its log or from cluster.survivorId at its endpoint");
        }
    }

    /** Returns these settings without the permission to create an empty cluster. */
    public BootstrapSettings withoutCreation() {
        return new BootstrapSettings(false, discoveryTimeouts, restoreFrom, survivor, minimumToken, needsAllMembers);
    }

    /** Returns these settings for a trial, in which a quorum may create a cluster without the other members. */
    public BootstrapSettings withQuorum() {
        return new BootstrapSettings(allowed, discoveryTimeouts, restoreFrom, survivor, minimumToken, false);
    }
}
