package io.omnipaxos.internal.leadership.tenure;

import org.jspecify.annotations.Nullable;

/**
 * One call that a {@link CallbackQueue} makes.
 *
 * @param receiver the object whose calls are paired and kept in order; compared by identity
 * @param description names the call in messages; null for library code, which has no limit
 */
public record CallbackStep(
        Kind kind, Object receiver, @Nullable String description, Runnable action) {

    public enum Kind {
        ELECTED,
        REVOKED,

        /** Destroys what revoked callbacks may use, so it does not overtake them. */
        CLEANUP,
        OTHER
    }

    public static CallbackStep internal(Runnable action) {
        return new CallbackStep(Kind.OTHER, action, null, action);
    }
}
