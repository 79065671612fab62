package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.SqlErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.util.StringUtils;

/** A statement on the ticket table with its values. On PostgreSQL it may have several parts, which share a transaction and a round trip. */
record TicketSql(String text, List<Object> values) {

    private static final int MAX_ATTEMPTS = 10;

    /** A plan that was made for the empty table would scan it. Above read committed, the read after a take could be older than it. */
    private static final String POSTGRES_BEGIN =
            "BEGIN ISOLATION LEVEL READ COMMITTED; SELECT set_config('enable_seqscan', 'off', true),"
                    + " set_config('lock_timeout', '250ms', true), " + Platform.DURABLE_COMMIT + "; ";

    /** MySQL ignores it, and ends the wait with the connection's timeout. */
    private static final String MARIADB_LOCK_WAIT = "/*M! SET STATEMENT innodb_lock_wait_timeout = 1 FOR */ ";

    /** Reads the result of the last part. */
    interface Reader<T> {
        T read(PreparedStatement statement) throws SQLException;
    }

    TicketSql(String text, Object... values) {
        this(text, List.of(values));
    }

    TicketSql then(String more, Object... moreValues) {
        return then(new TicketSql(more, moreValues));
    }

    TicketSql then(TicketSql more) {
        List<Object> all = new ArrayList<>(values);
        all.addAll(more.values);
        return new TicketSql(text + more.text, all);
    }

    /** Executes statements on a connection in auto-commit mode. */
    record On(Platform platform, Connection connection, ServerSidePrepare prepare) {

        /** Returns the number of changed rows, which is 0 if they stay locked, or the row to insert exists. */
        int update(TicketSql sql) throws SQLException {
            return Objects.requireNonNullElse(unlessLocked(sql, Statement::getUpdateCount), 0);
        }

        <T> T query(TicketSql sql, Reader<T> reader) throws SQLException {
            T result = unlessLocked(sql, reader);
            if (result == null) {
                throw new SQLException("The table is locked");
            }
            return result;
        }

        /** Returns null if the server has rolled the statement back because of another row or its lock. */
        <T> @Nullable T unlessLocked(TicketSql sql, Reader<T> reader) throws SQLException {
            for (int attempt = 1; ; attempt++) {
                try {
                    return execute(sql, reader);
                } catch (SQLException failure) {
                    boolean isBlocked = SqlErrors.isLockTimeout(failure) || SqlErrors.isDuplicateKey(failure);
                    if (!isBlocked && (attempt == MAX_ATTEMPTS || !SqlErrors.hasLostRace(failure))) {
                        throw failure;
                    }
                    if (platform == Platform.POSTGRESQL) {
                        Queries.execute(connection, "ROLLBACK");
                    }
                    if (isBlocked) {
                        return null;
                    }
                }
            }
        }

        private <T> T execute(TicketSql sql, Reader<T> reader) throws SQLException {
            try (PreparedStatement statement = switch (platform) {
                case POSTGRESQL -> connection.prepareStatement(POSTGRES_BEGIN + sql.text + "; COMMIT");
                case H2 ->
                    connection.prepareStatement(
                            sql.text, sql.text.startsWith("INSERT") ? new String[] {"TICKET_NUMBER"} : new String[0]);
                case MYSQL ->
                    connection.prepareStatement(
                            (sql.text.startsWith("SELECT") ? "" : MARIADB_LOCK_WAIT) + sql.text,
                            Statement.RETURN_GENERATED_KEYS);
            }) {
                prepare.configure(statement);
                new ArgumentPreparedStatementSetter(sql.values.toArray()).setValues(statement);
                statement.execute();
                platform.requireDurable(statement);
                if (platform == Platform.POSTGRESQL) {
                    for (int earlier = 2 + StringUtils.countOccurrencesOf(sql.text, "; "); earlier > 0; earlier--) {
                        statement.getMoreResults();
                    }
                }
                return reader.read(statement);
            }
        }
    }
}
