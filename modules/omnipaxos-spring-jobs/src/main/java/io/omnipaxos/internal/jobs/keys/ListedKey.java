package io.omnipaxos.internal.jobs.keys;

import org.jspecify.annotations.Nullable;

/**
 * A key with its schedule, as the application has listed it. Nothing is checked yet.
 *
 * @param value the expression, duration or instant
 */
public record ListedKey(
        String key,
        Kind kind,
        @Nullable Object value,
        @Nullable String zone) {

    public enum Kind {
        CRON,
        FIXED_RATE,
        FIXED_DELAY,
        INSTANT
    }
}
