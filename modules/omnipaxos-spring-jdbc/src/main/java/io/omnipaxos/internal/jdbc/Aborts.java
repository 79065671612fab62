package io.omnipaxos.internal.jdbc;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.lang.reflect.Method;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Ends the transaction of a connection that another thread may be using. The drivers of MariaDB and MySQL would send {@code KILL} with
 * the session's number on a new connection. After a failover, that number belongs to an unrelated session.
 */
public final class Aborts {

    private static final Logger LOGGER = LoggerFactory.getLogger(Aborts.class);

    private static final String MARIADB = "org.mariadb.jdbc.";
    private static final @Nullable Class<?> PG_CONNECTION = Pools.load("org.postgresql.core.BaseConnection");
    private static final @Nullable Class<?> PG_EXECUTOR = Pools.load("org.postgresql.core.QueryExecutor");

    private Aborts() {}

    /** Returns whether a query timeout makes the driver kill by number. Only MariaDB's driver and server together avoid that. */
    public static boolean timesOutByNumber(Connection connection) throws SQLException {
        return "MySQL".equals(connection.getMetaData().getDatabaseProductName());
    }

    /** The connection must not return to its pool meanwhile. MariaDB and MySQL leave a running statement to the caller, and H2 lets it finish. */
    public static void abort(Connection connection) {
        Runnable cancel = Objects.requireNonNullElse(postgresCancellation(connection), () -> {});
        // PgBouncer forwards a cancellation only while its client is connected.
        cancel.run();
        try {
            closeMariaDb(connection);
            connection.abort(Runnable::run);
        } catch (SQLException failure) {
            LOGGER.debug("Could not abort a connection", failure);
        } catch (Exception failure) {
            LOGGER.warn("Could not abort a connection, so it is rolled back after its running statement", failure);
        }
        // A statement may have begun in between.
        cancel.run();
        // H2 ignores the abort. Elsewhere this fails, which makes the pool discard the connection.
        try (Statement statement = connection.createStatement()) {
            statement.execute("ROLLBACK");
        } catch (SQLException expected) {
            LOGGER.trace("The aborted connection is closed", expected);
        }
    }

    /** Returns a source of connections with the same address and user, or null unless the driver is MariaDB's. */
    public static @Nullable ThrowingSupplier<Connection> connector(Connection connection) {
        Class<?> type = Pools.load(MARIADB + "Connection");
        try {
            if (type != null && connection.isWrapperFor(type)) {
                Object context = type.getMethod("getContext").invoke(connection.unwrap(type));
                Method getter = Class.forName(MARIADB + "client.Context").getMethod("getConf");
                Method connect = Class.forName(MARIADB + "Driver").getMethod("connect", getter.getReturnType());
                Object settings = getter.invoke(context);
                return () -> (Connection) connect.invoke(null, settings);
            }
        } catch (SQLException | ReflectiveOperationException | RuntimeException failure) {
            LOGGER.debug("The settings of a connection cannot be read", failure);
        }
        return null;
    }

    /** The abort of a closed client sends nothing. Closing it waits for a running statement unless its socket is closed. */
    private static void closeMariaDb(Connection connection) throws Exception {
        Class<?> type = Pools.load(MARIADB + "Connection");
        if (type != null && connection.isWrapperFor(type)) {
            Object outer = type.getMethod("getClient").invoke(connection.unwrap(type));
            // A client for several hosts reconnects even if it is closed, so it must stay open for the rollback.
            Object current = Objects.requireNonNullElse(NonPublicMember.MARIADB_CLIENT.read(outer), outer);
            try (AutoCloseable client = (AutoCloseable) current) {
                ((Socket) Objects.requireNonNull(NonPublicMember.MARIADB_SOCKET.read(client), "socket")).close();
            }
        }
    }

    /**
     * PostgreSQL does not notice a closed connection during a statement. The request carries the secret key of this client, so it
     * reaches no other one, even through a pooler. The driver's public method refuses a closed connection.
     *
     * @return null for another driver, or if the connection is already closed
     */
    public static @Nullable Runnable postgresCancellation(Connection connection) {
        try {
            if (PG_CONNECTION != null && PG_EXECUTOR != null && connection.isWrapperFor(PG_CONNECTION)) {
                Object executor = ReflectionUtils.invokeMethod(
                        ClassUtils.getMethod(PG_CONNECTION, "getQueryExecutor"), connection.unwrap(PG_CONNECTION));
                Method send = ClassUtils.getMethod(PG_EXECUTOR, "sendQueryCancel");
                return () -> {
                    Object _ = ReflectionUtils.invokeMethod(send, executor);
                };
            }
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("The statement of a connection cannot be cancelled", failure);
        }
        return null;
    }
}
