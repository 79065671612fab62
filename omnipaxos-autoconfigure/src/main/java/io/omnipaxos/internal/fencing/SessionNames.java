package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.fencing.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Shows other connections to PostgreSQL which marks the transaction of a run verifies, so that a successor can end it. The server
 * notices neither a paused client, nor a killed one during a statement. Confined to the transaction's thread.
 *
 * <p>The marks are appended to {@code application_name} until the transaction ends. The driver sets that name without beginning the
 * transaction, unlike any statement, and PgBouncer keeps it with its client. Safety does not depend on the names.
 */
final class SessionNames implements TransactionSynchronization {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private static final String PROPERTY = "ApplicationName";
    private static final String SUFFIX = " omnipaxos";
    private static final int MAX_LENGTH = 63;

    /** Those of the leadership and of the job. */
    private static final int MAX_MARKS = 2;

    private final JdbcRows rows;
    private final Connection physical;
    private final String original;

    SessionNames(JdbcRows rows) throws SQLException {
        this.rows = rows;
        this.physical = rows.connection().unwrap(Connection.class);
        this.original = name().replaceFirst(SUFFIX + ":.*", "");
        TransactionSynchronizationManager.registerSynchronization(this);
    }

    void show(List<Mark> marks) throws SQLException {
        String suffix =
                marks.stream().limit(MAX_MARKS).map(SessionNames::text).collect(Collectors.joining("", SUFFIX, ""));
        rename(original.substring(0, Math.min(original.length(), MAX_LENGTH - suffix.length())) + suffix);
    }

    /** Makes the commit itself restore the name, because a JPA provider may return the connection with it. */
    @Override
    public void beforeCommit(boolean readOnly) {
        String sql = "SELECT set_config('application_name', ?, false), set_config('application_name', ?, true)";
        try {
            if (name().contains(SUFFIX + ":")) {
                rows.query(sql, row -> true, original, name());
            }
        } catch (SQLException failure) {
            // The verification reports it.
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCompletion(int status) {
        try {
            if (name().contains(SUFFIX + ":")) {
                rename(original);
            }
        } catch (SQLException failure) {
            LOGGER.debug("Could not restore the name of a session", failure);
        }
    }

    /** The driver knows it without a query. */
    private String name() throws SQLException {
        return Objects.toString(physical.getClientInfo(PROPERTY), "");
    }

    @SuppressWarnings("try")
    private void rename(String name) throws SQLException {
        try (NetworkTimeout bound = NetworkTimeout.limit(physical, rows.timeoutSeconds())) {
            physical.setClientInfo(PROPERTY, name);
        }
    }

    /**
     * Ends the sessions whose transactions verify a mark, and returns whether there were any. A pooler's idle session has the name of
     * its last client, until the pooler sets that of the next one. Supavisor never does.
     */
    static boolean endSessions(JdbcRows rows, Mark mark) {
        try {
            return rows.query(
                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                                    + " WHERE datname = current_database() AND application_name LIKE ?"
                                    + " AND concat(state, ':', query) !~ '^(idle:|active:SET )'"
                                    + " AND (SELECT reset_val FROM pg_settings WHERE name = 'application_name') !~ '^Supavisor'"
                                    + " AND current_setting('idle_in_transaction_session_timeout') = '0'",
                            row -> row.getBoolean(1),
                            "%" + SUFFIX + "%" + text(mark) + "%")
                    .contains(true);
        } catch (SQLException failure) {
            LOGGER.warn(
                    "Could not end the transaction of a former holder, whose locks may block its successor. Let all nodes"
                            + " use one database user, or grant them pg_signal_backend: {}",
                    failure.getMessage());
            return false;
        }
    }

    private static String text(Mark mark) {
        return ":%012x".formatted(mark.incarnation() >>> 16);
    }
}
