package io.omnipaxos.internal.jdbc.locks;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of a lock that seems to be released inside a reactive transaction. Such a transaction is in the subscriber's context,
 * which a lock cannot see. But a lock that encloses its transaction sees at least one end while it is held.
 */
final class EarlyReleaseWarning {

    private static final Logger LOGGER = LoggerFactory.getLogger(EarlyReleaseWarning.class);

    private static final AtomicLong BEGUN = new AtomicLong();
    private static final AtomicLong ENDED = new AtomicLong();

    private final AtomicBoolean reported = new AtomicBoolean();

    static void began() {
        BEGUN.incrementAndGet();
    }

    static void ended() {
        ENDED.incrementAndGet();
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
