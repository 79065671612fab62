package io.omnipaxos.service.job;

/** Whether an operator can rerun a time of a job. */
public enum RerunState {
    /** The time has no successful run: it failed, or it passed without a run. */
    POSSIBLE,
    /** An operator's rerun already waits for its start. */
    WAITING,
    /** A run for the time is in progress. */
    RUNNING,
    /** A run for the time has succeeded. */
    SUCCEEDED,
    /** The record has neither a run nor a passed time for it. */
    UNKNOWN,
    /** The maximum number of reruns of other times wait for their start. */
    TOO_MANY
}
