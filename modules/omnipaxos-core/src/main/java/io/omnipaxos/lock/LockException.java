package io.omnipaxos.lock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock request fails for any reason other than the lock being taken. The caller does not hold the lock.
 */
public class LockException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why the request failed. */
    public enum Reason {
        /** The node is not running, or cannot commit to the log. */
        UNAVAILABLE,
        /** There are too many locks or waiting requests, or a transaction that holds other locks has waited too long. */
        LIMIT
    }

    private final Reason reason;

    public LockException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
