package io.omnipaxos.internal.tenure.work;

/** What the callbacks of a leadership are doing, for work that waits for them. */
public enum CallbackProgress {
    /** No callback is running or due. */
    IDLE,
    RUNNING,
    /** The callbacks have been running for at least a second. */
    SLOW,
    /** The running callback may never return. */
    OVERDUE
}
