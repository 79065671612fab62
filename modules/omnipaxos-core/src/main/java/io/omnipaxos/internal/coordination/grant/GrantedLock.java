package io.omnipaxos.internal.coordination.grant;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;

/** What guarded methods need of a lock beyond its public methods. */
public interface GrantedLock extends FencedLock {

    /** Precedes the release after a cancellation. A reactive transaction of the cancelled work may still be rolling back or committing. */
    default void workCancelled() {}

    /** As {@link #bind()}, but leaves the fencing of transactions to the caller. */
    default Admission.Scope bindToken() {
        return bind();
    }

    static Admission.Scope bindTokenOf(FencedLock lock) {
        return lock instanceof GrantedLock granted ? granted.bindToken() : lock.bind();
    }
}
