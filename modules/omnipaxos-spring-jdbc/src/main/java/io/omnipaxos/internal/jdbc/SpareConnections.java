package io.omnipaxos.internal.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;
import org.jspecify.annotations.Nullable;

/** Borrows from a pool that has a {@link DirectSource}, without queueing for it. Each pool's class is loaded only if it is in use. */
public final class SpareConnections {

    private SpareConnections() {}

    /** Returns null if the pool is full, or is a subclass of DBCP's, which may enlist its connections in the caller's transaction. */
    public static @Nullable Connection borrow(DataSource pool, Duration timeout) throws SQLException {
        // The comparison saves the search for the class.
        if (pool.getClass().getName().equals(Pools.HIKARI) || Pools.isInstance(pool, Pools.HIKARI)) {
            HikariDataSource source = (HikariDataSource) pool;
            if (source.isClosed() || !(source.getHikariPoolMXBean() instanceof HikariPool running)) {
                throw new SQLException("The pool " + source.getPoolName() + " is not running");
            }
            return running.getActiveConnections() + running.getThreadsAwaitingConnection() < source.getMaximumPoolSize()
                    ? running.getConnection(timeout.toMillis())
                    : null;
        }
        boolean hasSpare = Pools.isInstance(pool, Pools.TOMCAT)
                ? ((DataSourceProxy) pool).getActive() < ((DataSourceProxy) pool).getMaxActive()
                : pool.getClass() == BasicDataSource.class
                        && ((BasicDataSource) pool).getNumActive() != ((BasicDataSource) pool).getMaxTotal();
        return hasSpare ? pool.getConnection() : null;
    }

    /** Has HikariCP close one of its connections, which it then does without a warning. Returns false for any other connection. */
    public static boolean evict(@Nullable DataSource pool, Connection connection) {
        if (pool == null || !connection.getClass().getName().startsWith("com.zaxxer.hikari.")) {
            return false;
        }
        ((HikariDataSource) pool).evictConnection(connection);
        return true;
    }
}
