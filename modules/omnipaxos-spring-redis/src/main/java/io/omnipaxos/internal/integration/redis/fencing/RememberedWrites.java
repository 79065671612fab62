package io.omnipaxos.internal.integration.redis.fencing;

import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Names for writes, by which a script recognises one that the client repeats after a lost connection. Redis remembers the
 * last write of each slot, and a slot has one write at a time, so that it remembers no more than were ever under way at once.
 * Safe for use by any thread.
 */
final class RememberedWrites {

    private final String client = UUID.randomUUID().toString();
    private final AtomicLong slots = new AtomicLong();
    private final Deque<Slot> idle = new ConcurrentLinkedDeque<>();

    /** The name of one write after the other; used by one thread at a time. */
    static final class Slot {

        private final long slot;
        private long number;

        private Slot(long slot) {
            this.slot = slot;
        }

        String slot() {
            return String.valueOf(slot);
        }

        String number() {
            return String.valueOf(number);
        }
    }

    /** Names all writes of this process to a resource. */
    String client() {
        return client;
    }

    /** Takes a slot for a new write, until it is given back. */
    Slot next() {
        Slot free = idle.pollFirst();
        Slot slot = free == null ? new Slot(slots.incrementAndGet()) : free;
        slot.number++;
        return slot;
    }

    /** The write has ended for its caller. A copy of it that arrives later is older than the slot's next write, and refused. */
    void giveBack(Slot slot) {
        idle.addFirst(slot);
    }
}
