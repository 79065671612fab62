package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.coordination.grant.ForwardingLock;
import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.internal.spring.call.TokenFencing;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One granted lock. It is released when the application has closed its handle and all transactions that it protects have
 * completed. Its monitor is taken before that of a transaction.
 */
final class HeldLock {

    private final FencedLock lock;
    private final EarlierReads reads;
    private final Fencing fencing;
    private final Map<String, HeldLock> retained;
    private final EarlyReleaseWarning reactive;
    private final long reactiveEndedBefore = EarlyReleaseWarning.endedSoFar();
    private final long acquiredAt = LockingTransaction.lockAcquired();
    private final List<LockingTransaction> transactions = new ArrayList<>();

    private volatile @Nullable Handle open;
    private Instant keepUntil;
    private boolean expires;
    private boolean released;

    /** @param retained where the grant is listed while only transactions hold it */
    HeldLock(
            FencedLock lock,
            Instant keepUntil,
            EarlierReads reads,
            Map<String, HeldLock> retained,
            EarlyReleaseWarning reactive,
            Fencing fencing) {
        this.fencing = fencing;
        this.reads = reads;
        this.reactive = reactive;
        this.lock = lock;
        this.keepUntil = keepUntil;
        this.retained = retained;
    }

    FencedLock lock() {
        return lock;
    }

    EarlierReads reads() {
        return reads;
    }

    synchronized FencedLock open(@Nullable LockingTransaction transaction) {
        if (transaction != null) {
            protect(transaction);
        }
        Handle handle = new Handle();
        open = handle;
        return handle;
    }

    /** Returns null unless the lock {@linkplain #isRetainedFor is retained} for the thread. */
    synchronized @Nullable FencedLock reopen(Thread thread, @Nullable LockingTransaction transaction) {
        // The delay of the previous handle must not end this one.
        if (!isRetainedFor(thread) || (expires && !lock.releaseAfter(ChronoUnit.FOREVER.getDuration()))) {
            return null;
        }
        expires = false;
        retained.remove(lock.key(), this);
        return open(transaction);
    }

    /** Returns whether the lock is still held, and only for transactions of this thread. */
    synchronized boolean isRetainedFor(Thread thread) {
        return open == null
                && !released
                && lock.leaseState() != LeaseState.ENDED
                && transactions.stream().allMatch(transaction -> transaction.belongsTo(thread));
    }

    synchronized Duration remainingKeep() {
        Instant now = Instant.now();
        return keepUntil.isAfter(now) ? Duration.between(now, keepUntil) : Duration.ZERO;
    }

    private void protect(LockingTransaction transaction) {
        if (!transactions.contains(transaction) && transaction.add(this)) {
            transactions.add(transaction);
        }
    }

    /** Returns whether the caller must now release the lock. */
    synchronized boolean completed(LockingTransaction transaction) {
        transactions.remove(transaction);
        return endIfUnused();
    }

    private boolean endIfUnused() {
        released = open == null && transactions.isEmpty();
        if (released) {
            retained.remove(lock.key(), this);
        }
        return released;
    }

    /** The application's side of one acquisition. */
    private final class Handle extends ForwardingLock {

        /** The result of a release that waits for a transaction. */
        private volatile @Nullable Boolean deferred;

        private volatile boolean cancelled;

        /** Exists from the first {@link #bind()}. */
        private volatile @Nullable TokenFencing bound;

        Handle() {
            super(HeldLock.this.lock);
        }

        @Override
        public boolean isHeld() {
            return equals(open) && lock.isHeld();
        }

        @Override
        public LeaseState leaseState() {
            return equals(open) ? lock.leaseState() : LeaseState.ENDED;
        }

        @Override
        public CompletableFuture<Boolean> keepUntil(Instant instant) {
            synchronized (HeldLock.this) {
                if (!equals(open)) {
                    return CompletableFuture.completedFuture(false);
                }
                keepUntil = instant;
                return lock.keepUntil(instant);
            }
        }

        @Override
        public boolean releaseAfter(Duration delay) {
            synchronized (HeldLock.this) {
                if (!equals(open)) {
                    return false;
                }
                expires = true;
                return lock.releaseAfter(delay);
            }
        }

        @Override
        public Admission.Scope bind() {
            TokenFencing fenced;
            synchronized (HeldLock.this) {
                fenced = bound == null ? fencing.ofLock(null, this) : bound;
                bound = fenced;
            }
            return fenced.bind(super::bind);
        }

        @Override
        public void workCancelled() {
            cancelled = true;
        }

        @Override
        public CompletableFuture<Boolean> release() {
            Boolean result = end(false);
            if (result == null && cancelled) {
                return ReactiveCommits.current().thenCompose(ended -> lock.release());
            }
            return result == null ? lock.release() : CompletableFuture.completedFuture(result);
        }

        @Override
        public void close() {
            if (end(true) == null) {
                lock.close();
            }
        }

        /** Returns null if no transaction needs the lock, and otherwise whether it was still held. */
        private @Nullable Boolean end(boolean mayBlock) {
            TokenFencing fenced = bound;
            if (fenced != null) {
                fenced.end(mayBlock);
            }
            synchronized (HeldLock.this) {
                if (equals(open)) {
                    LockingTransaction.activeSince(acquiredAt).forEach(HeldLock.this::protect);
                    open = null;
                    if (endIfUnused()) {
                        if (!cancelled) {
                            reactive.checkRelease(lock.key(), reactiveEndedBefore);
                        }
                    } else {
                        LeaseState state = lock.leaseState();
                        deferred = state == LeaseState.HELD;
                        if (state != LeaseState.ENDED) {
                            retained.put(lock.key(), HeldLock.this);
                        }
                    }
                }
                return deferred;
            }
        }
    }
}
