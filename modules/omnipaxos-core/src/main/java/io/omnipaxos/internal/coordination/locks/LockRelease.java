package io.omnipaxos.internal.coordination.locks;

import org.jspecify.annotations.Nullable;

/**
 * The result of a {@linkplain io.omnipaxos.internal.coordination.Coordinator#releaseLock forced release}.
 *
 * @param lock the state of the key when the release was requested or refused; null if it was not taken
 */
public record LockRelease(Outcome outcome, @Nullable LockStatus lock) {

    /** What happened to the lock. */
    public enum Outcome {
        /** The acquisition has ended, and its key is not kept. */
        RELEASED,
        /** The acquisition is revoked. It ends when its holder has seen that, or when the holder's session ends. */
        PENDING,
        /** The key is free. Nothing was changed. */
        NOT_TAKEN,
        /** The key has another token than the expected one, or its token is not known. Nothing was changed. */
        OTHER_TOKEN
    }
}
