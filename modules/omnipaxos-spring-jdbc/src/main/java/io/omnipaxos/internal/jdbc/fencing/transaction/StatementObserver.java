package io.omnipaxos.internal.jdbc.fencing.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** What sees all statements of a connection that the proxy of a data source has lent. */
public interface StatementObserver {

    /** Returns the one behind a connection and its wrappers, or null. */
    static @Nullable StatementObserver behind(Connection connection) {
        try {
            return connection.isWrapperFor(StatementObserver.class) ? connection.unwrap(StatementObserver.class) : null;
        } catch (SQLException | RuntimeException unknown) {
            return null;
        }
    }
}
