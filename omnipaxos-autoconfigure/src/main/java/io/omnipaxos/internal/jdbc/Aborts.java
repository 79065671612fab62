package io.omnipaxos.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Ends the transaction of a connection that another thread may be using. */
public final class Aborts {

    private static final Logger LOGGER = LoggerFactory.getLogger(Aborts.class);

    private Aborts() {}

    /**
     * The connection must not return to its pool meanwhile. MariaDB's driver also ends a running statement, but MySQL's leaves that to
     * the caller, and H2 lets it finish.
     */
    public static void abort(Connection connection) {
        Runnable cancel = postgresCancellation(connection);
        // PgBouncer forwards a cancellation only while its client is connected.
        cancel.run();
        try {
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
