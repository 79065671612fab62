package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.Pools;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps PostgreSQL's driver from giving names to statements, unless the connection has a server process of its own. A name is
 * session state: behind PgBouncer in transaction mode, it can be missing, or belong to another client's statement.
 */
final class ServerSidePrepare {

    static final ServerSidePrepare NONE = new ServerSidePrepare(null, false);

    private static final String STATEMENT_TYPE = "org.postgresql.PGStatement";

    private final @Nullable Method setPrepareThreshold;
    private final boolean keepsPlans;

    private ServerSidePrepare(@Nullable Method setPrepareThreshold, boolean keepsPlans) {
        this.setPrepareThreshold = setPrepareThreshold;
        this.keepsPlans = keepsPlans;
    }

    static ServerSidePrepare of(Connection connection) throws SQLException {
        Class<?> type = Pools.load(STATEMENT_TYPE);
        try (Statement statement = connection.createStatement()) {
            if (type == null || !statement.isWrapperFor(type)) {
                return NONE;
            }
        }
        return Queries.tryFirstColumn(connection, "SELECT pg_backend_pid()")
                        .contains(Pools.announcedProcess(connection))
                ? new ServerSidePrepare(null, true)
                : new ServerSidePrepare(ClassUtils.getMethod(type, "setPrepareThreshold", int.class), false);
    }

    boolean keepsPlans() {
        return keepsPlans;
    }

    /** Makes the server plan the statements again, if it keeps their plans. An SQL filter may reject that. */
    void discardPlans(Connection connection) {
        try {
            if (keepsPlans) {
                Queries.execute(connection, "DISCARD PLANS");
            }
        } catch (SQLException failure) {
            LoggerFactory.getLogger(ServerSidePrepare.class)
                    .debug("Could not discard the plans of a connection", failure);
        }
    }

    void configure(Statement statement) throws SQLException {
        if (setPrepareThreshold != null) {
            Object _ = ReflectionUtils.invokeMethod(
                    setPrepareThreshold, statement.unwrap(setPrepareThreshold.getDeclaringClass()), 0);
        }
    }
}
