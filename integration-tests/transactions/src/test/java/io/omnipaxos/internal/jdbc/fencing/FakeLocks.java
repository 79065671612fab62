package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Grants every request, and takes the lock from its holder. */
final class FakeLocks implements FencedLocks {

    private final AtomicLong tokens = new AtomicLong();
    private final Map<String, Long> holders = new ConcurrentHashMap<>();

    /** Whether former holders still regard their locks as held, as if they paused directly after each check. */
    final AtomicBoolean unnoticed = new AtomicBoolean();

    @Override
    public CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        long token = tokens.incrementAndGet();
        holders.put(key, token);
        return CompletableFuture.completedFuture(Optional.of(new Lock(key, token, holders, unnoticed)));
    }

    void releaseByForce(String key) {
        holders.remove(key);
    }

    private record Lock(String key, long fencingToken, Map<String, Long> holders, AtomicBoolean unnoticed)
            implements FencedLock {

        @Override
        public boolean isHeld() {
            return unnoticed.get() || holders.getOrDefault(key, 0L) == fencingToken;
        }

        @Override
        public Admission.Scope bind() {
            return () -> {};
        }

        @Override
        public CompletableFuture<Boolean> keepUntil(Instant instant) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean releaseAfter(Duration delay) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Boolean> release() {
            return CompletableFuture.completedFuture(holders.remove(key, fencingToken));
        }
    }
}
