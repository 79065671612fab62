package io.omnipaxos.internal.jdbc;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Set;
import org.springframework.core.NestedExceptionUtils;

/** What the SQL states and error codes of the supported databases mean. */
public final class SqlErrors {

    public static final String LOCK_NOT_AVAILABLE = "55P03";

    private static final Set<String> MISSING_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");
    private static final int MYSQL_DUPLICATE_KEY = 1062;
    private static final int MYSQL_READ_ONLY = 1290;
    private static final int H2_READ_ONLY = 90097;
    private static final Set<String> ROLLED_BACK = Set.of("40001", "40P01");
    private static final Set<Integer> MARIADB_H2_CONCURRENT_UPDATE = Set.of(1020, 90131);
    private static final Set<Integer> MYSQL_H2_LOCK_TIMEOUT = Set.of(1205, 50200);

    private SqlErrors() {}

    public static boolean isDuplicateKey(SQLException failure) {
        return state(failure).equals("23505") || failure.getErrorCode() == MYSQL_DUPLICATE_KEY;
    }

    public static boolean isMissingTable(SQLException failure) {
        return MISSING_TABLE.contains(state(failure));
    }

    /** Whether the server has refused a statement because of its syntax, a name in it, or a missing permission. */
    public static boolean isRefused(SQLException failure) {
        return state(failure).startsWith("42");
    }

    /** Rethrows a failure unless it comes from an SQL filter, such as Druid's wall, which rejects a statement without a state. */
    public static void requireFiltered(SQLException failure) throws SQLException {
        if (failure.getSQLState() != null) {
            throw failure;
        }
    }

    /** Whether the table is missing, has other columns, or may not be written. */
    public static boolean isUnusableTable(SQLException failure) {
        return isRefused(failure) || isReadOnly(failure);
    }

    /** Whether the server or the session accepts no writes at all. */
    public static boolean isReadOnly(SQLException failure) {
        return state(failure).equals("25006")
                || failure.getErrorCode() == MYSQL_READ_ONLY
                || failure.getErrorCode() == H2_READ_ONLY;
    }

    /** Whether a statement lost against another one, as in a lock timeout or a deadlock on InnoDB's gap locks, and can be repeated. */
    public static boolean isConflict(SQLException failure) {
        return state(failure).startsWith("40") || isLockTimeout(failure) || hasLostRace(failure);
    }

    /** Whether the server has rolled a statement back at once, in a deadlock or a serialization failure. */
    public static boolean hasLostRace(SQLException failure) {
        return (ROLLED_BACK.contains(state(failure)) && !isLockTimeout(failure))
                || MARIADB_H2_CONCURRENT_UPDATE.contains(failure.getErrorCode());
    }

    public static boolean isLockTimeout(SQLException failure) {
        return state(failure).equals(LOCK_NOT_AVAILABLE) || MYSQL_H2_LOCK_TIMEOUT.contains(failure.getErrorCode());
    }

    /** Whether the server was too slow for a statement, or did not respond at all. */
    public static boolean isTimeout(SQLException failure) {
        return failure instanceof SQLTimeoutException
                || state(failure).equals("57014")
                || NestedExceptionUtils.getRootCause(failure) instanceof SocketTimeoutException;
    }

    private static String state(SQLException failure) {
        return String.valueOf(failure.getSQLState());
    }
}
