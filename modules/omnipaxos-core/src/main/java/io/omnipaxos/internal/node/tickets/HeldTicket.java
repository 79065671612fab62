package io.omnipaxos.internal.node.tickets;

/** The ticket of a lock of this process, for the transactions in the cluster's database that use it as their fence. Thread-safe. */
public interface HeldTicket {

    String key();

    /** Returns the claim in the holder's row. */
    long claim();

    /** Returns the place of the row with which the holder has waited, or 0. */
    long place();

    /** Returns whether no earlier holder has left a mark in the fencing table. */
    boolean isUnmarked();

    /** Lets a transaction delete the rows. If this returns true, the log accepts no commands of the lock any more. */
    boolean beginFreeing();

    /** That transaction has committed, so the release of the lock needs no statement. */
    void freed();
}
