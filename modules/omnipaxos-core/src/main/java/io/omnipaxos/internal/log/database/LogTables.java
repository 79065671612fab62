package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.node.slots.SlotTable;
import io.omnipaxos.internal.node.tickets.TicketTable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one cluster. Each method is one atomic, auto-committed statement, so a paused process holds no lock. An insert
 * does nothing if its key exists. No write returns a result: callers read what happened. Every method may throw
 * {@link DatabaseException}. Thread-safe.
 *
 * <p>A visible change is not necessarily durable: a primary can show a commit that its synchronous standby never receives. An
 * insert or renewal that changed a row and returned normally must be durable, together with all earlier commits. If that is in
 * doubt, it must throw.
 */
public interface LogTables extends AutoCloseable {

    /** Returns the cluster's row, or null if there is none. */
    @Nullable
    ClusterRow readCluster();

    /** Inserts the cluster's row, with a log start of 0. */
    void insertCluster(ClusterRow cluster);

    /**
     * Reads the cluster, its sessions and a part of its log, all as of one instant during this call.
     *
     * @param anchor the position of the last row that the caller knows
     * @param end only rows after the anchor and before this position are returned
     */
    Poll poll(long anchor, long end);

    void insertRow(LogRow row);

    /** Deletes the row at a position if it has this checksum. */
    void deleteRow(long position, long checksum);

    /** Deletes the rows that are before both this position and the log start. */
    void deleteCompactedRows(long end);

    void insertSession(SessionRow session);

    /** Sets the counter of a session if its row exists and has a lower one. */
    void renewSession(long id, long counter);

    /** Deletes a session unless its counter is higher than this one. */
    void deleteSession(long id, long counter);

    void insertPart(SnapshotKey snapshot, int part, byte[] content);

    /** Returns a part of a snapshot, or null if there is none. */
    byte @Nullable [] readPart(SnapshotKey snapshot, int part);

    /**
     * Makes a snapshot the current one, and moves the log start to the position of the previous one. Does nothing unless it is
     * newer, has this number of parts, and the row at its position has this checksum.
     */
    void publishSnapshot(SnapshotKey snapshot, int parts, long checksum);

    /** Deletes the snapshots before the log start. */
    void deleteCompactedSnapshots();

    /** Returns the lock slots of earlier releases, or null if their table cannot be used. Always returns the same. */
    default @Nullable SlotTable<Poll> slots() {
        return null;
    }

    /** Returns the tickets, or null if their table cannot be used. Always returns the same. */
    default @Nullable TicketTable tickets() {
        return null;
    }

    /**
     * Until the next poll, lets a renewal or a log row share a round trip with the statement that follows it. Each still commits by itself
     * and in order, but has succeeded only once that poll has.
     */
    default void deferWrites() {}

    /** Asks the replicas to poll now, where the database can tell them. The request may be lost, and its failure is ignored. */
    default void requestPolls() {}

    /** Sets the task for {@link #requestPolls}, which must not block. Called before the first statement. */
    default void onPollRequest(Runnable task) {}

    @Override
    void close();

    /** A cluster with its random, positive identity and its current snapshot. */
    record ClusterRow(long identity, SnapshotKey snapshot) {}

    /**
     * Identifies a snapshot.
     *
     * @param position that of the last row that it includes
     * @param id random, because replicas may write different bytes for the same state
     */
    record SnapshotKey(long position, long id) {

        /** Stands for the empty state. */
        public static final SnapshotKey NONE = new SnapshotKey(0, 0);
    }

    /** A batch of entries. Its position is that of the previous row plus that row's length, so a range bounds a response. */
    @SuppressWarnings("ArrayRecordComponent")
    record LogRow(long position, long checksum, byte[] content) {}

    /** A session, which may be deleted once its counter has not changed for its duration. */
    record SessionRow(long id, long counter, long durationNanos) {}

    /**
     * The result of a poll.
     *
     * @param identity that of the cluster, or 0 if it has no row
     * @param logStart rows before this position may have been deleted, and inserted again
     * @param anchorChecksum null if there is no row at the anchor
     * @param rows by position
     * @param sessions by id
     */
    record Poll(
            long identity,
            long logStart,
            @Nullable Long anchorChecksum,
            Map<Long, LogRow> rows,
            Map<Long, SessionRow> sessions) {}
}
