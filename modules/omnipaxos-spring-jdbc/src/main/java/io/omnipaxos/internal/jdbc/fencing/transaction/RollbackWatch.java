package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import java.sql.BatchUpdateException;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Savepoint;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Detects that MariaDB or MySQL has rolled a transaction back and continued in another one. It uses no table, because that would begin
 * the transaction before the application has set it up.
 *
 * <p>A savepoint disappears in a rollback, but also in a commit. The session's counters show whether either was possible, but they count
 * a failed statement like a rollback. If both were possible, the job commits only if all its exceptions were seen, and were harmless.
 */
public final class RollbackWatch {

    private static final String SAVEPOINT = "omnipaxos_run";
    private static final int NO_SUCH_SAVEPOINT = 1305;

    /** These end a transaction too, without the SQL state of a deadlock: a changed snapshot, a failed commit and a full lock table. */
    private static final Set<Integer> OTHER_ROLLBACKS = Set.of(1020, 1180, 1206);

    private static final String COMMITS =
            "Com_(alter|analyze|begin|check$|commit|create|drop|flush|grant|lock|optimize|rename|repair|revoke|truncate).*";

    /** Their handlers can catch a deadlock on the server. */
    private static final String PROGRAMS = "Com_(call_procedure|compound_sql)";

    private static final String COUNTERS = "SHOW SESSION STATUS WHERE Variable_name REGEXP '^(" + COMMITS + "|"
            + PROGRAMS + "|Com_rollback|Com_set_option|Com_show_status|Handler_rollback|Innodb_deadlocks)$'";

    private final Map<String, Long> counters = new HashMap<>();
    private final ConnectionHooks hooks;
    private final Savepoint savepoint;
    private volatile boolean sawRollback;
    private volatile boolean sawLockTimeout;
    private volatile boolean sawFailedBatch;
    private volatile boolean sawFailedMixedBatch;
    private volatile boolean sawBatchWithSeveralFailures;

    private RollbackWatch(ConnectionHooks hooks, Savepoint savepoint) {
        this.hooks = hooks;
        this.savepoint = savepoint;
    }

    /** Uses JDBC's methods for the savepoint, because SQL filters such as Druid's wall reject the statements. */
    public static RollbackWatch begin(JdbcRows rows, ConnectionHooks hooks) throws SQLException {
        RollbackWatch watch;
        try (NetworkTimeout _ = rows.bound()) {
            watch = new RollbackWatch(hooks, rows.connection().setSavepoint(SAVEPOINT));
        }
        rows.query(COUNTERS, row -> watch.counters.merge(row.getString(1), -row.getLong(2), Long::sum));
        hooks.watchFailures(watch::note);
        return watch;
    }

    private void note(SQLException failure, Object source) {
        // MySQL's driver gives a lock timeout the SQL state of a deadlock.
        if (SqlErrors.isLockTimeout(failure)) {
            sawLockTimeout = true;
        } else if (String.valueOf(failure.getSQLState()).startsWith("40")
                || OTHER_ROLLBACKS.contains(failure.getErrorCode())) {
            sawRollback = true;
        }
        if (failure instanceof BatchUpdateException batch) {
            sawFailedBatch = true;
            int[] counts = batch.getUpdateCounts();
            if (counts == null
                    || IntStream.of(counts).filter(count -> count < 0).count() != 1) {
                sawBatchWithSeveralFailures = true;
            }
            if (!(source instanceof PreparedStatement)) {
                sawFailedMixedBatch = true;
            }
        }
    }

