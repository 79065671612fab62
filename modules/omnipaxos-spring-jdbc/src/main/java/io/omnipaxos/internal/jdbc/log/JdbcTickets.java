package io.omnipaxos.internal.jdbc.log;

import static io.omnipaxos.internal.jdbc.StoredText.units;

import io.omnipaxos.internal.jdbc.StoredText;
import io.omnipaxos.internal.jdbc.TaggedSessions;
import io.omnipaxos.internal.jdbc.TicketLocation;
import io.omnipaxos.internal.log.database.DatabaseException;
import io.omnipaxos.internal.node.tickets.TicketRow;
import io.omnipaxos.internal.node.tickets.TicketTable;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The statements on the ticket table. A key is stored in UTF-16, so it sorts as a string does, whatever the server's collation. The
 * row of a long key has its beginning and a hash in {@code lock_key}, and the remainder in {@code key_rest}.
 */
final class JdbcTickets implements TicketTable, TicketLocation {

    private static final int INDEXED_BYTES = 512;
    private static final int HASH_BYTES = 32;

    private static final String COLUMNS =
            "lock_key, key_rest, place, claim_id, session_id, since_millis, keep_until_millis, revocations, ticket_number";
    private static final String OF_HOLDER = " WHERE cluster_id = ? AND lock_key = ? AND place = 0";

    private final TicketConnections connections;
    private final Platform platform;
    private final String table;
    private final String cluster;
    private volatile @Nullable Marks marks;

    private record Marks(String table, UnaryOperator<String> idOfKey) {}

    JdbcTickets(TicketConnections connections, Platform platform, String table, String cluster) {
        this.connections = connections;
        this.platform = platform;
        this.table = table;
        this.cluster = cluster;
    }

    @Override
    public String name() {
        return table;
    }

    @Override
    public Object[] valuesOf(String key, long claim, long place) {
        return new Object[] {cluster, stored(key), place, claim};
    }

    @Override
    public void lookForMarks(String fencingTable, UnaryOperator<String> idOfKey) {
        marks = new Marks(fencingTable, idOfKey);
    }

    @Override
    public boolean looksForMarks() {
        return marks != null;
    }

    private static byte[] stored(String key) {
        byte[] units = units(key);
        return units.length <= INDEXED_BYTES ? units : withSuffix(units, StoredText.hash(key));
    }

    private static byte[] withSuffix(byte[] key, byte[] suffix) {
        int length = Math.min(key.length, INDEXED_BYTES);
        return ByteBuffer.allocate(length + suffix.length)
                .put(key, 0, length)
                .put(suffix)
                .array();
    }

    private static TicketRow rowOf(ResultSet row) throws SQLException {
        String key = ByteBuffer.wrap(withSuffix(row.getBytes(1), row.getBytes(2)))
                .asCharBuffer()
                .toString();
        return new TicketRow(
                key,
                row.getLong(3),
                row.getLong(4),
                row.getLong(9),
                row.getLong(5),
                row.getLong(6),
                row.getLong(7),
                row.getInt(8) != 0);
    }

    private TicketSql values(TicketRow row, String number) {
        String rest = row.key().substring(Math.min(row.key().length(), INDEXED_BYTES / Character.BYTES));
        return new TicketSql(
                "(?, ?, ?, ?, ?, ?, ?, ?, 0, " + number + ")",
                cluster,
                stored(row.key()),
                units(rest),
                row.place(),
                row.claim(),
                row.session(),
                row.sinceMillis(),
                row.keepUntilMillis());
    }

    private TicketSql insert(TicketRow row, String number) {
        return new TicketSql("INSERT INTO " + table + " (cluster_id, " + COLUMNS + ") VALUES ")
                .then(values(row, number));
    }

    private TicketSql ofKeys(Collection<String> keys, long lastNumber) {
        return new TicketSql(" FROM " + table + " WHERE cluster_id = ?", cluster)
                .then(
                        " AND lock_key IN (?" + ", ?".repeat(keys.size() - 1) + ")",
                        keys.stream().map(JdbcTickets::stored).toArray())
                .then(platform.unlimited(" AND (place = 0 OR ticket_number <= ?)"), lastNumber);
    }

