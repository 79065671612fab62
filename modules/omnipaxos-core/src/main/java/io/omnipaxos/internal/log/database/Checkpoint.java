package io.omnipaxos.internal.log.database;

import java.util.Map;

/** The place after one row of the log, with everything needed to continue reading there. Immutable. */
public final class Checkpoint {

    /** The position of that row, or 0 before the first. */
    final long anchor;

    /** The checksum of that row, or the cluster's identity before the first. */
    final long checksum;

    /** The position of the next row. */
    final long next;

    final Sessions sessions;
    private final long index;

    Checkpoint(long anchor, long checksum, long next, long index, Sessions sessions) {
        this.anchor = anchor;
        this.checksum = checksum;
        this.next = next;
        this.index = index;
        this.sessions = sessions;
    }

    /** @param index above 0 for a restored backup, which counts as a recovery */
    static Checkpoint first(long identity, long index) {
        return new Checkpoint(0, identity, 1, index, new Sessions(Map.of(), Map.of(), index));
    }

    /** Returns the index of the last entry. */
    public long index() {
        return index;
    }
}
