package io.omnipaxos.internal.jdbc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.PoolableConnectionFactory;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;
import org.apache.tomcat.jdbc.pool.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ReflectionUtils;

/** Opens physical connections as a pool does, without waiting for it or counting against its size. */
public record DirectSource(
        Opener opener, @Nullable String catalog, @Nullable String schema, List<String> initialization) {

    public interface Opener {

        Connection open() throws SQLException;
    }

    /** Returns the current settings of the pool behind a data source, or null unless it is a known one that has started. */
    public static @Nullable DirectSource of(DataSource dataSource) {
        DataSource pool = Pools.find(dataSource);
        try {
            if (Pools.isInstance(pool, Pools.HIKARI)) {
                return Hikari.source(pool);
            }
            if (Pools.isInstance(pool, Pools.TOMCAT)) {
                return Tomcat.source(pool);
            }
            return Pools.isInstance(pool, Pools.DBCP) ? Dbcp.source(pool) : null;
        } catch (LinkageError otherVersion) {
            return null;
        }
    }

    public Connection connect() throws SQLException {
        Connection connection = opener.open();
        try {
            connection.setAutoCommit(true);
            if (catalog != null) {
                connection.setCatalog(catalog);
            }
            if (schema != null) {
                connection.setSchema(schema);
            }
            for (String sql : initialization) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(sql);
                }
            }
            return connection;
        } catch (SQLException | RuntimeException failure) {
            JdbcUtils.closeConnection(connection);
            throw failure;
        }
    }

    // Each pool has a class of its own, because all are optional.

    private static final class Hikari {

        static @Nullable DirectSource source(DataSource candidate) {
            HikariDataSource pool = (HikariDataSource) candidate;
            String type = pool.getDataSourceClassName();
            DataSource physical = pool.getDataSource() != null
                    ? pool.getDataSource()
                    : Pools.unwrap(pool, type != null ? type : DriverDataSource.class.getName());
            if (physical == null) {
                return null;
            }
            return new DirectSource(
                    () -> open(pool, physical),
                    pool.getCatalog(),
                    pool.getSchema(),
                    Stream.ofNullable(pool.getConnectionInitSql()).toList());
        }

        /** Uses reflection, because only later versions of HikariCP have credentials and their provider. */
        private static Connection open(HikariDataSource pool, DataSource physical) throws SQLException {
            Object credentials = null;
            Object provider = get(pool, HikariConfig.class, "getCredentialsProvider");
            if (provider != null) {
                credentials =
                        get(provider, Pools.load("com.zaxxer.hikari.HikariCredentialsProvider"), "getCredentials");
            } else if (overridesCredentials(pool)) {
                credentials = get(pool, HikariConfig.class, "getCredentials");
            }
            String user = credentials == null
                    ? pool.getUsername()
                    : (String) get(credentials, credentials.getClass(), "getUsername");
            String password = credentials == null
                    ? pool.getPassword()
                    : (String) get(credentials, credentials.getClass(), "getPassword");
            return user == null ? physical.getConnection() : physical.getConnection(user, password);
        }

        private static boolean overridesCredentials(HikariDataSource pool) {
            Method getter = ReflectionUtils.findMethod(pool.getClass(), "getCredentials");
            return getter != null && getter.getDeclaringClass() != HikariConfig.class;
        }

        private static @Nullable Object get(Object target, @Nullable Class<?> type, String name) {
            Method getter = type == null ? null : ReflectionUtils.findMethod(type, name);
            return getter == null ? null : ReflectionUtils.invokeMethod(getter, target);
        }
    }

    private static final class Tomcat {

        static @Nullable DirectSource source(DataSource candidate) {
            DataSourceProxy pool = (DataSourceProxy) candidate;
            // Closing the connection of a pooled or XA data source would leave its physical connection open.
            if (pool.getDataSource() != null) {
                return null;
            }
            return new DirectSource(
                    () -> {
                        PooledConnection unlisted = new PooledConnection(pool.getPoolProperties(), pool.getPool());
                        unlisted.connect();
                        return unlisted.getConnection();
                    },
                    pool.getDefaultCatalog(),
                    null,
                    Stream.ofNullable(pool.getInitSQL()).toList());
        }
    }

    private static final class Dbcp {

        static @Nullable DirectSource source(DataSource candidate) {
            BasicDataSource pool = (BasicDataSource) candidate;
            if (pool.getConnectionPool() == null
                    || !(pool.getConnectionPool().getFactory() instanceof PoolableConnectionFactory factory)) {
                return null;
            }
            return new DirectSource(
                    factory.getConnectionFactory()::createConnection,
                    pool.getDefaultCatalog(),
                    pool.getDefaultSchema(),
                    pool.getConnectionInitSqls());
        }
    }
}
