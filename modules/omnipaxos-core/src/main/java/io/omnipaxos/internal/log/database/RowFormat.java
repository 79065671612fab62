package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.internal.protocol.wire.EntryEncoding;
import io.omnipaxos.log.Command;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Encodes rows and checkpoints in database format 1. A cluster has these rows:
 *
 * <ul>
 *   <li>{@code omnipaxos_cluster}: one, with the format number, the application, a random identity, the log start and
 *       the current snapshot.
 *   <li>{@code omnipaxos_log}: one per batch. The first has position 1; each next position adds the length of the
 *       content.
 *   <li>{@code omnipaxos_session}: one per process. An odd counter asks other writers to pause for a hundredth of a
 *       lease; {@link WritePacing} decides when.
 *   <li>{@code omnipaxos_snapshot}: part 0 is a manifest, and the state follows in parts of 256 KiB.
 * </ul>
 *
 * <p>Numbers are big-endian, and a checksum is a CRC-32C followed by a CRC-32. A log row starts with the checksum of its
 * predecessor, or the cluster identity, and a random 64-bit number. Its entries follow, each with a 32-bit length and a
 * kind: 1 is a command, 2 opens a session, 3 closes one, 4 assigns the cluster's leadership, and 5 continues at a higher
 * index. Named leaderships and locks are commands.
 *
 * <p>A manifest has the sessions, the assignments, the place in the log, the state's length and CRC-32C, and its own
 * checksum. A replica stops at a corrupt row, or at an unknown format or kind.
 */
final class RowFormat {

    private static final byte APPEND = 1;
    private static final byte OPEN = 2;
    private static final byte CLOSE = 3;
    private static final byte ASSIGN = 4;
    private static final byte RECOVER = 5;

    private static final int HEADER_BYTES = 2 * Long.BYTES;

    /** More than the fixed-length fields of any entry or manifest. */
    private static final int FIXED_BYTES = 96;

    private RowFormat() {}

    /**
     * Encodes a row for one attempt to insert it.
     *
     * @param nonce makes the row unique. If a second insert could recreate a row that the database lost, its readers would miss the
     *     loss of the rows before it, and continue a second log
     */
    static LogRow row(Checkpoint after, long nonce, List<Change> changes) {
        ByteBuffer target = ByteBuffer.allocate(HEADER_BYTES + capacity(changes))
                .putLong(after.checksum)
                .putLong(nonce);
        changes.forEach(change -> put(target, change));
        byte[] content = Arrays.copyOf(target.array(), target.position());
        return new LogRow(after.next, checksum(content, content.length), content);
    }

    /** Returns the checksum of the row that this one was written after. */
    static long predecessor(LogRow row) {
        if (row.content().length < HEADER_BYTES || checksum(row.content(), row.content().length) != row.checksum()) {
            throw corrupt("log row", row.position());
        }
        return ByteBuffer.wrap(row.content()).getLong();
    }

    static List<Change> changes(LogRow row) {
        ByteBuffer source = ByteBuffer.wrap(row.content()).position(HEADER_BYTES);
        List<Change> changes = new ArrayList<>();
        while (source.hasRemaining()) {
            changes.add(get(source));
        }
        return changes;
    }

    static byte[] manifest(Checkpoint at, long length, int checksum) {
        Sessions sessions = at.sessions;
        int names = sessions.assignments().keySet().stream()
                .mapToInt(name -> FIXED_BYTES + EntryEncoding.lengthOf(name))
                .sum();
        ByteBuffer target = ByteBuffer.allocate(
                FIXED_BYTES + names + capacity(sessions.open().values()));
        target.putInt(sessions.open().size());
        sessions.open().values().forEach(open -> put(target, open));
        target.putInt(sessions.assignments().size());
        sessions.assignments().forEach((name, assignment) -> {
            EntryEncoding.putText(target, name);
            target.putLong(assignment.session()).putLong(assignment.token());
        });
        target.putLong(sessions.recoveredAt())
                .putLong(at.checksum)
                .putLong(at.next)
                .putLong(at.index());
        target.putLong(length).putInt(checksum);
        target.putLong(checksum(target.array(), target.position()));
        return Arrays.copyOf(target.array(), target.position());
    }

