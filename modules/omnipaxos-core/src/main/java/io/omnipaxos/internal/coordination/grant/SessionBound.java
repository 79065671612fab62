package io.omnipaxos.internal.coordination.grant;

/** A lock that can tell why it has ended. */
public interface SessionBound {

    /** Returns whether the lock has ended with its session or log before its holder or an operator released it. Thread-safe. */
    boolean wasLostWithSession();
}
