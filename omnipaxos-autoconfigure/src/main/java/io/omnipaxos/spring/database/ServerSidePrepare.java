package io.omnipaxos.spring.database;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps PostgreSQL's driver from giving names to statements. A name is session state: behind PgBouncer in transaction mode, it
 * can be missing, or belong to another client's statement.
 */
final class ServerSidePrepare {

    private static final String STATEMENT_TYPE = "org.postgresql.PGStatement";

    private final @Nullable Method setPrepareThreshold;

    private ServerSidePrepare(@Nullable Method setPrepareThreshold) {
        this.setPrepareThreshold = setPrepareThreshold;
    }

    static ServerSidePrepare of(Connection connection) throws SQLException {
        Class<?> type = Pools.load(STATEMENT_TYPE);
        if (type == null) {
            return new ServerSidePrepare(null);
        }
        try (Statement statement = connection.createStatement()) {
            return new ServerSidePrepare(
                    statement.isWrapperFor(type) ? ClassUtils.getMethod(type, "setPrepareThreshold", int.class) : null);
        }
    }

    void disable(Statement statement) throws SQLException {
        if (setPrepareThreshold != null) {
            Object unused = ReflectionUtils.invokeMethod(
                    setPrepareThreshold, statement.unwrap(setPrepareThreshold.getDeclaringClass()), 0);
        }
    }
}
