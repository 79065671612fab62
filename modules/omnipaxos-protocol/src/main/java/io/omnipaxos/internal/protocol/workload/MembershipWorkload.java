package io.omnipaxos.internal.protocol.workload;

import io.omnipaxos.cluster.ClusterConfiguration;
import org.jspecify.annotations.Nullable;

/** What a node's work and properties ask of membership changes. */
public interface MembershipWorkload {

    MembershipWorkload NONE = new MembershipWorkload() {};

    /**
     * Returns whether a membership change that is ready may end the leadership now. Asked with each input until it may.
     *
     * @param requested false if the replica has begun the change by itself
     */
    default boolean allowsReconfiguration(boolean requested) {
        return true;
    }

    /** Returns whether this node's settings may describe a later configuration than the first. Never changes. */
    default boolean reconfiguresFromPeers() {
        return false;
    }

    /** Returns the next configuration while the nodes' properties agree on one, or null. */
    default @Nullable ClusterConfiguration agreedConfiguration() {
        return null;
    }

    /** Returns the highest id with which a node's properties have asked for a configuration, or 0. */
    default long highestConfiguredId() {
        return 0;
    }

    /** Starts the drain timeout of a membership change that has put it off. */
    default void stopWaiting() {}

    /** Returns whether the application of a peer is shutting down. */
    default boolean isStopping(long pid) {
        return false;
    }
}