    /**
     * A default value is drawn before the insert waits for the key, so it could be below that of an earlier holder. The number therefore
     * comes from a second write.
     */
    @Override
    public Attempt take(TicketRow holder, long lastNumber) {
        Marks fencing = marks;
        TicketSql read = (fencing == null
                        ? new TicketSql("SELECT " + COLUMNS + ", 1")
                        : new TicketSql(
                                "SELECT " + COLUMNS + ", (SELECT COUNT(*) FROM " + fencing.table()
                                        + " WHERE resource_id = ? AND scheduled_time = 0)",
                                fencing.idOfKey().apply(holder.key())))
                .then(ofKeys(List.of(holder.key(), TicketRow.WATERMARK_KEY), lastNumber));
        try {
            return connections.run((connection, prepare) -> {
                TicketSql.On on = new TicketSql.On(platform, connection, prepare);
                Attempt attempt = null;
                switch (platform) {
                    case POSTGRESQL ->
                        attempt = on.unlessLocked(takeOnPostgres(holder).then(read), JdbcTickets::attemptOf);
                    case MYSQL -> takeOnMySql(on, holder);
                    case H2 -> takeOnH2(on, holder);
                }
                return attempt != null ? attempt : on.query(read, JdbcTickets::attemptOf);
            });
        } catch (DatabaseException failure) {
            // The fencing table may be gone.
            marks = null;
            throw failure;
        }
    }

    private TicketSql takeOnPostgres(TicketRow holder) {
        return insert(holder, "-1")
                .then(
                        " ON CONFLICT (" + Table.TICKET.key + ") DO NOTHING; UPDATE " + table
                                + " SET ticket_number = DEFAULT" + OF_HOLDER + " AND claim_id = ?; ",
                        cluster,
                        stored(holder.key()),
                        holder.claim());
    }

    /** The second row collides with the first. */
    private void takeOnMySql(TicketSql.On on, TicketRow holder) throws SQLException {
        int _ = on.update(insert(holder, "-1")
                .then(", ")
                .then(values(holder, "NULL"))
                .then(
                        " ON DUPLICATE KEY UPDATE ticket_number = IF(claim_id = ?, VALUES(ticket_number), ticket_number)",
                        holder.claim()));
    }

