package io.omnipaxos.node;

import io.omnipaxos.cluster.ClusterIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a node belongs to, and what an operator has to do about it.
 *
 * @param identity null until the cluster is bootstrapped, or all members of an older cluster are updated
 * @param survivorId selects this node's storage for a {@linkplain BootstrapSettings#survivor() quorum recovery}; null if the
 *     storage is empty
 * @param conflict describes peers with another cluster identity or initial configuration; null if there are none
 * @param advice the step that restores a leader or completes a membership change; null if none is needed
 */
public record ClusterStatus(
        @Nullable ClusterIdentity identity,
        @Nullable String survivorId,
        @Nullable String conflict,
        @Nullable String advice) {

    /** The status of a node that is not running. */
    public static final ClusterStatus NONE = new ClusterStatus(null, null, null, null);
}
