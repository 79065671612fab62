package io.omnipaxos.internal.slots;

import io.omnipaxos.log.Command;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Slots and the end of the log, as of one instant. When it is delivered, the log up to that instant is applied, except for the
 * pending commands, and nothing later is.
 *
 * @param taken the slots that were read and are not free, by number
 * @param numbers the slots that were read, unless all were
 * @param sent the changes since the previous view, and whether their statement succeeded; their slots were read afterwards
 * @param pending the commands at the end of the log that are not yet known to be durable
 * @param confirmed whether the server was still the primary after all of these changes were requested
 */
public record SlotView(
        Map<Integer, Slot> taken,
        Set<Integer> numbers,
        boolean all,
        Map<SlotChange, Boolean> sent,
        List<Command> pending,
        boolean confirmed) {

    public boolean covers(int number) {
        return all || numbers.contains(number);
    }
}
