package io.omnipaxos.spring.scheduling;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A run has thrown an exception.
 *
 * @param error the exception and its root cause, as the history shows them
 * @param frames up to three stack frames of the application's code, innermost first
 * @param traceId that of the run, or null without tracing
 */
public record JobFailedEvent(
        String job,
        Instant scheduledTime,
        String error,
        List<String> frames,
        @Nullable String traceId) implements JobEvent {

    /** Creates an event without frames and trace id. */
    public JobFailedEvent(String job, Instant scheduledTime, String error) {
        this(job, scheduledTime, error, List.of(), null);
    }
}
