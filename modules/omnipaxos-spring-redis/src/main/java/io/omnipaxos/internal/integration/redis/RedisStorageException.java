package io.omnipaxos.internal.integration.redis;

import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.storage.StorageException;
import org.jspecify.annotations.Nullable;

/** Thrown when the Redis storage cannot be opened, read or written. Describes the problem and its fix. */
public final class RedisStorageException extends StorageException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;
    private final boolean isLost;

    /**
     * @param problem what is wrong
     * @param action what to do, without the full stop
     */
    RedisStorageException(String problem, String action, @Nullable Throwable cause) {
        this(problem, action, false, cause);
    }

    /** @param isLost whether this process can surely no longer use the storage */
    RedisStorageException(String problem, String action, boolean isLost, @Nullable Throwable cause) {
        super(Sentences.clause(problem) + ". " + action);
        if (cause != null) {
            initCause(cause);
        }
        this.problem = problem;
        this.action = action;
        this.isLost = isLost;
    }

    boolean isLost() {
        return isLost;
    }

    /** Returns a description of the problem. */
    public String problem() {
        return problem;
    }

    /** Returns a description of the fix. */
    public String action() {
        return action;
    }
}
