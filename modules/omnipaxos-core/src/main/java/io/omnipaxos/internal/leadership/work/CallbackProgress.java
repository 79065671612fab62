package io.omnipaxos.internal.leadership.work;

/** What the callbacks of a leadership are doing, for work that waits for them. */
public enum CallbackProgress {
    /** No callback is running or due. */
    IDLE,
    RUNNING,

    /** The running callback may never return. */
    OVERDUE
}
