package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.LockWaits;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Locale;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

/** The supported databases, and the statements in which they differ. */
enum Platform {
    H2,
    POSTGRESQL,
    MYSQL;

    /**
     * Applies to the statement's own transaction only, so it also works behind PgBouncer. The commit is flushed, also by a synchronous
     * standby, and the warning about a cancelled wait for that reaches the client.
     */
    static final String DURABLE_COMMIT = """
            set_config('client_min_messages', 'warning', true), set_config('synchronous_commit', \
            regexp_replace(current_setting('synchronous_commit'), '^(off|local)$', 'on'), true)""";

    /** Other databases are refused, because safety depends on how a query is isolated from concurrent writes. */
    static Platform of(String product) {
        return switch (product.toLowerCase(Locale.ROOT)) {
            case "h2" -> H2;
            case "postgresql" -> POSTGRESQL;
            case "mysql", "mariadb" -> MYSQL;
            default ->
                throw Schema.fault(
                        "Database mode does not support " + product,
                        "Mark a data source for PostgreSQL, MariaDB, MySQL or H2 with @OmniPaxosDataSource, or use embedded mode.");
        };
    }

    /** Returns a query for the schema in which an unqualified table name is found, or would be created. */
    String schemaQuery(String table) {
        return switch (this) {
            case H2 -> "SELECT CURRENT_SCHEMA";
            case POSTGRESQL ->
                "SELECT COALESCE((SELECT n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass('"
                        + table + "')), current_schema())";
            case MYSQL -> "SELECT DATABASE()";
        };
    }

    /**
     * Returns an insert that ignores a duplicate key without an error in the server's log. Except on H2, it fails while the table
     * lacks its key, as it does during a restore.
     */
    String insert(String name, Table table, String keyName, String columns, int count) {
        String target = "INSERT INTO " + name + " (" + columns + ") ";
        String values = "?" + ", ?".repeat(count - 1);
        return switch (this) {
            case H2 -> target + "VALUES (" + values + ")";
            case POSTGRESQL -> target + "VALUES (" + values + ") ON CONFLICT (" + table.key + ") DO NOTHING";
            case MYSQL ->
                target + "SELECT " + values + " FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM " + name + " k FORCE INDEX ("
                        + keyName + ") WHERE 1 = 0) ON DUPLICATE KEY UPDATE cluster_id = cluster_id";
        };
    }

    /** Returns a query that overrides MySQL's {@code sql_select_limit}. */
    String unlimited(String query) {
        return this == MYSQL ? query + " LIMIT " + Integer.MAX_VALUE : query;
    }

    /** Returns a write whose success means that its commit is durable, as far as a statement can ensure that. */
    String durable(String write) {
        return this == POSTGRESQL ? write + " RETURNING " + DURABLE_COMMIT : write;
    }

    /**
     * Fails if a write that succeeded may not be durable. If PostgreSQL's wait for its synchronous standby is cancelled, it only
     * warns.
     */
    void requireDurable(Statement write) throws SQLException {
        if (this != POSTGRESQL) {
            return;
        }
        for (SQLWarning warning = write.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (mayConcernTheStandby(warning)) {
                throw new SQLException("The commit may not be durable: " + warning.getMessage(), warning.getSQLState());
            }
        }
    }

    /** The text is localized and has no code of its own. If the driver does not name the server's function, any warning counts. */
    private static boolean mayConcernTheStandby(SQLWarning warning) {
        BeanWrapper details = PropertyAccessorFactory.forBeanPropertyAccess(warning);
        String path = "serverErrorMessage.routine";
        if (details.isReadableProperty(path) && details.getPropertyValue(path) instanceof String routine) {
            return routine.startsWith("SyncRep");
        }
        return !"00000".equals(warning.getSQLState());
    }

    /** Returns whether the driver cancels a statement with a command that may reach another server; see {@link LockWaits}. */
    boolean cancelsByNumber() {
        return this == MYSQL;
    }

    /** Returns whether the driver also sends that command when it aborts a connection whose statement is running. */
    boolean abortsByNumber(String driverName) {
        return this == MYSQL && driverName.contains("MariaDB");
    }

    String script() {
        return "io/omnipaxos/spring/database/schema-" + name().toLowerCase(Locale.ROOT) + ".sql";
    }

    /** Returns the script of one table or, for {@code initial}, of all. */
    String script(String name) {
        return script().replace("schema-", "schema-" + name + "-");
    }
}
