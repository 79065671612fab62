package io.omnipaxos.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** Keeps a borrowed connection in auto-commit mode, until it is closed. */
public interface AutoCommit extends AutoCloseable {

    static AutoCommit enable(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            return () -> {};
        }
        connection.setAutoCommit(true);
        return () -> Pools.restoreAutoCommit(connection, false);
    }

    @Override
    void close();
}
