package io.omnipaxos.internal.jdbc.log;

import java.time.Duration;

/**
 * Bounds the threads that wait for a pool, or for a server that accepts connections without responding. Such an attempt may never
 * end, so pending attempts slow further ones down instead of preventing them. Thread-safe.
 */
final class AttemptLimit {

    private static final int SLOW_DOWN_AT = 8;
    private static final int MAX_PENDING = 256;
    private static final int TIMEOUTS_BETWEEN_SLOW_ATTEMPTS = 3;

    private final long slowIntervalNanos;
    private int pending;
    private long lastStartNanos;

    AttemptLimit(Duration timeout) {
        this.slowIntervalNanos = timeout.toNanos() * TIMEOUTS_BETWEEN_SLOW_ATTEMPTS;
    }

    synchronized boolean tryStart(long nowNanos) {
        if (pending >= MAX_PENDING || (pending >= SLOW_DOWN_AT && nowNanos - lastStartNanos < slowIntervalNanos)) {
            return false;
        }
        pending++;
        lastStartNanos = nowNanos;
        return true;
    }

    synchronized void ended() {
        pending--;
    }
}
