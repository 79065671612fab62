package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.Aborts;
import io.omnipaxos.internal.jdbc.LockWaits;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.SqlErrors;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The fencing table on one connection. Every write and lock names a whole primary key, so it affects no other row.
 *
 * @param table goes into SQL as it is
 * @param timeoutSeconds the limit for each statement
 * @param ignoresSession see {@link #despiteSession}
 */
public record JdbcRows(
        Connection connection, SqlDialect dialect, String table, int timeoutSeconds, boolean ignoresSession)
        implements FenceRows {

    private static final String COLUMNS =
            "resource_id, scheduled_time, cluster_id, resource_kind, resource_name, token, incarnation";

    static final String WHERE_RESOURCE = " WHERE resource_id = ? AND scheduled_time = 0";

    /** The time for the server to report a timeout, before the connection is given up. */
    private static final int CANCELLATION_SECONDS = 2;

    private static final int MYSQL_SYNTAX_ERROR = 1064;
    private static final String DIVISION_BY_ZERO = "22012";

    /** Lowers PostgreSQL's idle timeout for the rest of the transaction, so that a vanished client does not keep the row locked. */
    static final String LIMIT_SILENCE =
            """
            , CASE WHEN current_setting('%1$s')::interval NOT BETWEEN '1ms' AND '%2$s' THEN set_config('%1$s', '%2$s', true) END\
            """.formatted("idle_in_transaction_session_timeout", SqlDialect.SILENCE_SECONDS + "s");

    /**
     * A scheduled time whose transaction has committed.
     *
     * @param startedAt the start of its run, which takes the place of the incarnation; 0 in the rows of releases up to 0.10.0
     */
    public record TimeRow(long time, long token, long startedAt) {}

    /** A commit has failed, or its outcome is unknown. */
    public static final class CommitFailedException extends SQLException {

        private static final long serialVersionUID = 1L;

        public final SQLException failure;

        CommitFailedException(SQLException failure) {
            super(failure.getMessage(), failure.getSQLState(), failure);
            this.failure = failure;
        }
    }

    public interface Mapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private interface Execution<T> {
        /** @param result the number of the statement's own result, or 0 if nothing was added to it */
        T run(PreparedStatement statement, int result) throws SQLException;
    }

    public JdbcRows(Connection connection, SqlDialect dialect, String table, int timeoutSeconds) {
        this(connection, dialect, table, timeoutSeconds, false);
    }

    /** Returns rows for a connection of the application, whose {@linkplain SessionSettings settings} could fail the statements. */
    public JdbcRows despiteSession() {
        return new JdbcRows(connection, dialect, table, timeoutSeconds, true);
    }

    /** Returns the same connection for another table of the library. */
    JdbcRows ofTable(String other) {
        return new JdbcRows(connection, dialect, other, timeoutSeconds, ignoresSession);
    }

    /**
     * Runs a statement that locks rows on PostgreSQL, and commits in the same round trip if it finds one that meets a condition. The server
     * skips the commit after an error. Like any commit, it has no timeout.
     *
     * @return whether it has committed, or null if an SQL filter has rejected the statement
     * @throws CommitFailedException if the transaction may have failed in its commit
     */
    @Nullable
    Boolean commitIf(String locking, String condition, Object... parameters) throws SQLException {
        String sql = "WITH found AS (" + locking + ") SELECT 1 / COUNT(*) FROM found WHERE " + condition;
        PreparedStatement both = SessionSettings.prepare(this, sql, "; COMMIT");
        if (both == null) {
            return null;
        }
        try {
            new ArgumentPreparedStatementSetter(parameters).setValues(both);
            return commit(both);
        } finally {
            // Never throws, because the caller would take that for a rollback.
            JdbcUtils.closeStatement(both);
        }
    }

    private static boolean commit(PreparedStatement both) throws SQLException {
        try {
            both.execute();
            return true;
        } catch (SQLException failure) {
            String state = String.valueOf(failure.getSQLState());
            if (state.equals(DIVISION_BY_ZERO)) {
                return false;
            }
            throw state.matches("(25|40|42).*") ? failure : new CommitFailedException(failure);
        }
    }

    @Override
    public @Nullable Mark read(Resource resource) throws SQLException {
        return single(resource, marks("", WHERE_RESOURCE, resource.id()));
    }

    @Override
    public @Nullable Mark readAndLock(Resource resource) throws SQLException {
        return single(resource, readAndLock(WHERE_RESOURCE, resource.id()));
    }

    /** As {@link #commitIf}, for a mark. */
    public @Nullable Boolean commitIfMarked(Resource resource, Mark mark) throws SQLException {
        return commitIf(
                "SELECT token, incarnation FROM " + table + WHERE_RESOURCE + dialect.lockingRead,
                "token = ? AND incarnation = ?",
                resource.id(),
                mark.token(),
                mark.incarnation());
    }

    List<Mark> readAndLock(String where, Object... parameters) throws SQLException {
        return marks(dialect == SqlDialect.POSTGRESQL ? LIMIT_SILENCE : "", where + dialect.lockingRead, parameters);
    }

    private List<Mark> marks(String columns, String where, Object... parameters) throws SQLException {
        return query(
                "SELECT token, incarnation" + columns + " FROM " + table + where,
                row -> new Mark(row.getLong(1), row.getLong(2)),
                parameters);
    }

    private static @Nullable Mark single(Resource resource, List<Mark> marks) throws SQLException {
        if (marks.size() > 1) {
            throw new SQLException(
                    "it has several rows for '" + resource + "', so its primary key is missing", "42000");
        }
        return marks.isEmpty() ? null : marks.getFirst();
    }

    /**
     * Returns false if a row is missing, or locked by another transaction. Servers without {@code SKIP LOCKED} wait instead, and so
     * does H2, up to its lock timeout.
     */
    public boolean isWritable(String id) throws SQLException {
        String sql = "SELECT token FROM " + table + WHERE_RESOURCE + " FOR UPDATE";
        try {
            return dialect == SqlDialect.H2
                    || !query(sql + " SKIP LOCKED", row -> true, id).isEmpty();
        } catch (SQLException failure) {
            // SQL filters reject a comment that depends on the version, and a proxy may report another version.
            if (failure.getErrorCode() != MYSQL_SYNTAX_ERROR) {
                throw failure;
            }
            return !query(sql, row -> true, id).isEmpty();
        }
    }

    @Override
    public boolean insert(Resource resource, Mark mark) throws SQLException {
        try {
            insert(resource, 0, mark);
            return true;
        } catch (SQLException failure) {
            if (SqlErrors.isDuplicateKey(failure)) {
                return false;
            }
            throw failure;
        }
    }

    /** Inserts a row unless it exists, and returns its stored name. */
    public String claim(Resource resource) throws SQLException {
        String sql = "SELECT resource_name FROM " + table + WHERE_RESOURCE;
        while (true) {
            List<String> names = query(sql, row -> row.getString(1), resource.id());
            if (!names.isEmpty() || insert(resource, new Mark(0, 0))) {
                return names.isEmpty() ? resource.storedName() : names.getFirst();
            }
        }
    }

    private void insert(Resource resource, long time, Mark mark) throws SQLException {
        write(
                time == 0 && resource.kind() == Resource.Kind.LOCK,
                "INSERT INTO " + table + " (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?)",
                resource.id(),
                time,
                resource.clusterId(),
                resource.kind().stored(),
                resource.storedName(),
                mark.token(),
                mark.incarnation());
    }

    @Override
    public boolean replace(Resource resource, Mark expected, Mark mark) throws SQLException {
        String sql = "UPDATE " + table + " SET token = ?, incarnation = ?" + WHERE_RESOURCE
                + " AND token = ? AND incarnation = ?";
        try (NetworkTimeout _ = bound();
                LockWaits _ =
                        Aborts.timesOutByNumber(connection) ? LockWaits.limit(connection, timeoutSeconds) : null) {
            String id = resource.id();
            return 0 < update(sql, mark.token(), mark.incarnation(), id, expected.token(), expected.incarnation());
        }
    }

    @Override
    public void delete(String id, long token) throws SQLException {
        delete(id, token, false);
    }

    /**
     * Deletes the row of a resource.
     *
     * @param mayBeLost only for a mark that its holder will never verify again
     */
    public void delete(String id, long token, boolean mayBeLost) throws SQLException {
        write(mayBeLost, "DELETE FROM " + table + WHERE_RESOURCE + " AND token = ?", id, token);
    }

    /**
     * On PostgreSQL, a write that may be lost does not wait for the disk or the standby. Any later commit makes it durable, so a
     * transaction that has verified a new mark cannot outlive it. One that begins after its loss is refused.
     */
    private void write(boolean mayBeLost, String sql, Object... parameters) throws SQLException {
        if (mayBeLost && dialect == SqlDialect.POSTGRESQL && connection.getAutoCommit()) {
            try {
                query(sql + " RETURNING set_config('synchronous_commit', 'off', true)", row -> true, parameters);
                return;
            } catch (SQLException failure) {
                SqlErrors.requireFiltered(failure);
            }
        }
        update(sql, parameters);
    }

    @Override
    public List<LockRow> locks(String clusterId) throws SQLException {
        return query(
                "SELECT resource_id, token FROM " + table + " WHERE cluster_id = ? AND resource_kind = ?",
                row -> new LockRow(row.getString(1), row.getLong(2)),
                clusterId,
                Resource.Kind.LOCK.stored());
    }

    List<TimeRow> times(Resource job) throws SQLException {
        return all(job).stream().filter(row -> row.time() != 0).toList();
    }

    /** Includes the resource's own row, whose time is 0. */
    public List<TimeRow> all(Resource resource) throws SQLException {
        return query(
                "SELECT scheduled_time, token, incarnation FROM " + table + " WHERE resource_id = ?",
                row -> new TimeRow(row.getLong(1), row.getLong(2), row.getLong(3)),
                resource.id());
    }

    /** Deletes a row unless its token has changed. */
    public void delete(Resource resource, TimeRow row) throws SQLException {
        update(
                "DELETE FROM " + table + " WHERE resource_id = ? AND scheduled_time = ? AND token = ?",
                resource.id(),
                row.time(),
                row.token());
    }

    public boolean hasTime(Resource job, long time) throws SQLException {
        return !query(
                        "SELECT token FROM " + table + " WHERE resource_id = ? AND scheduled_time = ?",
                        row -> true,
                        job.id(),
                        time)
                .isEmpty();
    }

    public void insertTime(Resource job, long time, long token, long startedAt) throws SQLException {
        insert(job, time, new Mark(token, startedAt));
    }

    /** Attributes a time to a later run. */
    void renewTime(Resource job, TimeRow row, long token, long startedAt) throws SQLException {
        update(
                "UPDATE " + table
                        + " SET token = ?, incarnation = ? WHERE resource_id = ? AND scheduled_time = ? AND token = ?",
                token,
                startedAt,
                job.id(),
                row.time(),
                row.token());
    }

    public boolean deleteTime(Resource job, long time) throws SQLException {
        return 0 < update("DELETE FROM " + table + " WHERE resource_id = ? AND scheduled_time = ?", job.id(), time);
    }

    /** Returns the rows of the table that another connection to the same database finds under this name, or would create. */
    public JdbcRows inSchemaOf(Connection other) throws SQLException {
        if (table.contains(".")) {
            return this;
        }
        String sql = switch (dialect) {
            case H2 -> "SELECT CURRENT_SCHEMA";
            case MYSQL -> "SELECT DATABASE()";
            case POSTGRESQL ->
                "SELECT COALESCE((SELECT nspname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
                        + " WHERE pg_class.oid = to_regclass('" + table + "')), current_schema())";
        };
        String schema = new JdbcRows(other, dialect, table, timeoutSeconds)
                .despiteSession()
                .query(sql, row -> Objects.requireNonNullElse(row.getString(1), ""))
                .getFirst();
        String quote = dialect == SqlDialect.MYSQL ? "`" : "\"";
        return schema.isEmpty()
                ? this
                : new JdbcRows(
                        connection,
                        dialect,
                        quote + schema.replace(quote, quote + quote) + quote + "." + table,
                        timeoutSeconds);
    }

    public void create() throws SQLException {
        new JdbcRows(connection, dialect, table, timeoutSeconds).update(dialect.createTable(table));
    }

    /** Uses every column and permission without changing a row. */
    public void probe() throws SQLException {
        update("INSERT INTO " + table + " (" + COLUMNS + ") SELECT " + COLUMNS + " FROM " + table + " WHERE 1 = 0");
        update("UPDATE " + table + " SET token = 0 WHERE 1 = 0");
        update("DELETE FROM " + table + " WHERE 1 = 0");
    }

    /** Without its key, the table would let two holders each insert a row. */
    public void verifyKey() throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        String stored = metaData.storesUpperCaseIdentifiers()
                ? table.toUpperCase(Locale.ROOT)
                : metaData.storesLowerCaseIdentifiers() ? table.toLowerCase(Locale.ROOT) : table;
        int dot = stored.indexOf('.');
        String schema = dot < 0 ? null : stored.substring(0, dot);
        String catalog = dialect != SqlDialect.MYSQL ? null : schema != null ? schema : connection.getCatalog();
        Set<String> key = new HashSet<>();
        try (ResultSet columns = metaData.getPrimaryKeys(catalog, schema, stored.substring(dot + 1))) {
            while (columns.next()) {
                key.add(columns.getString("COLUMN_NAME").toLowerCase(Locale.ROOT));
            }
        }
        if (!key.equals(Set.of("resource_id", "scheduled_time"))) {
            throw new SQLException("it lacks the primary key (resource_id, scheduled_time)", "42000");
        }
    }

    public <T> List<T> query(String sql, Mapper<T> mapper, Object... parameters) throws SQLException {
        return execute(sql, parameters, (statement, results) -> {
            try (ResultSet rows = results == 0
                    ? statement.executeQuery()
                    : skipTo(statement, results).getResultSet()) {
                List<T> result = new ArrayList<>();
                while (rows.next()) {
                    result.add(mapper.map(rows));
                }
                return result;
            }
        });
    }

    public int update(String sql, Object... parameters) throws SQLException {
        return execute(
                sql,
                parameters,
                (statement, results) -> results == 0
                        ? statement.executeUpdate()
                        : skipTo(statement, results).getUpdateCount());
    }

    private static PreparedStatement skipTo(PreparedStatement statement, int result) throws SQLException {
        statement.execute();
        for (int skipped = 1; skipped < result; skipped++) {
            statement.getMoreResults();
        }
        return statement;
    }

    /** Limits the wait for each response, also to the statements that a driver sends for a method of the connection. */
    public NetworkTimeout bound() throws SQLException {
        return NetworkTimeout.limit(connection, timeoutSeconds + CANCELLATION_SECONDS);
    }

    public int isolation() throws SQLException {
        try (NetworkTimeout _ = bound()) {
            return connection.getTransactionIsolation();
        }
    }

    /** H2 would keep a query timeout for the whole session, and limits its waits for locks by default. */
    private <T> T execute(String sql, Object[] parameters, Execution<T> execution) throws SQLException {
        try (NetworkTimeout _ = bound();
                PreparedStatement extended = ignoresSession ? SessionSettings.prepare(this, sql, "") : null;
                PreparedStatement plain = extended == null ? connection.prepareStatement(sql) : null) {
            PreparedStatement statement = extended != null ? extended : Objects.requireNonNull(plain);
            if (dialect != SqlDialect.H2 && !Aborts.timesOutByNumber(connection)) {
                statement.setQueryTimeout(timeoutSeconds);
            }
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return execution.run(statement, extended == null ? 0 : dialect == SqlDialect.POSTGRESQL ? 2 : 1);
        }
    }
}
