package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.log.database.LogTables.ClusterRow;
import io.omnipaxos.internal.log.database.LogTables.LogRow;
import io.omnipaxos.internal.log.database.LogTables.Poll;
import io.omnipaxos.internal.log.database.LogTables.SnapshotKey;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log in order, and decides which rows are committed (rules 1 and 2). The listener receives a row only once it is
 * confirmed to be durable (rule 8).
 */
final class LogCursor {

    /** How a poll relates to what was read before. */
    enum Continuity {
        INTACT,
        COMPACTED,
        LOST
    }

    private final LogTables tables;
    private final Outbox outbox;
    private final DatabaseReplica.Listener listener;
    private final long identity;
    private final @Nullable StoredSnapshot snapshot;
    private final Queue<Row> unconfirmed = new ArrayDeque<>();
    private Checkpoint at;
    private Checkpoint confirmed;
    private boolean advanced;

    private record Row(SortedMap<Long, LogEntry> entries, Checkpoint after) {}

    /** Starts at the current snapshot of a cluster. */
    LogCursor(LogTables tables, ClusterRow cluster, Outbox outbox, DatabaseReplica.Listener listener) {
        this.tables = tables;
        this.outbox = outbox;
        this.listener = listener;
        this.identity = cluster.identity();
        this.snapshot =
                cluster.snapshot().equals(SnapshotKey.NONE) ? null : StoredSnapshot.open(tables, cluster.snapshot());
        this.at = snapshot == null ? Checkpoint.first(identity, 0) : snapshot.checkpoint();
        this.confirmed = at;
        outbox.abandonSent();
        listener.restart(snapshot);
    }

    boolean startedAt(StoredSnapshot other) {
        return other.equals(snapshot);
    }

    boolean reads(long clusterIdentity) {
        return identity == clusterIdentity;
    }

    /** Returns whether no poll has been intact yet. */
    boolean isNew() {
        return !advanced;
    }

    /** Returns the place after the last row that was read, where the next row is written. */
    Checkpoint at() {
        return at;
    }

    /** Returns the place after the last row that the listener has received. */
    Checkpoint confirmed() {
        return confirmed;
    }

    boolean hasUnconfirmedRows() {
        return !unconfirmed.isEmpty();
    }

    List<Command> unconfirmedCommands() {
        return unconfirmed.stream()
                .flatMap(row -> row.entries().values().stream())
                .filter(Command.class::isInstance)
                .map(Command.class::cast)
                .toList();
    }

    /** Passes the rows up to this position to the listener. */
    void confirm(long position) {
        while (!unconfirmed.isEmpty() && unconfirmed.element().after().anchor <= position) {
            Row row = unconfirmed.remove();
            confirmed = row.after();
            listener.committed(row.entries(), confirmed);
        }
    }

    /** Continues after the last confirmed row. Commands in the discarded rows are not sent again. */
    void discardUnconfirmedRows() {
        unconfirmed.clear();
        at = confirmed;
    }

    Continuity check(Poll poll) {
        if (poll.identity() != identity) {
            return Continuity.LOST;
        }
        if (poll.logStart() > at.anchor) {
            return Continuity.COMPACTED;
        }
        return at.anchor == 0 || Objects.equals(poll.anchorChecksum(), at.checksum)
                ? Continuity.INTACT
                : Continuity.LOST;
    }

    /** Reads the new rows of an intact poll. */
    void advance(Poll poll) {
        advanced = true;
        for (LogRow row = poll.rows().get(at.next);
                row != null;
                row = poll.rows().get(at.next)) {
            if (RowFormat.predecessor(row) != at.checksum) {
                // Its writer continued a history that the database had lost. No reader accepts it.
                tables.deleteRow(row.position(), row.checksum());
                return;
            }
            accept(row);
        }
    }

    private void accept(LogRow row) {
        SortedMap<Long, LogEntry> entries = new TreeMap<>();
        Sessions sessions = at.sessions;
        long index = at.index();
        for (Change change : RowFormat.changes(row)) {
            index = change instanceof Change.Recover recover ? Math.max(recover.index(), index + 1) : index + 1;
            sessions = sessions.after(index, change);
            Sessions.Assignment leadership = sessions.leadership();
            if (change instanceof Change.Append append) {
                outbox.committed(append.command());
                entries.put(index, append.command());
            } else if (leadership != null && leadership.token() == index) {
                entries.put(index, new LeadershipEntry(sessions.ballot(leadership)));
            }
        }
        at = new Checkpoint(row.position(), row.checksum(), row.position() + row.content().length, index, sessions);
        unconfirmed.add(new Row(entries, at));
    }
}
