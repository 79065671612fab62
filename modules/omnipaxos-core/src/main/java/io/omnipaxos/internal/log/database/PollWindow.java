package io.omnipaxos.internal.log.database;

/** How many bytes of the log one poll requests. On a slow link, a fixed amount would time out again and again. */
final class PollWindow {

    static final int MAX_BYTES = 1 << 20;
    private static final int MIN_BYTES = 1 << 14;

    private final long targetNanos;
    private int bytes = MAX_BYTES;

    /** @param targetNanos how long a poll that fills the window should take */
    PollWindow(long targetNanos) {
        this.targetNanos = targetNanos;
    }

    int bytes() {
        return bytes;
    }

    void failed() {
        bytes = Math.max(MIN_BYTES, bytes / 4);
    }

    void filled(long elapsedNanos) {
        if (elapsedNanos < targetNanos) {
            bytes = Math.min(MAX_BYTES, bytes * 2);
        } else if (elapsedNanos > 2 * targetNanos) {
            bytes = Math.max(MIN_BYTES, bytes / 2);
        }
    }
}
