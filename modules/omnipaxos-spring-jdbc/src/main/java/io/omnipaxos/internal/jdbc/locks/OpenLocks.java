package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.coordination.grant.ForwardingLock;
import io.omnipaxos.internal.coordination.grant.SessionBound;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the callers of this process out of a key whose lock was lost with its session, but is still open. The first of them to be
 * granted the key leaves that grant to the open lock, and requests the key again. It is then taken in the log, where callers queue
 * and an operator can release it. Thread-safe.
 */
public final class OpenLocks implements FencedLocks {

    private static final Logger LOGGER = LoggerFactory.getLogger(OpenLocks.class);

    private static final int FIRST_SWEEP = 1024;

    /** A holder that has found its lock lost need not close it. This is its time to stop. */
    private static final Duration AFTER_REPORTED_LOSS = Duration.ofSeconds(45);

    private final FencedLocks locks;
    private final Consumer<String> refused;
    private final Map<String, Handle> open = new ConcurrentHashMap<>();

    private volatile int sweepAtSize = FIRST_SWEEP;

    /** @param refused receives the key of each request that has found it taken; must not block */
    public OpenLocks(FencedLocks locks, Consumer<String> refused) {
        this.locks = locks;
        this.refused = refused;
    }

    @Override
    public Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        releaseIfGivenUp(key);
        long start = System.nanoTime();
        Optional<FencedLock> granted = locks.tryLock(key, timeout, keepUntil);
        return granted.isPresent() && passToOpenLock(granted.get())
                ? tryLock(key, remaining(timeout, start), keepUntil)
                : answer(key, granted);
    }

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        releaseIfGivenUp(key);
        CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        request(key, timeout, keepUntil, result);
        return result;
    }

    private void request(
            String key, Duration timeout, Instant keepUntil, CompletableFuture<Optional<FencedLock>> result) {
        long start = System.nanoTime();
        CompletableFuture<Optional<FencedLock>> sent = locks.acquire(key, timeout, keepUntil);
        var _ = result.whenComplete((lock, failure) -> sent.cancel(false));
        var _ = sent.whenComplete((granted, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (granted.isPresent() && passToOpenLock(granted.get())) {
                request(key, remaining(timeout, start), keepUntil, result);
            } else {
                Optional<FencedLock> opened = answer(key, granted);
                if (!result.complete(opened)) {
                    opened.ifPresent(OpenLocks::withdraw);
                }
            }
        });
    }

    private Optional<FencedLock> answer(String key, Optional<FencedLock> granted) {
        if (granted.isEmpty()) {
            refused.accept(key);
        }
        return granted.map(this::open);
    }

    /** Ends an acquisition that its caller does not know of. */
    static void withdraw(FencedLock lock) {
        var _ = lock.keepUntil(Instant.EPOCH);
        var _ = lock.release();
    }

    private static Duration remaining(Duration timeout, long startNanos) {
        Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** A thread that has found its lock lost and requests the key again is no second caller, and need not close the lock first. */
    private void releaseIfGivenUp(String key) {
        Handle earlier = open.get(key);
        if (earlier != null && Thread.currentThread().equals(earlier.toldOfLoss)) {
            var _ = earlier.release();
        }
    }

    private boolean passToOpenLock(FencedLock granted) {
        Handle earlier = open.get(granted.key());
        return earlier != null && earlier.adopt(granted);
    }

    private FencedLock open(FencedLock lock) {
        if (open.size() >= sweepAtSize) {
            // A lock that expires or is released by force may never be closed.
            open.values().removeIf(handle -> handle.leaseState() == LeaseState.ENDED && !handle.isOccupied());
            sweepAtSize = FIRST_SWEEP + 2 * open.size();
        }
        Handle handle = new Handle(lock);
        open.put(lock.key(), handle);
        return handle;
    }

    private final class Handle extends ForwardingLock {

        private volatile @Nullable Thread toldOfLoss;
        private @Nullable FencedLock adopted;
        private boolean closed;
        private long delayNanos = Long.MAX_VALUE;
        private long delayedAtNanos = System.nanoTime();

        Handle(FencedLock lock) {
            super(lock);
        }

        synchronized boolean isOccupied() {
            return !closed
                    && remainingNanos() > 0
                    && (adopted == null ? lock : adopted) instanceof SessionBound latest
                    && latest.wasLostWithSession();
        }

        synchronized boolean adopt(FencedLock granted) {
            if (!isOccupied()) {
                return false;
            }
            LOGGER.warn("{} has ended with its session, but its key stays taken until it is closed", lock);
            adopted = granted;
            var _ = granted.keepUntil(Instant.EPOCH);
            granted.releaseAfter(Duration.ofNanos(remainingNanos()));
            return true;
        }

        private long remainingNanos() {
            return delayNanos - (System.nanoTime() - delayedAtNanos);
        }

        @Override
        public boolean isHeld() {
            boolean held = lock.isHeld();
            if (!held) {
                toldOfLoss = Thread.currentThread();
                expireUnlessClosed();
            }
            return held;
        }

        private synchronized void expireUnlessClosed() {
            if (!closed && remainingNanos() > AFTER_REPORTED_LOSS.toNanos()) {
                releaseAfter(AFTER_REPORTED_LOSS);
            }
        }

        @Override
        public synchronized boolean releaseAfter(Duration delay) {
            delayNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(delay));
            delayedAtNanos = System.nanoTime();
            if (adopted != null) {
                adopted.releaseAfter(delay);
            }
            return lock.releaseAfter(delay);
        }

        @Override
        public CompletableFuture<Boolean> release() {
            leave();
            return lock.release();
        }

        @Override
        public void close() {
            leave();
            lock.close();
        }

        private synchronized void leave() {
            closed = true;
            open.remove(key(), this);
            if (adopted != null) {
                var _ = adopted.release();
            }
        }
    }
}
