package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.jdbc.SqlErrors;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ConcurrentLruCache;

/** Extends a statement of fencing, so that it works despite the settings of the application's session. That adds no round trip. */
public final class SessionSettings {

    /**
     * Uses PostgreSQL's default role and search path if those of the session hide the table, and restores them for deferred triggers. The
     * defaults are the same on all nodes, and another table that they find lacks the mark. A scan, as planned for a small table, would be slow
     * once it has grown, and would make serializable transactions conflict.
     */
    @SuppressWarnings("InlineFormatString")
    private static final String WITH_DEFAULTS = """
            SELECT set_config('omnipaxos.role', current_setting('role'), true), \
            set_config('omnipaxos.path', current_setting('search_path'), true), \
            set_config('omnipaxos.scan', current_setting('enable_seqscan'), true), set_config('enable_seqscan', 'off', true), \
            CASE WHEN (CASE WHEN %2$s THEN has_any_column_privilege(to_regclass('%1$s'), 'UPDATE') \
            AND NOT row_security_active(to_regclass('%1$s')) END) IS NOT TRUE \
            THEN set_config('role', NULL, true) END, \
            CASE WHEN to_regclass('%1$s') IS NULL THEN set_config('search_path', NULL, true) END;\s""";

    private static final String RESTORE = """
            ; SELECT set_config('enable_seqscan', current_setting('omnipaxos.scan'), true), \
            set_config('role', current_setting('omnipaxos.role'), true), \
            set_config('search_path', current_setting('omnipaxos.path'), true)""";

    private static final ConcurrentLruCache<String, String> PREFIXES = new ConcurrentLruCache<>(64, name -> {
        String table = name.replace("'", "''");
        return WITH_DEFAULTS.formatted(table, mayUseSchemaOf(table));
    });

    /** MariaDB would otherwise refuse to lock a mark that was written after the transaction's snapshot. */
    private static final String WITHOUT_SNAPSHOT_ISOLATION = "SET STATEMENT innodb_snapshot_isolation = OFF FOR ";

    /** The versions with that variable: from 10.6.18, 10.11.8, 11.0.6, 11.1.5, 11.2.4 and 11.4.2. */
    private static final Pattern HAS_SNAPSHOT_ISOLATION = Pattern.compile("(5\\.5\\.5-)?("
            + "10\\.6\\.(1[89]|[2-9]\\d)|10\\.11\\.([89]|\\d\\d)|11\\.0\\.6|11\\.1\\.[56]|11\\.2\\.[4-6]"
            + "|11\\.4\\.([2-9]|\\d\\d)|11\\.[5-9]\\.\\d+|(1[2-9]|[2-9]\\d)\\.\\d+\\.\\d+)-.*MariaDB.*");

    private SessionSettings() {}

    /**
     * Returns null if the statement needs no extension, or if an SQL filter such as Druid's wall rejects that.
     *
     * @param suffix follows on PostgreSQL
     */
    static @Nullable PreparedStatement prepare(JdbcRows rows, String sql, String suffix) throws SQLException {
        String extended = switch (rows.dialect()) {
            case POSTGRESQL -> PREFIXES.get(rows.table()) + sql + RESTORE + suffix;
            case MYSQL ->
                (sql.endsWith(SqlDialect.MYSQL.lockingRead) || sql.startsWith("DELETE"))
                                && hasSnapshotIsolation(
                                        rows.connection().getMetaData().getDatabaseProductVersion())
                        ? WITHOUT_SNAPSHOT_ISOLATION + sql
                        : null;
            case H2 -> null;
        };
        try {
            return extended == null ? null : rows.connection().prepareStatement(extended);
        } catch (SQLException rejected) {
            SqlErrors.requireFiltered(rejected);
            return null;
        }
    }

    public static boolean hasSnapshotIsolation(@Nullable String version) {
        return version != null && HAS_SNAPSHOT_ISOLATION.matcher(version).matches();
    }

    /** {@code to_regclass} fails for a qualified name without this privilege. */
    private static String mayUseSchemaOf(String table) {
        int dot = table.lastIndexOf('.');
        return dot < 0 ? "true" : "has_schema_privilege(to_regnamespace('" + table.substring(0, dot) + "'), 'USAGE')";
    }
}
