package io.omnipaxos.internal.jobs.report;

import com.fasterxml.jackson.annotation.JsonValue;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;

/** The condition of a job or key, worst first. */
public enum JobState {
    FAILED,
    HUNG,
    OVERDUE,
    MISSED,
    INVALID,
    PAUSED,
    UNFINISHED,
    RUNNING,
    OK,
    UNDECLARED;

    /** Pins the text, whatever the application's mapper does with enums. */
    @JsonValue
    String json() {
        return name();
    }

    public static JobState of(Reason reason) {
        return switch (reason) {
            case FAILED, TIMED_OUT, INTERRUPTED, SKIPPED -> FAILED;
            case STILL_RUNNING, ABANDONED_RUNS -> HUNG;
            case MISSED -> MISSED;
            case INVALID_KEY, KEYS_NOT_LISTED -> INVALID;
            case NO_LEADER,
                    NOT_DECLARED,
                    NOT_STARTED,
                    SCHEDULER_BUSY,
                    SCHEDULER_REJECTS,
                    ASYNC_QUEUED,
                    WAITING_FOR_NODE,
                    WRITE_FAILED -> OVERDUE;
        };
    }

    @SuppressWarnings("EnumOrdinal")
    int bit() {
        return 1 << ordinal();
    }
}