    static StoredSnapshot snapshot(LogTables tables, LogTables.SnapshotKey key, byte[] manifest) {
        ByteBuffer source = ByteBuffer.wrap(manifest);
        int end = manifest.length - Long.BYTES;
        if (end <= 0 || source.getLong(end) != checksum(manifest, end)) {
            throw corrupt("snapshot", key.position());
        }
        Map<Long, Change.Open> open = new LinkedHashMap<>();
        for (int left = source.getInt(); left > 0; left--) {
            Change.Open session = (Change.Open) get(source);
            open.put(session.session(), session);
        }
        Map<String, Sessions.Assignment> assignments = new TreeMap<>();
        for (int left = source.getInt(); left > 0; left--) {
            assignments.put(EntryEncoding.getText(source), new Sessions.Assignment(source.getLong(), source.getLong()));
        }
        Sessions sessions = new Sessions(open, assignments, source.getLong());
        Checkpoint at = new Checkpoint(key.position(), source.getLong(), source.getLong(), source.getLong(), sessions);
        return new StoredSnapshot(tables, key, at, source.getLong(), source.getInt());
    }

    static IllegalStateException corrupt(String what, long position) {
        return new IllegalStateException(
                "The " + what + " at position " + position
                        + " in the database is corrupt or missing. Stop all replicas. Then restore the tables, or delete the cluster's rows from all its tables, and restore a backup");
    }

    private static int capacity(Collection<? extends Change> changes) {
        int bytes = 0;
        for (Change change : changes) {
            bytes += FIXED_BYTES;
            if (change instanceof Change.Append append) {
                bytes += append.command().payload().length;
            } else if (change instanceof Change.Open open) {
                bytes += EntryEncoding.lengthOf(
                        open.participant().url() + open.participant().version());
                NodeProfile profile = open.profile();
                bytes += profile == null
                        ? 0
                        : FIXED_BYTES + EntryEncoding.lengthOf(profile.name() + profile.applicationVersion());
            } else if (change instanceof Change.Assign assign) {
                bytes += EntryEncoding.lengthOf(assign.name());
            }
        }
        return bytes;
    }

    private static void put(ByteBuffer target, Change change) {
        int start = target.putInt(0).position();
        switch (change) {
            case Change.Append append -> EntryEncoding.putEntry(target.put(APPEND), append.command());
            case Change.Open open -> {
                Participant participant = open.participant();
                target.put(OPEN).putLong(open.session()).put((byte) (open.candidate() ? 1 : 0));
                target.putLong(participant.pid()).putInt(participant.priority());
                EntryEncoding.putText(target, participant.url());
                EntryEncoding.putText(target, participant.version());
                target.putInt(participant.supportedLevel()).putInt(participant.allowedLevel());
                NodeProfile profile = open.profile();
                if (profile != null) {
                    EntryEncoding.putText(target, profile.name());
                    EntryEncoding.putText(target, profile.applicationVersion());
                    target.putLong(profile.incarnation()).putLong(profile.uptimeMillis());
                    if (profile.lastChoice()) {
                        target.put((byte) 1);
                    }
                }
            }
            case Change.Close close -> target.put(CLOSE).putLong(close.session());
            case Change.Assign assign -> {
                EntryEncoding.putText(target.put(ASSIGN), assign.name());
                target.putLong(assign.session());
            }
            case Change.Recover recover -> target.put(RECOVER).putLong(recover.index());
        }
        target.putInt(start - Integer.BYTES, target.position() - start);
    }

    /** Ignores fields that a later release adds at the end of an entry. */
    private static Change get(ByteBuffer source) {
        int length = source.getInt();
        ByteBuffer entry = source.slice(source.position(), length);
        source.position(source.position() + length);
        byte kind = entry.get();
        return switch (kind) {
            case APPEND -> new Change.Append((Command) EntryEncoding.getEntry(entry));
            case OPEN ->
                new Change.Open(
                        entry.getLong(),
                        entry.get() != 0,
                        new Participant(
                                entry.getLong(),
                                entry.getInt(),
                                EntryEncoding.getText(entry),
                                EntryEncoding.getText(entry),
                                entry.getInt(),
                                entry.getInt()),
                        entry.hasRemaining()
                                ? new NodeProfile(
                                        EntryEncoding.getText(entry),
                                        EntryEncoding.getText(entry),
                                        entry.getLong(),
                                        entry.getLong(),
                                        entry.hasRemaining() && entry.get() != 0,
                                        null)
                                : null);
            case CLOSE -> new Change.Close(entry.getLong());
            case ASSIGN -> new Change.Assign(EntryEncoding.getText(entry), entry.getLong());
            case RECOVER -> new Change.Recover(entry.getLong());
            default ->
                throw new IllegalStateException(
                        "The database has an entry of kind " + kind + ". Start this replica with a newer release");
        };
    }

    private static long checksum(byte[] content, int length) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(content, 0, length);
        low.update(content, 0, length);
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}
