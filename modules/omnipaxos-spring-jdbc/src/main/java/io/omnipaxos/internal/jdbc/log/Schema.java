package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;

/** Creates the tables, and checks that the application may use them. */
final class Schema {

    static final String DEFAULT_PREFIX = "omnipaxos_";

    /** Has a property of its own, so the prefix does not apply. */
    private static final String FENCING_TABLE = "omnipaxos_fence";

    private static final int MAX_LISTED = 5;

    private final Connection connection;
    private final Platform platform;
    private final String prefix;
    private final TableNames names;

    /**
     * @param connection in auto-commit mode
     * @param prefix as it was configured
     */
    Schema(Connection connection, Platform platform, String prefix, TableNames names) {
        this.connection = connection;
        this.platform = platform;
        this.prefix = prefix;
        this.names = names;
    }

    static OmniPaxosStartupException fault(String description, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault(description, action)));
    }

    void prepare(boolean create) throws SQLException {
        Iterator<String> definitions =
                statements(platform.script(), names.qualifiedPrefix()).iterator();
        for (Table table : Table.REQUIRED) {
            SQLException failure = prepare(table, definitions.next(), create);
            if (failure != null) {
                throw fault(
                        "Database mode cannot use the table " + names.of(table) + ": " + failure.getMessage(),
                        isReadOnly(failure)
                                ? "The server or the connection is read-only. Connect to the primary, or mark a data source for it with @OmniPaxosDataSource."
                                : otherLocations() + action(create));
            }
        }
    }

    /** Returns why the ticket table cannot be used and what it would gain, or null if it can. */
    @Nullable
    String prepareTicketTable(boolean create) throws SQLException {
        String name = names.of(Table.TICKET);
        SQLException failure = prepare(
                Table.TICKET,
                statements(platform.script("ticket"), names.qualifiedPrefix()).getFirst(),
                create);
        if (failure == null && hasKey(Table.TICKET)) {
            return null;
        }
        String reason = failure == null
                ? "it lacks its primary key"
                : String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
        return "Locks take turns in the log, because the table " + name + " cannot be used: " + Sentences.clause(reason)
                + ". With it, locks on different keys do not wait for each other. Add classpath:"
                + platform.script("ticket") + " to your migrations, and grant SELECT, INSERT, UPDATE and DELETE";
    }

    /** Returns whether the lock slots of earlier releases can be used. Asks the catalog first, because a server may log a failure. */
    boolean hasSlots() throws SQLException {
        return !Queries.tryFirstColumn(
                                connection,
                                "SELECT table_name FROM information_schema.tables WHERE table_name = ?",
                                names.stored(connection.getMetaData(), Table.LOCK))
                        .isEmpty()
                && probe(names.of(Table.LOCK)) == null;
    }

    /** PostgreSQL's driver would name the fifth query for a key, which fails behind PgBouncer. */
    private boolean hasKey(Table table) throws SQLException {
        String name = names.of(table);
        return platform == Platform.POSTGRESQL
                ? attempt("INSERT INTO " + name + " SELECT * FROM " + name + " WHERE 1 = 0 ON CONFLICT (" + table.key
                                + ") DO NOTHING")
                        == null
                : Keys.exists(connection, names, table);
    }

    private @Nullable SQLException prepare(Table table, String definition, boolean create) throws SQLException {
        SQLException failure = probe(names.of(table));
        // H2 shows a table that another replica is creating before it has its key. The definition waits for that.
        if (!create || (failure == null && platform != Platform.H2)) {
            return failure;
        }
        // Fails on PostgreSQL if another replica creates the table at the same time, so the second probe decides.
        // An SQL filter, such as Druid's wall, may not know the syntax.
        SQLException notCreated = attempt(Pools.physical(connection), definition);
        failure = probe(names.of(table));
        return failure != null && notCreated != null ? notCreated : failure;
    }

    /** Some combinations of driver and server settings change binary values, which would corrupt the log for good. */
    void verifyBinaryValues() {
        byte[] values = new byte[256];
        for (int value = 0; value < values.length; value++) {
            // A wrongly escaped zero at the start would fail the query, which proves nothing.
            values[value] = (byte) ('A' + value);
        }
        String hex = switch (platform) {
            case H2 -> "SELECT RAWTOHEX(CAST(? AS VARBINARY))";
            case POSTGRESQL -> "SELECT encode(?, 'hex')";
            case MYSQL -> "SELECT HEX(?)";
        };
        for (String received : Queries.tryFirstColumn(connection, hex, (Object) values)) {
            if (!received.equalsIgnoreCase(HexFormat.of().formatHex(values))) {
                throw fault(
                        "Binary values change on their way to the database",
                        "Update the driver, or remove settings that affect its escaping, such as preferQueryMode=simple with standard_conforming_strings=off.");
            }
        }
    }

    private boolean isReadOnly(SQLException failure) throws SQLException {
        return SqlErrors.isReadOnly(failure) || connection.isReadOnly();
    }

    /** A migration tool may have created the tables in its own schema, or with the default prefix. */
    private String otherLocations() throws SQLException {
        List<String> found = Queries.tryFirstColumn(
                connection,
                "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE LOWER(table_name) IN (LOWER(?), ?) ORDER BY 1",
                names.prefix() + Table.CLUSTER.suffix(),
                DEFAULT_PREFIX + Table.CLUSTER.suffix());
        List<String> prefixes = found.stream()
                .map(name ->
                        name.substring(0, name.length() - Table.CLUSTER.suffix().length()))
                .toList();
        if (prefixes.isEmpty() || prefixes.contains(names.schema() + "." + names.prefix())) {
            return "";
        }
        String setting = TableNames.isConfigurable(connection.getMetaData(), prefixes.getFirst())
                ? "set omnipaxos.database.table-prefix=" + prefixes.getFirst() + " or "
                : "";
        return "Such tables exist as " + String.join("*, ", prefixes.subList(0, Math.min(prefixes.size(), MAX_LISTED)))
                + "*. If they belong to this application, " + setting
                + "make their schema the connection's default.\n\n";
    }

    private String action(boolean create) throws SQLException {
        String script = platform.script("initial");
        StringBuilder action = new StringBuilder(
                create
                        ? "Run"
                        : "If this cluster has run before, check the data source and the table prefix, because new tables create a second cluster."
                                + " If the tables are missing, set omnipaxos.database.initialize-schema=always, or add classpath:"
                                + script + " to your migrations. Otherwise run");
        action.append(" these statements as an administrator of the primary database:\n\n");
        statements(script, prefix).forEach(statement -> action.append(statement).append(";\n"));
        String user = connection.getMetaData().getUserName();
        String grantee = platform == Platform.MYSQL ? "'" + user.replaceFirst("@[^@]*$", "") + "'" : "\"" + user + "\"";
        Stream.concat(
                        Stream.of(Table.values())
                                .filter(table -> table != Table.LOCK)
                                .map(names::of),
                        Stream.of(FENCING_TABLE))
                .forEach(table ->
                        action.append("GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO " + grantee + ";\n"));
        return action.toString();
    }

    private List<String> statements(String resource, String tablePrefix) {
        try {
            String script = new ClassPathResource(resource, Schema.class.getClassLoader())
                    .getContentAsString(StandardCharsets.UTF_8);
            return Arrays.stream(script.replaceAll("--.*", "").strip().split(";"))
                    .map(String::strip)
                    .map(sql -> sql.contains(FENCING_TABLE) ? sql : sql.replace(DEFAULT_PREFIX, tablePrefix))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Uses every permission without changing a row. */
    private @Nullable SQLException probe(String table) {
        return attempt(
                "INSERT INTO " + table + " SELECT * FROM " + table + " WHERE 1 = 0",
                "UPDATE " + table + " SET cluster_id = '' WHERE cluster_id = ''",
                "DELETE FROM " + table + " WHERE cluster_id = ''");
    }

    private @Nullable SQLException attempt(String... statements) {
        return attempt(connection, statements);
    }

    private static @Nullable SQLException attempt(Connection target, String... statements) {
        try (Statement statement = target.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
            return null;
        } catch (SQLException failure) {
            return failure;
        }
    }
}
