package io.omnipaxos.internal.jdbc.fencing.eviction;

import io.omnipaxos.internal.jdbc.BestEffort;
import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.protocol.FenceRows.Mark;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import io.omnipaxos.internal.jdbc.fencing.protocol.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Shows other connections to PostgreSQL which marks the transaction of a run verifies, so that a successor can end it. The server
 * notices neither a paused client, nor a killed one during a statement. Thread-safe.
 *
 * <p>The marks are appended to {@code application_name} until the transaction ends. The driver sets that name without beginning the
 * transaction, unlike any statement. Where another client could inherit it, {@code SET LOCAL} precedes the first statement instead.
 * Safety does not depend on the names.
 */
public final class SessionNames {

    private static final Logger LOGGER = LoggerFactory.getLogger(SessionNames.class);

    private static final String PROPERTY = "ApplicationName";
    private static final String SUFFIX = " omnipaxos";
    private static final int MAX_LENGTH = 63;
    private static final long MAX_AGE_NANOS = 1_000_000_000;

    /** Those of the leadership and of the job. */
    private static final int MAX_MARKS = 2;

    private final Map<String, Server> serversByUrl = new ConcurrentHashMap<>();
    private final AtomicBoolean keepsConnections = new AtomicBoolean(true);

    private record Server(
            boolean hasOwnProcess, boolean endsIdleTransactions, boolean canCheckClient, long readAtNanos) {}

    /** Reads the settings of the server, unless that was just done. Must run outside a transaction. */
    public void prepare(JdbcRows rows) throws SQLException {
        String url = Pools.urlOf(rows.connection());
        Server known = serversByUrl.get(url);
        long now = System.nanoTime();
        if (rows.dialect() == SqlDialect.POSTGRESQL && (known == null || now - known.readAtNanos() > MAX_AGE_NANOS)) {
            String process = Pools.announcedProcess(rows.connection());
            String sql = "SELECT pg_backend_pid(), current_setting('idle_in_transaction_session_timeout') <> '0',"
                    + " current_setting('client_connection_check_interval', true) = '0' AND version() LIKE '%linux%'";
            var found = rows.query(
                    sql,
                    row -> new Server(process.equals(row.getString(1)), row.getBoolean(2), row.getBoolean(3), now));
            serversByUrl.put(url, found.getFirst());
        }
    }

    /**
     * Adds the marks to the name of the transaction's session.
     *
     * @param hooks null unless they see the first statement of the transaction
     */
    public void add(JdbcRows rows, List<Mark> marks, @Nullable ConnectionHooks hooks) throws SQLException {
        Server server = serversByUrl.get(Pools.urlOf(rows.connection()));
        if (server != null
                && !server.hasOwnProcess()
                && server.canCheckClient()
                && Thread.currentThread().isVirtual()) {
            // A pooler forwards no cancellation for a client whose socket an interrupt has closed.
            setLocal("client_connection_check_interval = 250", rows, hooks);
        }
        if (server == null || server.endsIdleTransactions()) {
            return;
        }
        Connection physical = Pools.physical(rows.connection());
        String original = name(physical).replaceFirst(SUFFIX + ":.*", "");
        String suffix =
                marks.stream().limit(MAX_MARKS).map(SessionNames::text).collect(Collectors.joining("", SUFFIX, ""));
        String name = original.substring(0, Math.min(original.length(), MAX_LENGTH - suffix.length())) + suffix;
        boolean canRestore = keepsConnections.get() && TransactionSynchronizationManager.isSynchronizationActive();
        if (server.hasOwnProcess() && canRestore && original.equals(name(physical))) {
            Session session = new Session(rows, physical, original, keepsConnections);
            TransactionSynchronizationManager.registerSynchronization(session);
            session.rename(name);
        } else {
            setLocal("application_name = '" + name.replaceAll("[^\\w .:/@-]", "_") + "'", rows, hooks);
        }
    }

    private static void setLocal(String setting, JdbcRows rows, @Nullable ConnectionHooks hooks) throws SQLException {
        String sql = "SET LOCAL " + setting;
        ConnectionHooks.Action set = () -> BestEffort.run("change a setting of a transaction", () -> rows.update(sql));
        if (hooks == null || !hooks.beforeNextStatement(set)) {
            set.run();
        }
    }

    /** The driver knows it without a query. */
    private static String name(Connection physical) throws SQLException {
        return Objects.toString(physical.getClientInfo(PROPERTY), "");
    }

    private record Session(JdbcRows rows, Connection physical, String original, AtomicBoolean keepsConnections)
            implements TransactionSynchronization {

        /** Makes the commit itself restore the name, because a JPA provider may return the connection with it. */
        @Override
        public void beforeCommit(boolean readOnly) {
            String sql = "SELECT set_config('application_name', ?, false), set_config('application_name', ?, true)";
            BestEffort.run("restore the name of a session", () -> {
                if (name(physical).contains(SUFFIX + ":")) {
                    rows.query(sql, row -> true, original, name(physical));
                }
            });
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCompletion(int status) {
            BestEffort.run("restore the name of a session", () -> {
                if (status != STATUS_UNKNOWN && rows.connection().isClosed() && !physical.isClosed()) {
                    keepsConnections.set(false);
                }
                if (name(physical).contains(SUFFIX + ":")) {
                    rename(original);
                }
            });
        }

        private void rename(String name) throws SQLException {
            try (NetworkTimeout _ = NetworkTimeout.limit(physical, rows.timeoutSeconds())) {
                physical.setClientInfo(PROPERTY, name);
            }
        }
    }

    /** Ends the sessions whose transactions verify a mark, and returns whether there were any. */
    static boolean endSessions(JdbcRows rows, Mark mark) {
        try {
            return rows.query(
                            // Druid's wall filter rejects that function in a condition.
                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity, (SELECT current_database() AS name) own"
                                    + " WHERE datname = own.name AND application_name LIKE ?",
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
