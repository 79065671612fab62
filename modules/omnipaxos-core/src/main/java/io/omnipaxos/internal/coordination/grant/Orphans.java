package io.omnipaxos.internal.coordination.grant;

/** Implemented by locks that can tell a key that a failed process has left from one that is kept on purpose. */
public interface Orphans {

    /** Returns whether a key is kept although its last holder never released it, as far as this node has seen. */
    boolean isOrphaned(String key);
}
