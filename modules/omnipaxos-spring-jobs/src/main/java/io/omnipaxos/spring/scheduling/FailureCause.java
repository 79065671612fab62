package io.omnipaxos.spring.scheduling;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a keyed job whose latest time did not succeed for the same reason. The error, frames and trace id are those of the first
 * of the {@code keys}.
 *
 * @param id selects these keys in {@link ScheduledJobs#rerunKeys(String, String)}, on any node
 * @param reason FAILED, TIMED_OUT, INTERRUPTED, SKIPPED or MISSED
 * @param count the number of keys
 * @param keys the first five, sorted
 * @param error the exception and its root cause, or null if there was none
 * @param frames up to three stack frames of the application's code, innermost first
 * @param traceId null without tracing
 */
public record FailureCause(
        String id,
        JobProblem.Reason reason,
        int count,
        List<String> keys,
        @Nullable String error,
        List<String> frames,
        @Nullable String traceId) {}
