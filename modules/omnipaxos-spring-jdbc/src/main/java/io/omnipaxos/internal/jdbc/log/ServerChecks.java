package io.omnipaxos.internal.jdbc.log;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the settings under which a server does not meet the assumptions of database mode. */
final class ServerChecks {

    /** Products that report themselves as PostgreSQL or MySQL, but have their own transaction layer. */
    private static final Pattern COMPATIBLE = Pattern.compile(
            "CockroachDB|-YB-|Redshift|Greenplum|CrateDB|Materialize|Spanner|TiDB|Vitess|PlanetScale|OceanBase|SingleStore|MemSQL|Dolt",
            Pattern.CASE_INSENSITIVE);

    private static final String CRASH =
            ", so a crash of the database can lose acknowledged writes and cause a split brain";

    private final Connection connection;
    private final TableNames names;
    private final List<String> warnings = new ArrayList<>();

    private ServerChecks(Connection connection, TableNames names) {
        this.connection = connection;
        this.names = names;
    }

    /** Refuses tables that are not durable, and returns a warning with its fix for each choice that the server makes for all data. */
    static List<String> run(Connection connection, Platform platform, TableNames names) throws SQLException {
        ServerChecks checks = new ServerChecks(connection, names);
        if (platform == Platform.POSTGRESQL) {
            checks.checkProduct("SELECT version()");
            checks.checkPostgres();
        } else if (platform == Platform.MYSQL) {
            checks.checkProduct("SELECT CONCAT(version(), ' ', @@version_comment)");
            checks.checkMySql();
        }
        return checks.warnings;
    }

    private void checkProduct(String query) {
        for (String version : Queries.tryFirstColumn(connection, query)) {
            if (COMPATIBLE.matcher(version).find()) {
                warnings.add(
                        "Database mode is not tested on this server (" + version
                                + "), and its guarantees may not hold. Use PostgreSQL, MariaDB or MySQL, or run the fault suite against a scratch database");
            }
        }
    }

    private void checkPostgres() {
        warnIfAny(
                "SELECT 1 WHERE current_setting('fsync') = 'off'",
                "PostgreSQL runs with fsync=off" + CRASH + ". Set fsync=on");

        for (Table table : Table.values()) {
            refuseIfAny(
                    "SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND relpersistence <> 'p'",
                    table,
                    "is unlogged",
                    "SET LOGGED",
                    names.of(table));
        }
    }

    private void checkMySql() throws SQLException {
        warnIfAny(
                "SELECT 1 FROM DUAL WHERE @@innodb_flush_log_at_trx_commit IN (0, 2)",
                "The server does not flush its log at each commit" + CRASH + ". Set innodb_flush_log_at_trx_commit=1");
        warnIfAny(
                "SELECT 1 FROM DUAL WHERE @@log_bin AND @@sync_binlog <> 1",
                "The server does not flush its binary log at each commit" + CRASH + ". Set sync_binlog=1");
        warnIfAny(
                "SHOW VARIABLES WHERE Variable_name = 'wsrep_on' AND Value = 'ON'",
                "Database mode is not tested on Galera clusters. Connect all replicas to the same node");
        for (Table table : Table.values()) {
            refuseIfAny(
                    "SELECT 1 FROM information_schema.tables WHERE table_schema = ? AND table_name = ? AND engine <> 'InnoDB'",
                    table,
                    "does not use InnoDB",
                    "ENGINE=InnoDB",
                    names.schema(),
                    names.stored(connection.getMetaData(), table));
        }
    }

    private void refuseIfAny(String query, Table table, String finding, String change, @Nullable Object... values) {
        if (!Queries.tryFirstColumn(connection, query, values).isEmpty()) {
            throw Schema.fault(
                    "The table " + names.of(table) + " " + finding + CRASH,
                    "Run ALTER TABLE " + names.of(table) + " " + change + ".");
        }
    }

    private void warnIfAny(String query, String warning) {
        if (!Queries.tryFirstColumn(connection, query).isEmpty()) {
            warnings.add(warning);
        }
    }
}
