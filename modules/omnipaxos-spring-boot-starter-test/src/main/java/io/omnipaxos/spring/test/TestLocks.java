package io.omnipaxos.spring.test;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The real locks of a single node, and the keys that a test has given to another node. Thread-safe. */
final class TestLocks {

    private final FencedLocks locks;

    /** The latest acquisition of each key. */
    private final Map<String, FencedLock> acquired = new ConcurrentHashMap<>();

    /** Each future completes when the other node releases the key. */
    private final Map<String, CompletableFuture<Boolean>> elsewhere = new ConcurrentHashMap<>();

    TestLocks(FencedLocks locks) {
        this.locks = locks;
    }

    CompletableFuture<Optional<FencedLock>> acquire(String key, Duration timeout, Instant keepUntil) {
        CompletableFuture<Optional<FencedLock>> result = new CompletableFuture<>();
        CompletableFuture<Boolean> released = elsewhere.get(key);
        if (released == null) {
            request(key, timeout, keepUntil, result);
            return result;
        }
        long start = System.nanoTime();
        var _ = released.copy()
                .completeOnTimeout(false, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
                .thenAcceptAsync(isFree -> {
                    if (isFree) {
                        request(key, timeout.minusNanos(System.nanoTime() - start), keepUntil, result);
                    } else {
                        result.complete(Optional.empty());
                    }
                });
        return result;
    }

    private void request(
            String key, Duration timeout, Instant keepUntil, CompletableFuture<Optional<FencedLock>> result) {
        CompletableFuture<Optional<FencedLock>> request = locks.acquire(key, timeout, keepUntil);
        var _ = result.whenComplete((lock, failure) -> request.cancel(false));
        var _ = request.whenComplete((lock, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            lock.ifPresent(held -> acquired.put(key, held));
            if (!result.complete(lock)) {
                lock.ifPresent(FencedLock::close);
            }
        });
    }

    void lockElsewhere(String key) {
        if (held(key).isPresent()) {
            throw new IllegalStateException("This node holds lock '" + key + "'. Call loseLock(key) first");
        }
        elsewhere.putIfAbsent(key, new CompletableFuture<>());
    }

    void unlockElsewhere(String key) {
        CompletableFuture<Boolean> released = elsewhere.remove(key);
        if (released == null) {
            throw new IllegalStateException("No other node holds lock '" + key + "'");
        }
        released.complete(true);
    }

    void lose(String key) {
        held(key)
                .orElseThrow(() -> new IllegalStateException("This node does not hold lock '" + key + "'"))
                .close();
    }

    private Optional<FencedLock> held(String key) {
        return Optional.ofNullable(acquired.get(key)).filter(FencedLock::isHeld);
    }

    /** Requests that still wait find their key taken, so that they do not run in the next test. */
    void reset() {
        List<CompletableFuture<Boolean>> waitedFor = List.copyOf(elsewhere.values());
        elsewhere.clear();
        acquired.clear();
        waitedFor.forEach(released -> released.complete(false));
    }
}
