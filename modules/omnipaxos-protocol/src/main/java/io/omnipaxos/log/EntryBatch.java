package io.omnipaxos.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects consecutive entries up to a size limit, as {@link LogReader#read} requires. The first entry is always accepted,
 * and none is accepted after one was rejected. Not thread-safe.
 */
public final class EntryBatch {

    private final List<LogEntry> entries = new ArrayList<>();
    private long remainingBytes;

    /** Creates an empty batch with a limit on the sum of {@link LogEntry#size()}. */
    public EntryBatch(long maxBytes) {
        this.remainingBytes = Math.max(0, maxBytes);
    }

    /** Returns the longest prefix of the entries that fits. */
    public static List<LogEntry> prefixOf(List<LogEntry> entries, long maxBytes) {
        EntryBatch batch = new EntryBatch(maxBytes);
        for (int i = 0; i < entries.size() && batch.hasRoom(); i++) {
            batch.offer(entries.get(i));
        }
        return batch.entries();
    }

    /** Adds the next entry if it fits. */
    public void offer(LogEntry entry) {
        remainingBytes -= entry.size();
        if (remainingBytes >= 0 || entries.isEmpty()) {
            entries.add(entry);
        }
    }

    /** Returns whether another entry may fit. */
    public boolean hasRoom() {
        return remainingBytes > 0 || entries.isEmpty();
    }

    /** Returns the bytes left until the limit, at least 0. */
    public long remainingBytes() {
        return Math.max(0, remainingBytes);
    }

    /** Returns the accepted entries without copying them. */
    public List<LogEntry> entries() {
        return entries;
    }
}
