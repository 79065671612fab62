package io.omnipaxos.lock;

import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Cluster-wide locks, usable on any node. A lock belongs to the returned {@link FencedLock}, not to a thread, and is not
 * reentrant. It is released when its process's session ends. Keys are case-sensitive. Thread-safe.
 *
 * <p>An empty result means that the lock was taken. If that cannot be determined, the call fails with {@link LockException}.
 * In neither case is the lock left held.
 *
 * <p>A call can exceed its timeout while a command is pending in the log, by about the append timeout at most. It also waits for
 * a session that is still being opened, as before the first leader is elected, until the append timeout plus one election timeout
 * after the call. Once opening the session has failed, the call fails as soon as its own timeout has passed, checked at
 * least every 250 ms.
 *
 * <p>A released key leaves no state. A request beyond the {@code omnipaxos.locks} limits fails with {@link LockException}.
 */
public interface FencedLocks {

    /**
     * Acquires a lock if it is free.
     *
     * @throws LockException also if the thread is interrupted; its interrupt status is preserved
     */
    default Optional<FencedLock> tryLock(String key) {
        try {
            return tryLock(key, Duration.ZERO);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LockException(
                    LockException.Reason.UNAVAILABLE, "Interrupted while acquiring lock '" + key + "'", interrupted);
        }
    }

    /** Acquires a lock, and waits for it if necessary. Waiting callers of all nodes get the lock in the order of arrival. */
    default Optional<FencedLock> tryLock(String key, Duration timeout) throws InterruptedException {
        return tryLock(key, timeout, Instant.EPOCH);
    }

    /** As {@link #tryLock(String, Duration)}, for a lock that {@linkplain FencedLock#keepUntil stays taken} until an instant. */
    default Optional<FencedLock> tryLock(String key, Duration timeout, Instant keepUntil) throws InterruptedException {
        CompletableFuture<Optional<FencedLock>> result = acquire(key, timeout, keepUntil);
        try {
            if (ClusterWaits.refusesGet(result) && result.cancel(false)) {
                throw new LockException(
                        LockException.Reason.LIMIT, "Lock '" + key + "' was refused: " + ClusterWaits.REASON, null);
            }
            return result.get();
        } catch (InterruptedException interrupted) {
            if (!result.cancel(false)) {
                var _ = result.thenApply(lock -> lock.map(FencedLock::release));
            }
            throw interrupted;
        } catch (ExecutionException failure) {
            // A new exception, so that the stack trace shows the caller.
            if (failure.getCause() instanceof LockException cause) {
                throw new LockException(cause.reason(), String.valueOf(cause.getMessage()), cause.getCause());
            }
            throw new IllegalStateException("Acquiring lock '" + key + "' failed", failure.getCause());
        }
    }

    /** As {@link #tryLock(String, Duration)}, without blocking. Cancelling the returned future withdraws the request. */
    default CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout) {
        return acquire(key, timeout, Instant.EPOCH);
    }

    /**
     * As {@link #tryLock(String, Duration, Instant)}, without blocking. Cancelling the returned future withdraws the request.
     *
     * @param timeout how long to wait; zero or negative means no waiting
     * @throws IllegalArgumentException if the key is empty or too long
     */
    CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil);
}
