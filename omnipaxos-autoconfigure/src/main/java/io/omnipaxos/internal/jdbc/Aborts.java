package io.omnipaxos.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Ends the transaction of a connection that another thread may be using. The drivers of MariaDB and MySQL would send {@code KILL} with
 * the session's number on a new connection. After a failover, that number belongs to an unrelated session.
 */
public final class Aborts {

    private static final Logger LOGGER = LoggerFactory.getLogger(Aborts.class);

    private Aborts() {}

    /** Returns whether a query timeout makes the driver kill by number. Only MariaDB's driver and server together avoid that. */
    public static boolean timesOutByNumber(Connection connection) throws SQLException {
        return "MySQL".equals(connection.getMetaData().getDatabaseProductName());
    }

    /**
     * The connection must not return to its pool meanwhile. MySQL's driver leaves a running statement to the caller, and H2 lets it finish.
     *
     * @param endSession with MariaDB's driver, identifies and ends the session through another connection
     */
    public static void abort(Connection connection, @Nullable ConnectionCallback<?> endSession) {
        Runnable cancel = postgresCancellation(connection);
        // PgBouncer forwards a cancellation only while its client is connected.
        cancel.run();
        try {
            closeMariaDb(connection, endSession);
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("Could not abort a connection", failure);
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

    /** The abort of a closed client sends nothing. Closing waits for a running statement, so the session is ended first. */
    private static void closeMariaDb(Connection connection, @Nullable ConnectionCallback<?> endSession)
            throws SQLException {
        Class<?> type = Pools.load("org.mariadb.jdbc.Connection");
        if (type == null || !connection.isWrapperFor(type)) {
            return;
        }
        Object client = call(connection.unwrap(type), "Connection", "getClient");
        if (endSession != null) {
            Object settings = call(call(client, "client.Client", "getContext"), "client.Context", "getConf");
            try (Connection other = (Connection) call(null, "Driver", "connect", settings)) {
                endSession.doInConnection(other);
            } catch (SQLException | RuntimeException failure) {
                LOGGER.debug("Could not end a session", failure);
            }
        }
        call(client, "client.Client", "close");
    }

    /** Calls a public method of MariaDB's optional driver. */
    @SuppressWarnings("NullAway")
    private static Object call(@Nullable Object target, String type, String name, Object... arguments) {
        Class<?>[] types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        Method method = ClassUtils.getMethod(Pools.load("org.mariadb.jdbc." + type), name, types);
        return ReflectionUtils.invokeMethod(method, target, arguments);
    }

    /**
     * PostgreSQL does not notice a closed connection during a statement. The request carries the secret key of this client, so it
     * reaches no other one, even through a pooler. The driver's public method refuses a closed connection.
     */
    private static Runnable postgresCancellation(Connection connection) {
        Class<?> type = Pools.load("org.postgresql.core.BaseConnection");
        Class<?> executorType = Pools.load("org.postgresql.core.QueryExecutor");
        try {
            if (type != null && executorType != null && connection.isWrapperFor(type)) {
                Object executor = ReflectionUtils.invokeMethod(
                        ClassUtils.getMethod(type, "getQueryExecutor"), connection.unwrap(type));
                Method send = ClassUtils.getMethod(executorType, "sendQueryCancel");
                return () -> {
                    Object unused = ReflectionUtils.invokeMethod(send, executor);
                };
            }
        } catch (SQLException | RuntimeException failure) {
            LOGGER.debug("The statement of a connection cannot be cancelled", failure);
        }
        return () -> {};
    }
}
