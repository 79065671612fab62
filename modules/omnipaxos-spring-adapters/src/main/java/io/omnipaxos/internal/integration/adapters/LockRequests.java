package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.transaction.ReadChecks;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Lock requests that an interrupt does not end. */
public final class LockRequests {

    private LockRequests() {}

    /** As {@link FencedLocks#tryLock(String, Duration, Instant)}, but preserves an interrupt instead of throwing. */
    public static Optional<FencedLock> join(FencedLocks locks, String key, Duration timeout, Instant keepUntil) {
        ReadChecks reads = new ReadChecks();
        Optional<FencedLock> lock;
        try (Admission.Scope _ = reads.defer()) {
            lock = await(locks, key, timeout, keepUntil);
        }
        lock.ifPresent(granted -> check(granted, reads));
        return lock;
    }

    private static void check(FencedLock lock, ReadChecks reads) {
        try {
            reads.refuseSnapshots();
            reads.updateEntities();
        } catch (RuntimeException | Error refused) {
            var _ = lock.keepUntil(Instant.EPOCH);
            lock.close();
            throw refused;
        }
    }

    private static Optional<FencedLock> await(FencedLocks locks, String key, Duration timeout, Instant keepUntil) {
        CompletableFuture<Optional<FencedLock>> request =
                ClusterWaits.isRefused() ? null : locks.acquire(key, timeout, keepUntil);
        if (request == null || (ClusterWaits.refusesJoin(request) && request.cancel(false))) {
            throw new LockException(
                    LockException.Reason.LIMIT, "Lock '" + key + "' was refused: " + ClusterWaits.REASON, null);
        }
        try {
            return request.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof LockException cause
                    ? new LockException(cause.reason(), String.valueOf(cause.getMessage()), cause)
                    : failure;
        }
    }
}
