package io.omnipaxos.internal.node.slots;

import java.util.List;

/**
 * The lock slots of one cluster.
 *
 * @param <P> the result of a poll of the log
 */
public interface SlotTable<P> {

    /** Polls the log, and reads the taken slots as of the same instant. */
    Read<P> pollWithSlots(long anchor, long end);

    /** Frees a slot if it still has its claim, and no transaction has locked it. */
    void free(Slot slot);

    /** A poll, and the slots that it has read. */
    record Read<P>(P poll, List<Slot> slots) {}
}
