package io.omnipaxos.internal.node.slots;

import io.omnipaxos.log.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the slots with a replica's next poll, when somebody asks. The replica's thread calls {@link #poll} and {@link #deliver}; the other
 * methods are thread-safe.
 *
 * @param <P> the result of a poll of the log
 */
public final class SlotViews<P> {

    private final @Nullable SlotTable<P> table;
    private final List<CompletableFuture<View>> requested = new ArrayList<>();
    private final List<Slot> leftovers = new ArrayList<>();
    private final List<CompletableFuture<View>> reading = new ArrayList<>();
    private List<Slot> read = List.of();

    /**
     * The slots at one instant. It is delivered when the log up to that instant is applied, except for the pending commands.
     *
     * @param taken null if this replica cannot read the table
     * @param pending the commands at the end of the log that are not yet known to be durable
     * @param hasSlotTakers whether a replica of an earlier release had a session
     */
    public record View(@Nullable List<Slot> taken, List<Command> pending, boolean hasSlotTakers) {}

    /** @param table null if it cannot be used */
    public SlotViews(@Nullable SlotTable<P> table) {
        this.table = table;
    }

    /** Returns a view from after this call. It never fails, but waits through an outage. */
    public synchronized CompletableFuture<View> request() {
        if (requested.isEmpty()) {
            requested.add(new CompletableFuture<>());
        }
        return requested.getFirst().copy();
    }

    /** Sends the poll, after freeing the slots that the last view has shown to belong to closed sessions. */
    public P poll(long anchor, long end, Supplier<P> withoutSlots) {
        List<Slot> toFree;
        synchronized (this) {
            reading.addAll(requested);
            requested.clear();
            toFree = List.copyOf(leftovers);
            leftovers.clear();
        }
        if (table == null || reading.isEmpty()) {
            return withoutSlots.get();
        }
        toFree.forEach(table::free);
        SlotTable.Read<P> both = table.pollWithSlots(anchor, end);
        read = both.slots();
        return both.poll();
    }

    /** Returns whether the last poll has read a view. */
    public boolean hasView() {
        return !reading.isEmpty();
    }

    /**
     * Called if the last poll was intact and reached the end of the log.
     *
     * @param isClosed tests a session
     * @return the task that answers the requests, for the applying thread
     */
    public Runnable deliver(List<Command> pending, boolean hasSlotTakers, LongPredicate isClosed) {
        List<CompletableFuture<View>> answered = List.copyOf(reading);
        List<Slot> taken = read;
        reading.clear();
        return () -> {
            List<Slot> ended =
                    taken.stream().filter(slot -> isClosed.test(slot.session())).toList();
            synchronized (this) {
                leftovers.addAll(ended);
            }
            answered.forEach(
                    request -> request.complete(new View(table == null ? null : taken, pending, hasSlotTakers)));
        };
    }
}
