package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The physical addresses of rows on PostgreSQL, for a serializable transaction that stores a time. A search by key would put a
 * predicate lock on the table or on a page of its index. The time of any other job would conflict with that lock, and one of two
 * unrelated jobs would fail. A read by address locks only its row, which no fenced transaction of the holder writes.
 */
public record RowAddresses(Map<String, String> byId) {

    public static final RowAddresses NONE = new RowAddresses(Map.of());

    private static final String TIME = "time";

    /** Must run outside the transaction. Also looks for the time of the run, which saves a query. */
    public static RowAddresses of(JdbcRows rows, List<Resource> resources, Resource job, long time)
            throws SQLException {
        if (rows.dialect() != SqlDialect.POSTGRESQL) {
            return NONE;
        }
        Map<String, String> byId = new HashMap<>();
        List<Object> keys = new ArrayList<>(List.of(job.id(), time));
        resources.forEach(resource -> keys.add(resource.id()));
        try {
            rows.query(
                            "SELECT resource_id, ctid, scheduled_time FROM " + rows.table()
                                    + " WHERE (resource_id, scheduled_time) IN ((?, ?)"
                                    + ", (?, 0)".repeat(resources.size()) + ")",
                            row -> Map.entry(row.getLong(3) == time ? TIME : row.getString(1), row.getString(2)),
                            keys.toArray())
                    .forEach(row -> byId.put(row.getKey(), row.getValue()));
        } catch (SQLException failure) {
            // Views, and other products with PostgreSQL's protocol, have no addresses.
            if (!String.valueOf(failure.getSQLState()).matches("42...|0A000")) {
                throw failure;
            }
        }
        return new RowAddresses(byId);
    }

    boolean mayHaveTime() {
        return byId.isEmpty() || byId.containsKey(TIME);
    }

    /** Returns the addresses if the transaction of these rows needs them. */
    public RowAddresses neededBy(JdbcRows rows) throws SQLException {
        return !byId.isEmpty() && rows.isolation() == Connection.TRANSACTION_SERIALIZABLE ? this : NONE;
    }

    /** Verifies a mark as {@link FenceProtocol#verify} does. Returns false if it is not at its address, as after {@code VACUUM FULL}. */
    public boolean verify(JdbcRows rows, Resource resource, Mark mark) throws SQLException {
        String address = byId.get(resource.id());
        if (address == null) {
            return false;
        }
        // The planner would scan a small table. The concatenation keeps it from using the index.
        rows.update("SET LOCAL enable_seqscan = off");
        List<Mark> found =
                rows.readAndLock(" WHERE ctid = CAST(? AS tid) AND resource_id || '' = ?", address, resource.id());
        rows.update("SET LOCAL enable_seqscan TO DEFAULT");
        return found.contains(mark);
    }
}
