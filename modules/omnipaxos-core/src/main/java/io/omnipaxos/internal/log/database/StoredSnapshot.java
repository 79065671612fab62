package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot in the database. Part 0 is its manifest; the state follows in parts of equal size. Thread-safe. */
public final class StoredSnapshot implements LogReader {

    static final int PART_BYTES = 1 << 18;

    /** Snapshots in this mode have no members. */
    private static final ClusterConfiguration PLACEHOLDER = ClusterConfiguration.majority(1, List.of(1L));

    final SnapshotKey key;
    private final LogTables tables;
    private final Checkpoint checkpoint;
    private final SnapshotInfo info;
    private volatile @Nullable DatabaseException readFailure;

    StoredSnapshot(LogTables tables, SnapshotKey key, Checkpoint checkpoint, long length, int checksum) {
        this.tables = tables;
        this.key = key;
        this.checkpoint = checkpoint;
        this.info = new SnapshotInfo(checkpoint.index(), PLACEHOLDER, length, checksum);
    }

    static StoredSnapshot open(LogTables tables, SnapshotKey key) {
        return RowFormat.snapshot(tables, key, part(tables, key, 0));
    }

    private static byte[] part(LogTables tables, SnapshotKey key, int number) {
        byte[] content = tables.readPart(key, number);
        if (content == null) {
            throw new DatabaseException(
                    "Part " + number + " of the snapshot at position " + key.position() + " was deleted", null);
        }
        return content;
    }

    public Checkpoint checkpoint() {
        return checkpoint;
    }

    /** Throws the failure of an earlier read, if any. A state machine may have wrapped or swallowed it. */
    public void rethrowReadFailure() {
        DatabaseException failure = readFailure;
        if (failure != null) {
            throw failure;
        }
    }

    public SnapshotInfo info() {
        return info;
    }

    @Override
    public List<LogEntry> read(long from, long to, long maxBytes) {
        throw new IndexOutOfBoundsException("A snapshot has no entries");
    }

    @Override
    public List<SnapshotInfo> snapshots() {
        return List.of(info);
    }

    @Override
    public byte[] readSnapshot(long index, long offset, int maxBytes) {
        if (index != info.index()) {
            throw new IndexOutOfBoundsException("A newer snapshot has replaced that of index " + index);
        }
        byte[] content;
        try {
            content = part(tables, key, Math.toIntExact(offset / PART_BYTES + 1));
        } catch (DatabaseException failure) {
            readFailure = failure;
            throw failure;
        }
        int start = (int) (offset % PART_BYTES);
        if (start >= content.length) {
            throw RowFormat.corrupt("snapshot", key.position());
        }
        return Arrays.copyOfRange(content, start, start + Math.min(content.length - start, maxBytes));
    }
}
