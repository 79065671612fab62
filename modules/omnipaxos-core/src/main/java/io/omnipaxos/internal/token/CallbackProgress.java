package io.omnipaxos.internal.token;

/** What the callbacks of a leadership are doing, for work that waits for them. */
public enum CallbackProgress {
    /** No callback is running or due. */
    IDLE,
    RUNNING,
    /** The running callback has taken some time, and now waits for another thread, to which it may have handed work. */
    BLOCKED,
    /** The running callback may never return. */
    OVERDUE
}
