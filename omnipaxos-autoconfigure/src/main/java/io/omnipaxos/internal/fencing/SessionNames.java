package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.fencing.FenceRows.Mark;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows other connections to PostgreSQL which marks the transaction of a run verifies, so that a successor can end it. The server
 * notices neither a paused client, nor a killed one during a statement. Thread-safe.
 *
 * <p>The marks are appended to {@code application_name} until the transaction ends. An advisory lock would need a query, which takes
 * the transaction's snapshot and forbids {@code SET TRANSACTION}. Safety does not depend on the names.
 */
final class SessionNames {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final int MAX_LENGTH = 63;

    /** Those of the leadership and of the job. */
    private static final int MAX_MARKS = 2;

    private volatile @Nullable Server server;

    /** A name begins the transaction before the job's first statement, which an idle timeout might not survive. */
    private record Server(String applicationName, boolean endsIdleTransactions, long readAtNanos) {}

    /** Reads the settings of the server, unless that was just done. Must run outside a transaction. */
    void prepare(JdbcRows rows) throws SQLException {
        Server known = server;
        if ((known == null || System.nanoTime() - known.readAtNanos() > MAX_AGE.toNanos())
                && rows.dialect() == SqlDialect.POSTGRESQL) {
            server = rows.query(
                            "SELECT current_setting('application_name'), current_setting('idle_in_transaction_session_timeout')",
                            row -> new Server(
                                    row.getString(1).replaceAll("[^\\w .:/@-]", "_"),
                                    !"0".equals(row.getString(2)),
                                    System.nanoTime()))
                    .get(0);
        }
    }

    /** Names the transaction that has just begun. */
    void add(JdbcRows own, List<Mark> marks) throws SQLException {
        Server known = server;
        if (known != null && !known.endsIdleTransactions() && own.dialect() == SqlDialect.POSTGRESQL) {
            String suffix = marks.stream()
                    .limit(MAX_MARKS)
                    .map(SessionNames::text)
                    .collect(Collectors.joining("", " omnipaxos", ""));
            String name = known.applicationName();
            own.update("SET LOCAL application_name = '"
                    + name.substring(0, Math.min(name.length(), MAX_LENGTH - suffix.length())) + suffix + "'");
        }
    }

    /** Ends the sessions whose transactions verify a mark, and returns whether there were any. */
    static boolean endSessions(JdbcRows rows, Mark mark) {
        try {
            return rows.query(
                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                                    + " WHERE datname = current_database() AND application_name LIKE ?",
                            row -> row.getBoolean(1),
                            "% omnipaxos%" + text(mark) + "%")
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
