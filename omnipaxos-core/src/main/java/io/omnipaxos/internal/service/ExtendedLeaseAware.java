package io.omnipaxos.internal.service;

/** A session log whose leader can hold an extended lease. A session outlasts such a leader's crash only if it was renewed just before. */
public interface ExtendedLeaseAware {

    /** Thread-safe. */
    boolean followsExtendedLease();
}
