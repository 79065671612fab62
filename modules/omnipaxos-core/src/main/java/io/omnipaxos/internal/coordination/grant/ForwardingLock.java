package io.omnipaxos.internal.coordination.grant;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** A handle of another lock. Subclasses decide what a release means. */
public abstract class ForwardingLock implements GrantedLock {

    protected final FencedLock lock;

    protected ForwardingLock(FencedLock lock) {
        this.lock = lock;
    }

    @Override
    public String key() {
        return lock.key();
    }

    @Override
    public void workCancelled() {
        if (lock instanceof GrantedLock granted) {
            granted.workCancelled();
        }
    }

    @Override
    public long fencingToken() {
        return lock.fencingToken();
    }

    @Override
    public LeaseState leaseState() {
        return lock.leaseState();
    }

    @Override
    public Admission.Scope bind() {
        return lock.bind();
    }

    @Override
    public Admission.Scope bindToken() {
        return GrantedLock.bindTokenOf(lock);
    }

    @Override
    public CompletableFuture<Boolean> keepUntil(Instant instant) {
        return lock.keepUntil(instant);
    }

    @Override
    public boolean releaseAfter(Duration delay) {
        return lock.releaseAfter(delay);
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