    /** The first row only reserves the key for the transaction. */
    private void takeOnH2(TicketSql.On on, TicketRow holder) throws SQLException {
        Connection connection = on.connection();
        connection.setAutoCommit(false);
        try {
            if (on.update(insert(holder, "-1")) > 0) {
                int _ = on.update(new TicketSql("DELETE FROM " + table + OF_HOLDER, cluster, stored(holder.key())));
                if (on.update(insert(holder, "DEFAULT")) > 0) {
                    connection.commit();
                }
            }
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private static Attempt attemptOf(PreparedStatement statement) throws SQLException {
        List<TicketRow> rows = new ArrayList<>();
        long watermark = -1;
        boolean isUnmarked = false;
        try (ResultSet found = statement.getResultSet()) {
            while (found.next()) {
                TicketRow row = rowOf(found);
                isUnmarked = found.getLong(10) == 0;
                if (row.key().equals(TicketRow.WATERMARK_KEY)) {
                    watermark = row.sinceMillis();
                } else {
                    rows.add(row);
                }
            }
        }
        if (rows.stream().filter(TicketRow::isHolder).count() > 1) {
            throw new SQLException("The table has lost its primary key. To repair it, " + Keys.REPAIR_DUPLICATES);
        }
        return new Attempt(rows, watermark, isUnmarked);
    }

    private static List<TicketRow> rowsOf(PreparedStatement statement) throws SQLException {
        List<TicketRow> rows = new ArrayList<>();
        try (ResultSet found = statement.getResultSet()) {
            while (found.next()) {
                rows.add(rowOf(found));
            }
        }
        return rows;
    }

    private static long numberOf(ResultSet result) throws SQLException {
        try (result) {
            if (!result.next()) {
                throw new SQLException("A statement has returned no number");
            }
            return result.getLong(1);
        }
    }

    @Override
    public long enqueue(TicketRow waiter) {
        TicketSql insert = insert(waiter, "DEFAULT");
        return platform == Platform.POSTGRESQL
                ? query(
                        insert.then(" RETURNING ticket_number, set_config('synchronous_commit', 'off', true)"),
                        added -> numberOf(added.getResultSet()))
                : query(insert, added -> numberOf(added.getGeneratedKeys()));
    }

    @Override
    public List<TicketRow> read(Collection<String> keys, long lastNumber) {
        return query(new TicketSql("SELECT " + COLUMNS).then(ofKeys(keys, lastNumber)), JdbcTickets::rowsOf);
    }

    /** Long keys with the same beginning are in the order of their hashes, so a page has all of them. */
    @Override
    public List<TicketRow> page(String from, int rows) {
        byte[] last = new byte[HASH_BYTES];
        Arrays.fill(last, (byte) -1);
        String select = "SELECT " + COLUMNS + " FROM " + table + " WHERE cluster_id = ? AND lock_key >= ?";
        for (byte[] first = withSuffix(units(from.isEmpty() ? "\0" : from), new byte[0]); ; ) {
            List<TicketRow> end = query(
                    new TicketSql(select + " ORDER BY cluster_id, lock_key LIMIT 1 OFFSET " + rows, cluster, first),
                    JdbcTickets::rowsOf);
            TicketSql range = new TicketSql(select, cluster, first);
            if (!end.isEmpty()) {
                byte[] key = units(end.getFirst().key());
                first = key.length < INDEXED_BYTES ? key : withSuffix(key, last);
                range = range.then(" AND lock_key <= ?", (Object) first);
            }
            List<TicketRow> found = query(range.then(platform.unlimited("")), JdbcTickets::rowsOf).stream()
                    .filter(row -> row.key().compareTo(from) >= 0)
                    .toList();
            if (!found.isEmpty() || end.isEmpty()) {
                return found;
            }
        }
    }

    @Override
    public int count(Collection<Long> sessions, long wallMillis) {
        TicketSql count = new TicketSql(
                        "SELECT COUNT(*) FROM " + table + " WHERE cluster_id = ? AND place = 0", cluster)
                .then(" AND (keep_until_millis > ? OR session_id IN (-1", wallMillis)
                .then(", ?".repeat(sessions.size()) + "))", sessions.toArray());
        return query(count, counted -> (int) numberOf(counted.getResultSet()));
    }

    @Override
    public boolean delete(String key, long session, long claim, long place) {
        return update(new TicketSql("DELETE FROM " + table + OF_REQUEST, valuesOf(key, claim, place))
                .then(" AND session_id = ?", session));
    }

    @Override
    public void deleteLeftover(TicketRow row) {
        if (platform == Platform.MYSQL && row.isHolder() && row.session() != 0) {
            boolean _ = connections.run(
                    (connection, _) -> TaggedSessions.endAll(connection, TaggedSessions.prefix(row.claim())));
        }
        boolean _ = update(new TicketSql(
                "DELETE FROM " + table
                        + " WHERE cluster_id = ? AND lock_key = ? AND place = ? AND claim_id = ? AND session_id = ?",
                cluster,
                stored(row.key()),
                row.place(),
                row.claim(),
                row.session()));
    }

    @Override
    public boolean keep(TicketRow holder, long session, long keepUntilMillis) {
        return update(new TicketSql("UPDATE " + table + " SET session_id = ?", session)
                .then(
                        ", keep_until_millis = CASE WHEN revocations = 0 THEN ? ELSE keep_until_millis END",
                        keepUntilMillis)
                .then(
                        OF_HOLDER + " AND claim_id = ? AND session_id IN (?, ?)",
                        cluster,
                        stored(holder.key()),
                        holder.claim(),
                        holder.session(),
                        session));
    }

    @Override
    public boolean revoke(String key, long number) {
        return update(new TicketSql(
                "UPDATE " + table + " SET revocations = revocations + 1, keep_until_millis = 0" + OF_HOLDER
                        + " AND ticket_number = ?",
                cluster,
                stored(key),
                number));
    }

    @Override
    public void raiseWatermark(long index) {
        TicketSql raise = new TicketSql(
                "UPDATE " + table + " SET since_millis = GREATEST(since_millis, ?), claim_id = claim_id - 1"
                        + OF_HOLDER,
                index,
                cluster,
                stored(TicketRow.WATERMARK_KEY));
        if (!update(raise)) {
            throw new DatabaseException("The row of the watermark is locked or missing", null);
        }
    }

    private <T> T query(TicketSql sql, TicketSql.Reader<T> reader) {
        return connections.run(
                (connection, prepare) -> new TicketSql.On(platform, connection, prepare).query(sql, reader));
    }

    private boolean update(TicketSql sql) {
        return connections.run((connection, prepare) -> new TicketSql.On(platform, connection, prepare).update(sql))
                > 0;
    }

    void close() {
        connections.close();
    }
}
