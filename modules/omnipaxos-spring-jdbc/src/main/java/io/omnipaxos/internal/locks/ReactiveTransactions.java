package io.omnipaxos.internal.locks;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of a lock that seems to be released inside a reactive transaction. Such a transaction is in the subscriber's context,
 * which a lock cannot see. But a lock that encloses its transaction sees at least one end while it is held. Also lets the lock of a cancelled
 * call wait for commits, which a cancellation does not stop.
 */
final class ReactiveTransactions {

    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionalLocks.class);

    private static final AtomicLong BEGUN = new AtomicLong();
    private static final AtomicLong ENDED = new AtomicLong();
    private static final int COMMIT_SECONDS = 10;

    /** Weak, because Spring does not report the end of each cancelled transaction. */
    private static final Map<Object, CompletableFuture<Void>> COMMITS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final AtomicBoolean reported = new AtomicBoolean();

    static void began() {
        BEGUN.incrementAndGet();
    }

    static void committing(Object transaction) {
        COMMITS.put(transaction, new CompletableFuture<>());
    }

    static void ended(Object transaction) {
        ENDED.incrementAndGet();
        CompletableFuture<Void> commit = COMMITS.remove(transaction);
        if (commit != null) {
            commit.complete(null);
        }
    }

    /** Completes once the commits that are now in progress have ended or timed out. */
    static CompletableFuture<Void> currentCommits() {
        CompletableFuture<?>[] commits = COMMITS.values().toArray(new CompletableFuture<?>[0]);
        for (CompletableFuture<?> commit : commits) {
            CompletableFuture<?> unused = commit.completeOnTimeout(null, COMMIT_SECONDS, TimeUnit.SECONDS);
        }
        return CompletableFuture.allOf(commits);
    }

    static long endedSoFar() {
        return ENDED.get();
    }

    /** @param endedBefore {@link #endedSoFar()} at the acquisition */
    void checkRelease(String key, long endedBefore) {
        if (BEGUN.get() > endedBefore && ENDED.get() == endedBefore && reported.compareAndSet(false, true)) {
            LOGGER.warn(
                    "Lock '{}' was released while a reactive transaction was open. Locks do not wait for reactive"
                            + " transactions: if this one protects the transaction, the next holder can read before the"
                            + " commit. Use @Exclusive on the transactional method, or put Mono.usingWhen around it",
                    key);
        }
    }
}
