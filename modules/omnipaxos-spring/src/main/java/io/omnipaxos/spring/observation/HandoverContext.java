package io.omnipaxos.spring.observation;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** The observation context of a handover. */
public final class HandoverContext extends Observation.Context {

    private final long successor;
    private final String reason;
    private volatile @Nullable Boolean inTime;

    /**
     * For the library only.
     *
     * @hidden
     */
    public HandoverContext(long successor, String reason) {
        this.successor = successor;
        this.reason = reason;
    }

    /** The pid of the node that is asked to take over, or 0 if there is none. */
    public long successor() {
        return successor;
    }

    /** Returns a human-readable reason for the handover. */
    public String reason() {
        return reason;
    }

    /** Returns whether work and callbacks finished within their timeouts, or null while the handover is in progress. */
    public @Nullable Boolean inTime() {
        return inTime;
    }

    /**
     * For the library only.
     *
     * @hidden
     */
    public void over(boolean endedInTime) {
        inTime = endedInTime;
    }
}
