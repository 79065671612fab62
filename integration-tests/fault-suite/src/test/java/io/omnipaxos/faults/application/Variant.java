package io.omnipaxos.faults.application;

/** How work is coordinated. */
public enum Variant {
    FENCED,
    UNFENCED,
    /** ShedLock's JDBC provider, without this library. */
    SHEDLOCK,
    /** The examples of the guides, which are fenced. */
    GUIDE;

    public boolean isFenced() {
        return this == FENCED || this == GUIDE;
    }
}
