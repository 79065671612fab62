package io.omnipaxos.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Makes MySQL end a statement that waits for a lock. Its drivers cancel a statement by sending the connection's number to the
 * server's address, so after a failover they would end an unrelated statement on the new primary.
 */
public record LockWaits(Connection connection, String restore) implements AutoCloseable {

    /** Returns null if the server has no such limits. Closing restores the former ones. */
    public static @Nullable LockWaits limit(Connection connection, long seconds) throws SQLException {
        String set = "SET innodb_lock_wait_timeout = %s, lock_wait_timeout = %s";
        try (Statement statement = connection.createStatement()) {
            String restore;
            try (ResultSet row = statement.executeQuery("SELECT @@innodb_lock_wait_timeout, @@lock_wait_timeout")) {
                row.next();
                restore = set.formatted(row.getLong(1), row.getLong(2));
            } catch (SQLException unknown) {
                return null;
            }
            statement.execute(set.formatted(seconds, seconds));
            return new LockWaits(connection, restore);
        }
    }

    @Override
    public void close() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(restore);
        }
    }
}
