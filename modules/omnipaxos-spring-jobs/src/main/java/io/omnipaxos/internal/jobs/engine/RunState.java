package io.omnipaxos.internal.jobs.engine;

/** Each constant names the states that can follow it. */
public enum RunState {
    /** Waits for the log or for a scheduler thread. Next: RUNNING, RETURNED, or ENDED if it is stopped. */
    CLAIMED,
    /** A call is at work, or the scheduler may make another one. Next: any state below. */
    RUNNING,
    /** What remains waits for the executor of {@code @Async}, which may have discarded it. Next: RUNNING, ENDED, RETURNED. */
    QUEUED,
    /** Was told to stop, but is still at work. Next: ENDED, ABANDONED. */
    STOPPING,
    /** Has a result. Next: RUNNING, if a scheduler or an executor makes a call that was no longer expected. */
    ENDED,
    /** Has the reason of its stop as its result, although the work may continue. Final. */
    ABANDONED,
    /** The method was not called and never will be, so the time goes back to the schedule. Final. */
    RETURNED;

    public boolean isOver() {
        return this == ENDED || this == ABANDONED || this == RETURNED;
    }
}
