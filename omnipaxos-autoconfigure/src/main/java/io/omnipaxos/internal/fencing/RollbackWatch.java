package io.omnipaxos.internal.fencing;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that MariaDB or MySQL has rolled a transaction back and continued in another one. It uses no table, because that would begin
 * the transaction before the application has set it up. A savepoint disappears in a rollback, but also in an implicit commit, and the
 * session's counters tell the two apart.
 *
 * @param rollbacks includes those of single statements
 * @param commits the number of statements that commit, explicitly or implicitly
 */
record RollbackWatch(long rollbacks, long commits) {

    private static final int NO_SUCH_SAVEPOINT = 1305;
    private static final String COUNTERS = """
            SHOW SESSION STATUS WHERE Variable_name NOT LIKE '%temporary%' AND Variable_name REGEXP '^(Handler_rollback|Com_(\
            alter|analyze|begin|check|commit|create|drop|flush|grant|lock|optimize|rename|repair|revoke|truncate))'""";

    static RollbackWatch begin(JdbcRows rows) throws SQLException {
        rows.update("SAVEPOINT omnipaxos_run");
        return read(rows);
    }

    private static RollbackWatch read(JdbcRows rows) throws SQLException {
        Map<String, Long> sums = new HashMap<>();
        rows.query(COUNTERS, row -> sums.merge(row.getString(1).split("_", 2)[0], row.getLong(2), Long::sum));
        return new RollbackWatch(sums.getOrDefault("Handler", 0L), sums.getOrDefault("Com", 0L));
    }

    boolean wasRolledBack(JdbcRows rows) throws SQLException {
        RollbackWatch now = read(rows);
        try {
            if (now.rollbacks > rollbacks && now.commits == commits) {
                rows.update("RELEASE SAVEPOINT omnipaxos_run");
            }
            return false;
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NO_SUCH_SAVEPOINT) {
                throw failure;
            }
            return true;
        }
    }
}
