package io.omnipaxos.internal.jdbc.locks;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The commits of reactive transactions that are in progress in this process. A cancellation does not stop a commit, so the lock of a
 * cancelled call waits for them. It waits for all, because it cannot see which transaction is its own. Thread-safe.
 */
final class ReactiveCommits {

    private static final int TIMEOUT_SECONDS = 10;

    /** Weak, because Spring does not report the end of each cancelled transaction. */
    private static final Map<Object, CompletableFuture<Void>> COMMITS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private ReactiveCommits() {}

    static void began(Object transaction) {
        COMMITS.put(transaction, new CompletableFuture<>());
    }

    static void ended(Object transaction) {
        CompletableFuture<Void> commit = COMMITS.remove(transaction);
        if (commit != null) {
            commit.complete(null);
        }
    }

    /** Completes once the commits that are now in progress have ended or timed out. */
    static CompletableFuture<Void> current() {
        CompletableFuture<?>[] commits = COMMITS.values().toArray(new CompletableFuture<?>[0]);
        for (CompletableFuture<?> commit : commits) {
            var _ = commit.completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        return CompletableFuture.allOf(commits);
    }
}
