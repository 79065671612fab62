package io.omnipaxos.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.TimeUnit;

/** Limits how long a borrowed connection waits for a response, until it is closed. The drivers send nothing for this. */
public interface NetworkTimeout extends AutoCloseable {

    /** Keeps a lower timeout of the application. */
    static NetworkTimeout limit(Connection connection, int seconds) throws SQLException {
        int millis = (int) TimeUnit.SECONDS.toMillis(seconds);
        try {
            int before = connection.getNetworkTimeout();
            if (before > 0 && before <= millis) {
                return () -> {};
            }
            connection.setNetworkTimeout(Runnable::run, millis);
            return () -> {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, before);
                }
            };
        } catch (SQLFeatureNotSupportedException unsupported) {
            return () -> {};
        }
    }

    /** Restores the former timeout. */
    @Override
    void close() throws SQLException;
}
