package io.omnipaxos.internal.jdbc.fencing.protocol;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statements of {@link FenceProtocol}. Each method is one statement. */
public interface FenceRows {

    /**
     * The content of a resource's row.
     *
     * @param incarnation a random number that is drawn whenever the row is written
     */
    record Mark(long token, long incarnation) {}

    /** The row of a lock. */
    record LockRow(String id, long token) {}

    @Nullable
    Mark read(Resource resource) throws SQLException;

    /** Reads the latest content, and keeps the row from changing until the transaction ends. */
    @Nullable
    Mark readAndLock(Resource resource) throws SQLException;

    /** Returns false if the row exists. */
    boolean insert(Resource resource, Mark mark) throws SQLException;

    /** Returns false if the row is missing or has another content. */
    boolean replace(Resource resource, Mark expected, Mark mark) throws SQLException;

    /** Deletes a row if it has this token. */
    void delete(String id, long token) throws SQLException;

    List<LockRow> locks(String clusterId) throws SQLException;
}
