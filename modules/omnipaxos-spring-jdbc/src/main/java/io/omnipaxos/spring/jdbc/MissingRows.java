package io.omnipaxos.spring.jdbc;

import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Creates the rows of a claim table within the running transaction, also while other transactions do the same. Thread-safe. */
final class MissingRows {

    private static final Pattern RESOURCE_IS_KEY =
            Pattern.compile("(PRIMARY KEY|UNIQUE KEY \\S+) \\([`\"]?resource[`\"]?\\)", Pattern.CASE_INSENSITIVE);

    /** MySQL's errors for a missing permission, or for a row that a table with further columns or constraints does not accept. */
    private static final Set<Integer> REFUSALS = Set.of(1048, 1142, 1143, 1364, 1452, 1644, 3819, 4025);

    private final JdbcClient jdbc;
    private final String table;

    private volatile @Nullable Boolean createsAhead;

    MissingRows(JdbcClient jdbc, String table) {
        this.jdbc = jdbc;
        this.table = table;
    }

    /**
     * Runs before the row is updated. On InnoDB, an update of a missing row locks the gap, and two transactions that then insert into
     * it would deadlock. A query for the row is no alternative, because it would take the snapshot before the lock.
     */
    void createAhead(Dialect dialect, String resource) {
        if (dialect != Dialect.MYSQL || Boolean.FALSE.equals(createsAhead)) {
            return;
        }
        try {
            if (createsAhead == null) {
                createsAhead = jdbc.sql("show create table " + table)
                        .query((row, number) ->
                                RESOURCE_IS_KEY.matcher(row.getString(2)).find())
                        .single();
            }
            if (Boolean.TRUE.equals(createsAhead)) {
                insert(dialect, resource, " on duplicate key update token = token");
            }
        } catch (DataAccessException failure) {
            if (!(failure.getCause() instanceof SQLException cause && REFUSALS.contains(cause.getErrorCode()))) {
                throw failure;
            }
            createsAhead = false;
        }
    }

    /** Runs when the row was not found. It may exist by now. */
    void create(Dialect dialect, String resource) {
        try {
            // On PostgreSQL, a duplicate key would end the transaction.
            insert(dialect, resource, dialect == Dialect.POSTGRESQL ? " on conflict (resource) do nothing" : "");
        } catch (DuplicateKeyException createdMeanwhile) {
            // The caller locks that row.
        }
    }

    private void insert(Dialect dialect, String resource, String onConflict) {
        jdbc.sql("insert into " + table + " (" + dialect.resourceColumn() + ", token) values (:resource, 0)"
                        + onConflict)
                .param("resource", resource)
                .update();
    }
}