    /**
     * May be called once, because it turns the counters into their increases.
     *
     * @throws ConcurrencyFailureException if a rollback can be neither shown nor ruled out
     */
    public boolean wasRolledBack(JdbcRows rows, String job) throws SQLException {
        rows.query(COUNTERS, row -> counters.merge(row.getString(1), row.getLong(2), Long::sum));
        // That query counts itself, and a new session counts from zero.
        boolean isNewSession = counters.getOrDefault("Com_show_status", 1L) <= 0;
        if (!isNewSession && counters.getOrDefault("Handler_rollback", 1L) <= 0) {
            return false;
        }
        boolean isRollback = sawRollback || !mayHaveCommitted() || timeoutMayHaveRolledBack(rows);
        boolean isUnclear = !hooks.seesAllFailures() || sum(PROGRAMS) > 0 || mariaDbBatchMayHideRollback(rows);
        // The savepoint comes last, because MariaDB's driver logs a warning if it is gone.
        if (!(isNewSession || isRollback || isUnclear) || releaseSavepoint(rows)) {
            return false;
        }
        if (isNewSession) {
            throw new SQLTransientConnectionException(
                    "The transaction of " + job + " cannot commit, because the driver has replaced its lost connection",
                    "08003");
        }
        if (!isRollback) {
            throw new ConcurrencyFailureException("The transaction of " + job
                    + " cannot commit, because a statement may have failed, and DDL or a commit hides whether that has rolled back earlier work."
                    + " Move such statements out of the job's transaction, or use a transaction for each item");
        }
        return true;
    }

    /** Returns false if the savepoint is gone. */
    private boolean releaseSavepoint(JdbcRows rows) throws SQLException {
        try (NetworkTimeout _ = rows.bound()) {
            if (releasesOnServer(rows.connection().getMetaData())) {
                rows.connection().releaseSavepoint(savepoint);
            } else {
                rows.update("RELEASE SAVEPOINT " + SAVEPOINT);
            }
            return true;
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NO_SUCH_SAVEPOINT) {
                throw failure;
            }
            return false;
        }
    }

    /** Older versions of MySQL's driver ignore {@code releaseSavepoint}, which would hide a rollback. */
    private static boolean releasesOnServer(DatabaseMetaData driver) throws SQLException {
        return driver.getDriverName().startsWith("MariaDB")
                || (driver.getDriverName().startsWith("MySQL")
                        && driver.getDriverMajorVersion() * 100 + driver.getDriverMinorVersion() >= 804);
    }

    /** A switch of auto-commit counts like any other {@code SET}, so it does not excuse the job's own rollback. */
    private boolean mayHaveCommitted() {
        return sum(COMMITS) > sum(".*temporary.*") || (sum("Com_set_option") > 0 && sum("Com_rollback") == 0);
    }

    private boolean timeoutMayHaveRolledBack(JdbcRows rows) throws SQLException {
        return (sawLockTimeout || sawFailedBatch)
                && rows.query("SELECT @@innodb_rollback_on_timeout", row -> row.getBoolean(1))
                        .getFirst();
    }

    /**
     * MariaDB's driver continues a batch after a deadlock and reports only the first failure, whereas MySQL's stops and reports it.
     * MariaDB counts the deadlocks on rows, for the whole server. One on a table can follow a failure only if the statements differ.
     * It has no counter for the conflicts of snapshot isolation, so each further failure of the batch may be one.
     */
    private boolean mariaDbBatchMayHideRollback(JdbcRows rows) throws SQLException {
        return sawFailedBatch
                && !rows.connection().getMetaData().getDriverName().startsWith("MySQL")
                && (sawFailedMixedBatch
                        || counters.getOrDefault("Innodb_deadlocks", 1L) > 0
                        || (sawBatchWithSeveralFailures && hasSnapshotIsolation(rows)));
    }

    private static boolean hasSnapshotIsolation(JdbcRows rows) throws SQLException {
        return rows.query("SHOW SESSION VARIABLES LIKE 'innodb_snapshot_isolation'", row -> row.getString(2))
                .contains("ON");
    }

    private long sum(String names) {
        return counters.keySet().stream()
                .filter(name -> name.matches(names))
                .mapToLong(counters::get)
                .sum();
    }
}
