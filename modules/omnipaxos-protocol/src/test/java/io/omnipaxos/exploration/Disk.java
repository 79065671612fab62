package io.omnipaxos.exploration;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.log.EntryBatch;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.storage.StorageRules;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

/** What survives a crash. It rejects the writes that every storage rejects. A snapshot has no content, and travels in two pieces. */
final class Disk implements LogReader {

    private static final int SNAPSHOT_BYTES = 2;

    private final UUID identity;
    private DurableState state = DurableState.EMPTY;

    /** The entries after the compacted index. */
    private final List<LogEntry> entries = new ArrayList<>();

    private final NavigableMap<Long, SnapshotInfo> snapshots = new TreeMap<>();

    Disk(UUID identity) {
        this.identity = identity;
    }

    UUID identity() {
        return identity;
    }

    DurableState state() {
        return state;
    }

    /** Returns whether the disk has this decided entry at this index, or a snapshot that covers it. */
    boolean holds(long index, LogEntry entry) {
        return index <= state.compactedIndex() || (index <= state.acceptedIndex() && entry.equals(entryAt(index)));
    }

    LogEntry entryAt(long index) {
        return entries.get(positionOf(index));
    }

    void write(WriteBatch batch) {
        DurableState next = StorageRules.afterAnyGrant(state, batch);
        if (batch.compactedIndex() != null) {
            StorageRules.checkCompaction(batch, snapshots());
            entries.subList(0, Math.min(entries.size(), positionOf(next.compactedIndex() + 1)))
                    .clear();
            snapshots.headMap(next.compactedIndex()).clear();
        }
        state = next;
        LogWrite write = batch.entries();
        if (write != null) {
            entries.subList(positionOf(write.firstIndex()), entries.size()).clear();
            entries.addAll(write.entries());
        }
    }

    void write(SnapshotPart part) {
        StorageRules.checkNewer(state, part);
        if (part.isLast()) {
            snapshots.put(part.snapshot().index(), part.snapshot());
        }
    }

    void takeSnapshot(long index, ClusterConfiguration configuration) {
        snapshots.put(index, new SnapshotInfo(index, configuration, SNAPSHOT_BYTES, 0));
    }

    long newestSnapshotIndex() {
        return snapshots.isEmpty() ? 0 : snapshots.lastKey();
    }

    @Override
    public List<LogEntry> read(long from, long to, long maxBytes) {
        StorageRules.checkRange(from, to, state.compactedIndex() + 1, state.acceptedIndex());
        return EntryBatch.prefixOf(entries.subList(positionOf(from), positionOf(to) + 1), maxBytes);
    }

    @Override
    public List<SnapshotInfo> snapshots() {
        return List.copyOf(snapshots.values());
    }

    @Override
    public byte[] readSnapshot(long index, long offset, int maxBytes) {
        SnapshotInfo snapshot = snapshots.get(index);
        if (snapshot == null) {
            throw new IndexOutOfBoundsException("there is no snapshot of index " + index);
        }
        StorageRules.checkOffset(snapshot, offset);
        return new byte[1];
    }

    private int positionOf(long index) {
        return Math.toIntExact(index - state.compactedIndex() - 1);
    }
}
