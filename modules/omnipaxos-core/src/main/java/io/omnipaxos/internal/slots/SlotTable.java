package io.omnipaxos.internal.slots;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The lock slots of one cluster. The rules of the log's tables apply, including those on durability.
 *
 * @param <P> the result of a poll of the log
 */
public interface SlotTable<P> {

    /** Inserts the slots that are missing, as free and with token 0. May send several statements. */
    void createSlots();

    /** Applies changes of different slots. May skip a slot that another transaction has locked. */
    void changeSlots(List<SlotChange> changes);

    /**
     * Until the next poll, lets a renewal, a log row or a change of slots share a round trip with the statement that follows it. Each
     * still commits by itself and in order, but has succeeded only once that poll has.
     */
    void deferWrites();

    /**
     * Polls the log, and reads slots as of the same instant.
     *
     * @param numbers the slots to read; not empty
     */
    Read<P> pollWithSlots(long anchor, long end, Set<Integer> numbers, Extent extent);

    /** What a poll reads beside the log and the given slots. */
    enum Extent {
        NO_SESSIONS,
        SESSIONS,
        SESSIONS_AND_TAKEN_SLOTS
    }

    /** A poll, and the slots that it has read by number. */
    record Read<P>(P poll, Map<Integer, Slot> slots) {}
}
