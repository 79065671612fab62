package io.omnipaxos.internal.operations.overview;

import com.fasterxml.jackson.annotation.JsonValue;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Something that needs an operator's attention. The components from {@code job} on name its target, as far as they apply.
 *
 * @param reason the {@code JobProblem.Reason}, if there is one
 * @param message the cause and its fix, without the target
 * @param count for a keyed job, the number of keys with this kind of problem, of which {@code key} is the worst
 */
@StableJson
record Problem(
        Kind kind,
        Severity severity,
        @Nullable String reason,
        String message,
        @Nullable String since,
        int count,
        @Nullable String job,
        @Nullable String key,
        @Nullable String name,
        @Nullable String lock,
        @Nullable String id,
        @Nullable Node node) {

    /** Errors before warnings. */
    static final Comparator<Problem> OLDEST_FIRST = Comparator.comparing(Problem::severity)
            .thenComparing(Problem::kind)
            .thenComparing(
                    problem -> problem.since() == null ? null : withoutZone(problem.since()),
                    Comparator.nullsLast(Comparator.<String>naturalOrder()));

    enum Severity {
        ERROR,
        WARNING;

        /** Pins the text, whatever the application's mapper does with enums. */
        @JsonValue
        String json() {
            return name();
        }
    }

    /** In the order in which problems of one severity are listed. A cause comes before its effects. */
    enum Kind {
        CLUSTER,
        NAME_VACANT,
        CALLBACK_OVERDUE,
        TASK_STUCK,
        TASK_FAILING,
        JOB_FAILED,
        JOB_HUNG,
        JOB_OVERDUE,
        JOB_MISSED,
        JOB_UNFINISHED,
        SUPPLIER_FAILING,
        KEY_INVALID,
        LISTENER_FAILED,
        RUN_ONCE_UNFINISHED,
        LOCK_STUCK,
        LISTENER_STOPPED,
        NODE_STANDBY,
        JOB_PAUSED;

        @JsonValue
        String json() {
            return name();
        }
    }

    /** Such times sort as text, whether or not they have a fraction of a second. */
    private static String withoutZone(String time) {
        return time.substring(0, time.length() - 1);
    }

    static Problem of(Kind kind, Severity severity, String message, @Nullable Instant since) {
        return new Problem(
                kind,
                severity,
                null,
                Texts.shortened(message),
                Texts.time(since),
                1,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    Problem onJob(String jobName, @Nullable String jobKey, @Nullable Reason cause) {
        String causeName = cause == null ? null : cause.name();
        return new Problem(kind, severity, causeName, message, since, count, jobName, jobKey, null, null, null, null);
    }

    Problem onName(String leadership) {
        return new Problem(kind, severity, reason, message, since, count, null, null, leadership, null, null, null);
    }

    Problem onLock(String lockKey) {
        return new Problem(kind, severity, reason, message, since, count, null, null, null, lockKey, null, null);
    }

    Problem onRunOnce(String onceId) {
        return new Problem(kind, severity, reason, message, since, count, null, null, null, null, onceId, null);
    }

    Problem onNode(@Nullable Node target) {
        return new Problem(kind, severity, reason, message, since, count, job, key, name, lock, id, target);
    }

    Problem times(int keys) {
        return new Problem(kind, severity, reason, message, since, keys, job, key, name, lock, id, node);
    }
}
