package io.omnipaxos.internal.protocol.workload;

/** What a node's work asks of its lease. */
public interface LeaseWorkload {

    LeaseWorkload NONE = new LeaseWorkload() {};

    /** Returns the duration of the longest extended lease, which never changes, or 0 if the lease is never extended. */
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

    /** Returns the extended lease that is needed now, or 0. There must be few distinct values, because a leader tracks each of them. */
    default long neededLeaseNanos() {
        return 0;
    }
}
