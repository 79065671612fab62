package io.omnipaxos.internal.slots;

/** The slot of a lock of this process, for transactions in the cluster's database that use it as their fence (rule 8). Thread-safe. */
public interface HeldSlot {

    int number();

    long claim();

    /** Lets a transaction free the slot. If this returns true, the log accepts no commands of the lock any more. */
    boolean beginFreeing();

    /** That transaction has committed, so the release of the lock needs no statement. */
    void freed();
}
