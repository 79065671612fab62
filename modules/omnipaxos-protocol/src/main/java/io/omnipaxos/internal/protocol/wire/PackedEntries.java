package io.omnipaxos.internal.protocol.wire;

import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Log entries as storages have them, each behind its length. They take no names, and are copied rather than taken apart: most
 * of what nodes send each other are entries.
 */
final class PackedEntries {

    private PackedEntries() {}

    static void write(CborWriter out, String name, List<? extends LogEntry> entries) {
        int length = 0;
        for (LogEntry entry : entries) {
            length += Integer.BYTES + EntryEncoding.lengthOf(entry);
        }
        out.bytes(name, length, target -> {
            for (LogEntry entry : entries) {
                EntryEncoding.putEntry(target.putInt(EntryEncoding.lengthOf(entry)), entry);
            }
        });
    }

    /**
     * Reads what was written.
     *
     * @param kind of all entries
     * @throws UnknownKindException if a later release knows more kinds of entries
     * @throws RuntimeException if it is something else
     */
    static <T extends LogEntry> List<T> read(byte[] bytes, Class<T> kind) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        List<T> entries = new ArrayList<>();
        while (source.hasRemaining()) {
            int end = source.position() + Integer.BYTES + source.getInt();
            if (!EntryEncoding.isKnown(source.limit(end))) {
                throw new UnknownKindException("an entry");
            }
            entries.add(kind.cast(EntryEncoding.getEntry(source)));
            if (source.hasRemaining()) {
                throw new IllegalArgumentException("an entry has trailing data");
            }
            source.limit(bytes.length);
        }
        return entries;
    }
}
