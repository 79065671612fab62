package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.coordination.grant.ForwardingLock;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lends the lock of a call to its reentrant calls. They get it one at a time, because the branches of a reactive call can run in
 * parallel. The lock is released when its owner and all of them have ended. Thread-safe.
 */
final class SharedLock implements FencedLocks {

    private final FencedLock lock;
    private final FencedLocks source;
    private final Deque<CompletableFuture<Optional<FencedLock>>> waiting = new ArrayDeque<>(1);

    private boolean lent;
    private boolean ownerEnded;

    /** @param source serves the requests that arrive after the owner has ended */
    SharedLock(FencedLock lock, FencedLocks source) {
        this.lock = lock;
        this.source = source;
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        synchronized (this) {
            if (!ownerEnded) {
                return lend(timeout);
            }
        }
        return source.acquire(key, timeout, keepUntil);
    }

    private CompletableFuture<Optional<FencedLock>> lend(Duration timeout) {
        if (!lent) {
            lent = true;
            return CompletableFuture.completedFuture(Optional.of(new Loan()));
        }
        if (timeout.isZero()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<FencedLock>> request = new CompletableFuture<>();
        waiting.removeIf(CompletableFuture::isDone);
        waiting.add(request);
        CompletableFuture<Boolean> timer = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        var _ = request.whenComplete((lock, failure) -> timer.cancel(false));
        // The application's continuations must not run on the JVM's shared timer.
        var _ = timer.thenRunAsync(() -> request.complete(Optional.empty()));
        return request;
    }

    synchronized boolean isLent() {
        return lent;
    }

    /** Returns whether this is the lock of an enclosing call. */
    static boolean isLoan(FencedLock lock) {
        return lock instanceof Loan;
    }

    /** Returns whether the owner must release the lock. Otherwise the last reentrant call does. */
    synchronized boolean endOwner() {
        ownerEnded = true;
        return !lent;
    }

    /** Returns whether the caller must release the lock. */
    private boolean passOn() {
        while (true) {
            CompletableFuture<Optional<FencedLock>> next;
            synchronized (this) {
                next = waiting.poll();
                if (next == null) {
                    lent = false;
                    return ownerEnded;
                }
            }
            if (next.complete(Optional.of(new Loan()))) {
                return false;
            }
        }
    }

    private final class Loan extends ForwardingLock {

        private final AtomicBoolean returned = new AtomicBoolean();

        Loan() {
            super(SharedLock.this.lock);
        }

        @Override
        public boolean isHeld() {
            return !returned.get() && lock.isHeld();
        }

        @Override
        public LeaseState leaseState() {
            return returned.get() ? LeaseState.ENDED : lock.leaseState();
        }

        @Override
        public CompletableFuture<Boolean> release() {
            boolean held = leaseState() == LeaseState.HELD;
            return returned.compareAndSet(false, true) && passOn()
                    ? lock.release()
                    : CompletableFuture.completedFuture(held);
        }
    }
}
