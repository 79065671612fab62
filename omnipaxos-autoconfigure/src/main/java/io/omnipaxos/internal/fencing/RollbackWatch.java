package io.omnipaxos.internal.fencing;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that MariaDB or MySQL has rolled a transaction back and continued in another one. It uses no table, because that would begin
 * the transaction before the application has set it up. A savepoint disappears in a rollback, but also in an implicit commit, and the
 * session's counters tell the two apart.
 */
record RollbackWatch(Map<String, Long> counters, ConnectionHooks hooks) {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);

    private static final int NO_SUCH_SAVEPOINT = 1305;
    private static final String COMMITS =
            "Com_(alter|analyze|begin|check$|commit|create|drop|flush|grant|lock|optimize|rename|repair|revoke|truncate).*";
    private static final String COUNTERS = "SHOW SESSION STATUS WHERE Variable_name REGEXP '^(" + COMMITS
            + "|Com_rollback|Com_show_status|Handler_rollback|Innodb_deadlocks)$'";

    static RollbackWatch begin(JdbcRows rows, ConnectionHooks hooks) throws SQLException {
        rows.update("SAVEPOINT omnipaxos_run");
        Map<String, Long> counters = new HashMap<>();
        rows.query(COUNTERS, row -> counters.merge(row.getString(1), -row.getLong(2), Long::sum));
        if (!counters.containsKey("Com_create_temporary_table")) {
            // MySQL counts a temporary table like one whose DDL commits.
            hooks.watchDeadlocks();
        }
        return new RollbackWatch(counters, hooks);
    }

    /** May be called once, because it turns the counters into their increases. */
    boolean wasRolledBack(JdbcRows rows, String job) throws SQLException {
        rows.query(COUNTERS, row -> counters.merge(row.getString(1), row.getLong(2), Long::sum));
        // That query counts itself, and a new session counts from zero.
        boolean isNewSession = counters.getOrDefault("Com_show_status", 1L) <= 0;
        long rollbacks = counters.getOrDefault("Handler_rollback", 0L);
        try {
            if (rollbacks > 0 || isNewSession) {
                rows.update("RELEASE SAVEPOINT omnipaxos_run");
            }
            return false;
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NO_SUCH_SAVEPOINT) {
                throw failure;
            }
        }
        if (isNewSession) {
            throw new SQLTransientConnectionException(
                    "The transaction of " + job + " cannot commit, because the driver has replaced its lost connection",
                    "08003");
        }
        long commits = sum(COMMITS) - sum(".*temporary.*");
        long temporary = Math.max(0, sum("Com_create_temporary_table") - sum("Com_drop_temporary_table"));
        // A failed statement counts once, and a deadlock in InnoDB at least twice. Only MariaDB counts the latter.
        boolean isLikely =
                (rollbacks > 1 && counters.getOrDefault("Innodb_deadlocks", 1L) > 0) || sum("Com_rollback") > 0;
        boolean mayBeTemporary = sum("Com_create_table") > 0 && commits == sum("Com_(create|drop)_table");
        if (commits == 0
                || (mayBeTemporary && hooks.sawDeadlock())
                || (isLikely && commits == Math.min(temporary, sum("Com_drop_table")))) {
            return true;
        }
        LOGGER.warn(
                "The job {} has caught an SQL exception, and DDL or a commit hides whether that rolled back its earlier work."
                        + " Move such statements out of its transaction, and do not catch deadlocks",
                job);
        return false;
    }

    private long sum(String names) {
        return counters.keySet().stream()
                .filter(name -> name.matches(names))
                .mapToLong(counters::get)
                .sum();
    }
}
