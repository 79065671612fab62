package io.omnipaxos.internal.tenure;

import io.omnipaxos.lock.FencedLock;

/** A lock whose fencing token may be drawn only when the application reads it. */
public interface GrantedLock extends FencedLock {

    /** Returns the token under which the lock was granted. It rises only for each key, and reading it costs nothing. */
    long grantToken();

    static long tokenOf(FencedLock lock) {
        return lock instanceof GrantedLock granted ? granted.grantToken() : lock.fencingToken();
    }
}
