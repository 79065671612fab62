package io.omnipaxos.spring.scheduling;

import io.omnipaxos.internal.support.keys.KeyNames;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An application event that reports a scheduled time without a successful run. Only the node that records the problem publishes
 * it, on a thread of its own and outside leader-only work.
 *
 * <p>A crash at that moment loses the event, and an interruption is occasionally reported by two nodes. Listeners run
 * one after another. A slow listener delays no job, and its exception is logged.
 *
 * <p>The events are {@link JobFailedEvent}, {@link JobTimedOutEvent}, {@link JobInterruptedEvent} and {@link JobMissedEvent}. Missed times
 * are reported only when the job has a leader again, and a failure or timeout only if no retry follows.
 */
public interface JobEvent {

    /** The name of the job, which is {@code job/key} for a key of a {@linkplain KeyedJobs keyed job}. */
    String job();

    /** The key, or null for an annotated job. */
    default @Nullable String key() {
        return KeyNames.keyOf(job());
    }

    /** The scheduled time, which {@link ScheduledJobs#rerun} accepts. */
    Instant scheduledTime();
}
