package io.omnipaxos.internal.support.heap;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The part of the heap that maps, locks and the keys of jobs share. Each asks for its room before it grows, so the budget takes no part in
 * applying a command, and nodes with different heaps have the same state. Thread-safe.
 */
public final class HeapBudget {

    /** The heap of a small application without replicated state. */
    private static final long BASE_BYTES = 48 << 20;

    /** This part of the budget is kept for each kind, so that a long list of keys does not refuse every lock. */
    private static final int RESERVED_PART = 16;

    /** What uses the budget, and the part of the heap that it may use at most. */
    public enum Kind {
        MAPS(2),
        LOCKS(4),
        KEYS(1);

        private final int part;

        Kind(int part) {
            this.part = part;
        }
    }

    private record User(Kind kind, LongSupplier bytes) {}

    private final long heapBytes;
    private final long totalBytes;
    private final Map<String, User> users = new ConcurrentHashMap<>();

    /** Creates a budget for the heap of this process. */
    public HeapBudget() {
        this(Runtime.getRuntime().maxMemory());
    }

    public HeapBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        this.totalBytes = Math.max(heapBytes - Math.max(BASE_BYTES, heapBytes / 4), heapBytes / 4);
    }

    /**
     * Adds a user, or replaces the one with this kind and name.
     *
     * @param bytes its estimated heap use; must take no lock
     * @return how many bytes it may use at the time of each call, including those that it has
     */
    public LongSupplier share(Kind kind, String name, LongSupplier bytes) {
        User user = new User(kind, bytes);
        users.put(kind + name, user);
        return () -> room(user);
    }

    private long room(User asking) {
        long reserved = totalBytes / RESERVED_PART;
        long room = totalBytes;
        for (Kind kind : Kind.values()) {
            room -= kind == asking.kind() ? 0 : Math.max(reserved, used(kind, asking));
        }
        long ofKind = Math.min(Math.max(room, reserved), heapBytes / asking.kind().part);
        return Math.max(0, ofKind - used(asking.kind(), asking));
    }

    private long used(Kind kind, User except) {
        long used = 0;
        for (User user : users.values()) {
            used += user.kind() == kind && !user.equals(except) ? user.bytes().getAsLong() : 0;
        }
        return used;
    }
}
