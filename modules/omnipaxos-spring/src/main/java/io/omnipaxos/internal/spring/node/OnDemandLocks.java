package io.omnipaxos.internal.spring.node;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Locks that prepare their log before each request. */
public final class OnDemandLocks implements FencedLocks {

    private final FencedLocks locks;
    private final Runnable prepare;

    /** @param prepare throws {@link AppendException} if the log is unavailable */
    public OnDemandLocks(FencedLocks locks, Runnable prepare) {
        this.locks = locks;
        this.prepare = prepare;
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        prepare(key);
        return locks.tryLock(key, timeout, keepUntil);
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        try {
            prepare(key);
        } catch (LockException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
        return locks.acquire(key, timeout, keepUntil);
    }

    private void prepare(String key) {
        try {
            prepare.run();
        } catch (AppendException unavailable) {
            throw new LockException(
                    LockException.Reason.UNAVAILABLE,
                    "Lock '" + key + "' was not acquired: " + unavailable.getMessage(),
                    unavailable);
        }
    }
}
