package io.omnipaxos.internal.workload;

import io.omnipaxos.cluster.ClusterConfiguration;
import org.jspecify.annotations.Nullable;

/** What a node's work and properties ask of its replica. The lease and the log are safe with any answers. Called within a step. */
public interface Workload {

    /** Asks for nothing. */
    Workload NONE = new Workload() {};

    /** Implemented by a replica's election factory, so that the replica's public constructors do not expose this type. */
    interface Provider {

        Workload workload();
    }

    static Workload of(Object part) {
        return part instanceof Provider provider ? provider.workload() : NONE;
    }

    /** Returns the duration of an extended lease, which never changes, or 0 if the lease is never extended. */
    default long extendedLeaseNanos() {
        return 0;
    }

    /** Returns {@code Timings.graceAfter}. */
    default long graceNanos(long requestedLeaseNanos) {
        return 0;
    }

    /** Returns whether the lease of a member without peers may be unlimited. Never changes. */
    default boolean allowsUnlimitedLease() {
        return false;
    }

    default boolean needsExtendedLease() {
        return false;
    }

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
