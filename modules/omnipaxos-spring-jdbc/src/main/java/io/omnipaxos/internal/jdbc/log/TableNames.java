package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.DirectSource;
import io.omnipaxos.internal.jdbc.Pools;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the tables are. Statements name the schema, because the application may leave a pooled connection in another one that
 * has the same tables. On MySQL, the schema is the database.
 *
 * @param schema as the catalog stores it, or null if the connection has none
 * @param prefix as the catalog stores it
 * @param qualifiedPrefix as statements write it
 */
record TableNames(@Nullable String schema, String prefix, String qualifiedPrefix) {

    private static final Logger LOG = LoggerFactory.getLogger(TableNames.class);

    /**
     * Resolves a configured prefix, once for the life of the process.
     *
     * @param clusterId decides between two schemas; null for any cluster
     */
    static TableNames resolve(
            DataSource dataSource,
            Connection connection,
            Platform platform,
            String configured,
            @Nullable String clusterId)
            throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        int dot = configured.indexOf('.');
        if (dot >= 0) {
            return new TableNames(
                    fold(metaData, configured.substring(0, dot)),
                    fold(metaData, configured.substring(dot + 1)),
                    configured);
        }
        TableNames pooled = asSeenBy(connection, platform, configured);
        TableNames initial = asSeenByNewConnection(dataSource, platform, configured, metaData.getURL());
        if (initial == null || initial.equals(pooled)) {
            return pooled;
        }
        // Either the application has left this connection in another schema, or a proxy sets the schema on each one.
        String cause = "A new connection finds the tables as " + initial.qualifiedPrefix()
                + "*, but the data source as " + pooled.qualifiedPrefix() + "*";
        String action = "Name the schema in omnipaxos.database.table-prefix, for example " + pooled.schema() + "."
                + configured + ", on all replicas.";
        boolean inInitial = initial.hasCluster(connection, clusterId);
        boolean inPooled = pooled.hasCluster(connection, clusterId);
        if (inInitial && inPooled) {
            throw Schema.fault(
                    cause + ", and both have this cluster",
                    "On all replicas, name the schema with the data to keep in omnipaxos.database.table-prefix: "
                            + pooled.schema() + "." + configured + " or " + initial.schema() + "." + configured + ".");
        }
        if (inInitial || inPooled) {
            return inInitial ? initial : pooled;
        }
        if (Pools.isUnmodified(dataSource)) {
            return initial;
        }
        throw Schema.fault(cause + ", so replicas could choose differently, and each have a leader", action);
    }

    private static @Nullable TableNames asSeenByNewConnection(
            DataSource dataSource, Platform platform, String prefix, @Nullable String url) {
        DirectSource source = DirectSource.of(dataSource);
        if (source == null) {
            return null;
        }
        try (Connection connection = source.connect()) {
            return Objects.equals(url, connection.getMetaData().getURL())
                    ? asSeenBy(connection, platform, prefix)
                    : null;
        } catch (SQLException | RuntimeException failure) {
            LOG.debug("Could not open a connection beside the pool", failure);
            return null;
        }
    }

    private static TableNames asSeenBy(Connection connection, Platform platform, String prefix) throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        String schema = Queries.firstColumn(connection, platform.schemaQuery(prefix + Table.CLUSTER.suffix())).stream()
                .findFirst()
                .orElse(null);
        return new TableNames(
                schema, fold(metaData, prefix), schema == null ? prefix : quote(metaData, schema) + "." + prefix);
    }

    static String quote(DatabaseMetaData metaData, String name) throws SQLException {
        String quote = metaData.getIdentifierQuoteString();
        return quote + name.replace(quote, quote + quote) + quote;
    }

    /** Returns whether a prefix from the catalog, with its schema, can be configured without quotes. */
    static boolean isConfigurable(DatabaseMetaData metaData, String prefix) throws SQLException {
        return prefix.matches("[A-Za-z_]\\w*\\.\\w+") && prefix.equals(fold(metaData, prefix));
    }

    private static String fold(DatabaseMetaData metaData, String name) throws SQLException {
        if (metaData.storesUpperCaseIdentifiers()) {
            return name.toUpperCase(Locale.ROOT);
        }
        return metaData.storesLowerCaseIdentifiers() ? name.toLowerCase(Locale.ROOT) : name;
    }

    /** Returns the name for a statement. */
    String of(Table table) {
        return qualifiedPrefix + table.suffix();
    }

    /** Returns the name in the catalog. */
    String stored(DatabaseMetaData metaData, Table table) throws SQLException {
        return prefix + fold(metaData, table.suffix());
    }

    private boolean hasCluster(Connection connection, @Nullable String clusterId) {
        return Queries.tryFirstColumn(connection, "SELECT cluster_id FROM " + of(Table.CLUSTER)).stream()
                .anyMatch(found -> clusterId == null || clusterId.equals(found));
    }
}
