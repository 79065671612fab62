package io.omnipaxos.internal.jdbc.log;

import io.omnipaxos.internal.jdbc.AutoCommit;
import io.omnipaxos.internal.jdbc.DirectSource;
import io.omnipaxos.internal.jdbc.NetworkTimeout;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.SideConnections;
import io.omnipaxos.internal.jdbc.SpareConnections;
import io.omnipaxos.internal.jdbc.SqlErrors;
import io.omnipaxos.internal.log.database.DatabaseException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Lends the connections for the statements on tickets. A lock must not wait for the pool, whose connections may all belong to threads that
 * wait for that lock. So a statement takes one from the pool only if that has one to spare, and otherwise one beside it. With an unknown
 * pool, or if neither works, the statements take turns on the replica's own connection. Thread-safe.
 */
final class TicketConnections {

    /** As in HikariCP. A statement that fails is repeated. */
    private static final Duration TRUSTED = Duration.ofMillis(500);

    private static final Object[] NO_VALUES = {};

    private final DataSource dataSource;
    private final ReservedConnection reserved;
    private final SideConnections side = new SideConnections(TRUSTED);

    /** Keeps all but one statement out of the queue in which a renewal waits. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private volatile @Nullable Route route;
    private volatile @Nullable Route verified;

    /** Work on a connection in auto-commit mode. */
    interface Work<T> {
        T run(Connection connection, ServerSidePrepare prepare) throws SQLException;
    }

    /** @param pool null if it is not a known one, or its connections cannot be used without their proxy */
    private record Route(@Nullable DataSource pool, String url, ServerSidePrepare prepare) {}

    TicketConnections(DataSource dataSource, ReservedConnection reserved) {
        this.dataSource = dataSource;
        this.reserved = reserved;
    }

    /** @throws DatabaseException if the work fails or times out */
    <T> T run(Work<T> work) {
        Route known = route;
        if (known == null) {
            known = onReserved((connection, _) -> findRoute(connection), ServerSidePrepare.NONE);
            route = known;
        }
        DataSource pool = known.pool();
        // A pool would refuse an interrupted thread.
        boolean interrupted = Thread.interrupted();
        try {
            if (pool != null) {
                try (Connection spare = SpareConnections.borrow(pool, reserved.timeout())) {
                    if (spare != null) {
                        return run(spare, known, work);
                    }
                }
                try (SideConnections.Loan loan = side.borrow(pool)) {
                    if (loan != null) {
                        T result = run(loan.connection, known, work);
                        loan.keep();
                        return result;
                    }
                }
            }
            return onReserved(work, known.prepare());
        } catch (SQLException failure) {
            // A proxy around the pool may prepare its connections, for example with a role that has the permissions.
            if (SqlErrors.isRefused(failure) && !Pools.isUnmodified(dataSource)) {
                return withoutPool(known, work);
            }
            route = null;
            throw new DatabaseException(
                    String.valueOf(failure.getMessage()).lines().findFirst().orElse(""), failure);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Later statements avoid the pool too, until one fails without it. */
    private <T> T withoutPool(Route known, Work<T> work) {
        route = new Route(null, known.url(), known.prepare());
        return onReserved(work, known.prepare());
    }

    /** Runs on a thread of the replica, on which a routing data source selects its default target. */
    private Route findRoute(Connection connection) throws SQLException {
        DataSource pool = DirectSource.of(dataSource) == null ? null : Pools.find(dataSource);
        return new Route(pool, Pools.urlOf(connection), ServerSidePrepare.of(connection));
    }

    private <T> T run(Connection connection, Route known, Work<T> work) throws SQLException {
        if (!known.equals(verified) && !Pools.urlOf(connection).equals(known.url())) {
            return withoutPool(known, work);
        }
        verified = known;
        try (NetworkTimeout _ = NetworkTimeout.limit(
                        connection, (int) reserved.timeout().toSeconds());
                AutoCommit _ = AutoCommit.enable(connection)) {
            return work.run(connection, known.prepare());
        } catch (SQLException | RuntimeException failure) {
            // It may have a transaction open, or lead to a former primary.
            if (!SpareConnections.evict(known.pool(), connection)) {
                BorrowedConnection.abort(connection);
            }
            throw failure;
        }
    }

    private <T> T onReserved(Work<T> work, ServerSidePrepare prepare) {
        turn.lock();
        try {
            return reserved.run("SELECT 1", NO_VALUES, unused -> work.run(unused.getConnection(), prepare));
        } catch (DatabaseException failure) {
            route = null;
            throw failure;
        } finally {
            turn.unlock();
        }
    }

    void close() {
        side.close();
    }
}
