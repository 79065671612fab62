package io.omnipaxos.internal.jdbc.fencing.eviction;

import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows as the raise and the sweep of one grant use them. A row that another transaction has locked is not written, and the
 * transactions that verify an older mark are ended where {@link SessionTags} or {@link SessionNames} identify them.
 */
public record NonBlockingRows(JdbcRows rows, Grant grant, LockedRows locks) implements FenceRows {

    private static final Logger LOGGER = LoggerFactory.getLogger(NonBlockingRows.class);

    /** The row was not replaced, because it is locked. */
    public static final class LockedException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient Mark mark;
        private final SqlDialect dialect;

        LockedException(Mark mark, SqlDialect dialect) {
            super(null, null, false, false);
            this.mark = mark;
            this.dialect = dialect;
        }

        Mark mark() {
            return mark;
        }

        String advice() {
            return dialect == SqlDialect.POSTGRESQL
                    ? "The server ends it after " + SqlDialect.SILENCE_SECONDS
                            + " idle seconds. If it stays, find the session"
                            + " in pg_stat_activity and end it with pg_terminate_backend"
                    : "Find the session in information_schema.innodb_trx and end it with KILL. Nodes do that themselves if"
                            + " they share a database user, or have the privileges PROCESS and CONNECTION ADMIN";
        }
    }

    @Override
    public @Nullable Mark read(Resource resource) throws SQLException {
        return rows.read(resource);
    }

    @Override
    public @Nullable Mark readAndLock(Resource resource) throws SQLException {
        return rows.readAndLock(resource);
    }

    @Override
    public boolean insert(Resource resource, Mark mark) throws SQLException {
        return rows.insert(resource, mark);
    }

    @Override
    public boolean replace(Resource resource, Mark expected, Mark mark) throws SQLException {
        if (!rows.isWritable(resource.id())) {
            if (!expected.equals(rows.read(resource))) {
                return false;
            }
            if (locks.isOverdue(expected)) {
                endTransactionsOf(expected);
            }
            throw new LockedException(expected, rows.dialect());
        }
        boolean isReplaced = rows.replace(resource, expected, mark);
        // A rerun or a leader task needs the rows that its predecessor has locked.
        if (isReplaced && grant.endsFormerTransactions) {
            endTransactionsOf(expected);
        }
        return isReplaced;
    }

    /** A lower token on the row of a grant that is held belongs to a grant that has ended. */
    private void endTransactionsOf(Mark former) {
        if (former.token() < grant.token && grant.isHeld() && endSessions(former)) {
            LOGGER.warn(
                    "Ended a database session in which the former holder of '{}' with token {} had left a transaction open",
                    grant.resource,
                    former.token());
        }
    }

    private boolean endSessions(Mark former) {
        return switch (rows.dialect()) {
            case POSTGRESQL -> SessionNames.endSessions(rows, former);
            case MYSQL -> SessionTags.endSessions(rows, former);
            case H2 -> false;
        };
    }

    @Override
    public void delete(String id, long token) throws SQLException {
        if (rows.isWritable(id)) {
            rows.delete(id, token);
        }
    }

    @Override
    public List<LockRow> locks(String clusterId) throws SQLException {
        return rows.locks(clusterId);
    }
}
