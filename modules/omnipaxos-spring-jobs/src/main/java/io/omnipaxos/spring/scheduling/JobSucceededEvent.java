package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.support.keys.KeyNames;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An application event that reports a successful run, for example to keep a lasting history. It is no {@link JobEvent}, but is published
 * in the same way, so a crash can lose it.
 *
 * @param job the name of the job, which is {@code job/key} for a key
 * @param scheduledTime as in {@link ScheduledRun}
 * @param attempt 1, or more for a retry
 */
public record JobSucceededEvent(String job, Instant scheduledTime, Instant startedAt, Duration duration, int attempt) {

    /** The key, or null for an annotated job. */
    public @Nullable String key() {
        return KeyNames.keyOf(job);
    }
}
