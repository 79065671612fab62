package io.omnipaxos.internal.log.database;

import org.jspecify.annotations.Nullable;

/** A statement failed or timed out. It may have taken effect, or may still do so. */
public final class DatabaseException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public DatabaseException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
