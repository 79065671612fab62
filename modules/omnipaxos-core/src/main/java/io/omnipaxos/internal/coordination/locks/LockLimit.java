package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.service.session.LockTable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limits on the number and the heap use of locks. A process checks them before it sends a request. They take no part in
 * applying a command, so nodes with different heaps have the same table. Used under the monitor.
 */
public final class LockLimit {

    private static final Logger LOG = LoggerFactory.getLogger(LockLimit.class);

    private final int maxLocks;
    private final LongSupplier maxBytes;

    /** The heap use of this process's unfinished requests, which the table may not have yet. */
    private long reservedBytes;

    /** The locks that this process holds and the table does not have. They stay reserved. */
    private int outsideTable;

    private boolean warned;

    public LockLimit(int maxLocks, LongSupplier maxBytes) {
        this.maxLocks = maxLocks;
        this.maxBytes = maxBytes;
    }

    void reserve(String key) {
        reservedBytes += LockTable.footprint(key);
    }

    void unreserve(String key) {
        reservedBytes -= LockTable.footprint(key);
    }

    /** Counts a lock that is held outside the table, or with -1 its end. */
    void count(String key, int change) {
        outsideTable += change;
        reservedBytes += change * LockTable.footprint(key);
    }

    /** Returns why a request for a key is refused, or null. A request may always wait for a key that is taken. */
    @Nullable
    String refusal(LockTable table, String key, long wallMillis) {
        boolean tooMany = table.size() + outsideTable >= maxLocks;
        long room = maxBytes.getAsLong();
        boolean tooLarge = table.footprint() + reservedBytes + LockTable.footprint(key) > room;
        if (!(tooMany || tooLarge) || table.isTaken(key) || table.needsSweep(wallMillis)) {
            return null;
        }
        return tooMany
                ? "the cluster has reached the limit of " + maxLocks + " locks. Check that locks are released"
                : "the " + (table.size() + outsideTable) + " locks of the cluster have reached the limit of "
                        + (room >> 20)
                        + " MB of this node's heap, which they share with maps and the keys of jobs. Check that locks are released, increase the heap, or set"
                        + " omnipaxos.locks.max-locks";
    }

    /** Every node stores all locks, so this node's limit does not protect it from nodes that have a higher one. */
    void warnIfFarExceeded(LockTable table) {
        long room = maxBytes.getAsLong();
        if (!warned && table.footprint() - room > room / 2) {
            warned = true;
            LOG.warn(
                    "The {} locks of the cluster use about {} MB of this node's heap, but its limit is {} MB. Give all"
                            + " nodes the same heap size, or set omnipaxos.locks.max-locks to what the smallest can hold",
                    table.size(),
                    table.footprint() >> 20,
                    room >> 20);
        }
    }
}
