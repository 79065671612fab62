package io.omnipaxos.faults.application;

/** How work is coordinated. */
public enum Variant {
    FENCED,
    UNFENCED,
    /** Unfenced, with {@code waitForUnfinished} and a timeout that equals ShedLock's {@code lockAtMostFor}. */
    WAITING,
    /** ShedLock's JDBC provider, without this library. */
    SHEDLOCK,
    /** The examples of the guides, which are fenced. */
    GUIDE;

    public boolean isFenced() {
        return this == FENCED || this == GUIDE;
    }
}
