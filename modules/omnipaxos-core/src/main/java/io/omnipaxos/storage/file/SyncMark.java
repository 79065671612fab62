package io.omnipaxos.storage.file;

import io.omnipaxos.internal.log.file.FileLayer;
import io.omnipaxos.internal.log.file.OpenFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file with the sequence number of the last synced record. Without it, a segment that lost its end looks like one whose
 * last write was interrupted.
 *
 * <p>The mark is written after each sync and is never synced itself: any value that survives is a valid lower bound. A
 * missing, outdated or corrupt mark therefore proves nothing and is no error. Its content is the number (8 bytes) and a
 * checksum that includes the identity of the storage (4 bytes).
 */
final class SyncMark implements Closeable {

    private static final String NAME = "synced";
    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final OpenFile file;
    private final ByteBuffer content = ByteBuffer.allocate(BYTES);

    private SyncMark(OpenFile file) {
        this.file = file;
    }

    /** Opens the mark, and creates an empty one if there is none. */
    static SyncMark open(Path directory, FileLayer layer) throws IOException {
        Path path = directory.resolve(NAME);
        return new SyncMark(exists(directory, layer) ? layer.open(path) : layer.create(path));
    }

    /** Returns the sequence number of a record that is known to have been synced, or 0. */
    static long read(Path directory, FileLayer layer, Checksum checksum) throws IOException {
        if (!exists(directory, layer)) {
            return 0;
        }
        try (OpenFile mark = layer.open(directory.resolve(NAME))) {
            ByteBuffer found = ByteBuffer.allocate(BYTES);
            mark.read(found, 0);
            boolean valid =
                    !found.hasRemaining() && found.getInt(Long.BYTES) == checksum.of(found.array(), 0, Long.BYTES);
            return valid ? found.getLong(0) : 0;
        }
    }

    private static boolean exists(Path directory, FileLayer layer) throws IOException {
        return layer.list(directory).contains(NAME);
    }

    void write(long sequence, Checksum checksum) throws IOException {
        content.clear().putLong(sequence).putInt(checksum.of(content.array(), 0, Long.BYTES));
        file.write(content.flip(), 0);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
