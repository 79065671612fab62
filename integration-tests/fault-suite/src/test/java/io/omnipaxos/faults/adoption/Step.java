package io.omnipaxos.faults.adoption;

import java.util.List;

/**
 * A fault or an update, and the recovery from it. Instants are in epoch milliseconds.
 *
 * @param struck when the fault or the update began
 * @param from the start of the interval whose work is compared, which is the same in both clusters
 * @param until its end
 * @param survivors the processes that live throughout. Each has the same part as the one at its index in the other cluster
 */
public record Step(String name, Kind kind, long struck, long from, long until, List<String> survivors) {

    /** What a step leaves to chance. */
    public enum Kind {
        ORDERLY,
        /** A replica may be unable to release a lock that it happens to hold. */
        STALL,
        /** A replica cannot learn which times have run. */
        LOG_OUTAGE,
        /** Both of these. */
        OUTAGE
    }

    boolean contains(long instant) {
        return from <= instant && instant < until;
    }

    boolean strandsLocks() {
        return kind == Kind.STALL || kind == Kind.OUTAGE;
    }

    boolean lacksLogAt(long instant) {
        return (kind == Kind.LOG_OUTAGE || kind == Kind.OUTAGE) && struck <= instant && instant < until;
    }
}
