package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.storage.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Streams a snapshot into the database and compacts the log. Later compactions delete the parts of an abandoned upload. */
final class SnapshotUpload extends SnapshotWriter {

    /** Keeps each delete short, because renewals use the same connection. */
    private static final long DELETE_BYTES = 1 << 20;

    private final LogTables tables;
    private final SnapshotKey key;
    private final Checkpoint at;
    private final Consumer<StoredSnapshot> committed;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private final CRC32C checksum = new CRC32C();
    private long length;
    private int parts = 1;

    SnapshotUpload(LogTables tables, long id, Checkpoint at, Consumer<StoredSnapshot> committed) {
        this.tables = tables;
        this.key = new SnapshotKey(at.anchor, id);
        this.at = at;
        this.committed = committed;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        checksum.update(bytes, offset, count);
        length += count;
        int written = 0;
        while (written < count) {
            if (buffer.size() == StoredSnapshot.PART_BYTES) {
                insertPart();
            }
            int piece = Math.min(count - written, StoredSnapshot.PART_BYTES - buffer.size());
            buffer.write(bytes, offset + written, piece);
            written += piece;
        }
    }

    private void insertPart() {
        tables.insertPart(key, parts++, buffer.toByteArray());
        buffer.reset();
    }

    /** Completes the snapshot without publishing it. */
    StoredSnapshot finish() {
        insertPart();
        tables.insertPart(key, 0, RowFormat.manifest(at, length, (int) checksum.getValue()));
        return new StoredSnapshot(tables, key, at, length, (int) checksum.getValue());
    }

    @Override
    public SnapshotInfo commit() {
        StoredSnapshot snapshot = finish();
        long formerStart = tables.poll(0, 0).logStart();
        tables.publishSnapshot(key, parts, at.checksum);
        for (long from = formerStart; from < at.anchor; from += DELETE_BYTES) {
            tables.deleteCompactedRows(from + DELETE_BYTES);
        }
        tables.deleteCompactedSnapshots();
        committed.accept(snapshot);
        return snapshot.info();
    }

    @Override
    public void close() {
        buffer.reset();
    }
}
