package io.omnipaxos.leadership;

/** The state of one leadership or lock, as its holder knows it. */
public enum LeaseState {

    /** The lease holds, so there is no other holder. */
    HELD,

    /**
     * The lease has run out, and it is not known yet whether another node has taken over. No new work is admitted. If no other
     * node has, as after an outage that all nodes shared, the state returns to {@link #HELD} with the same fencing token.
     */
    SUSPENDED,

    /** It was released or lost, and is never held again. */
    ENDED
}
