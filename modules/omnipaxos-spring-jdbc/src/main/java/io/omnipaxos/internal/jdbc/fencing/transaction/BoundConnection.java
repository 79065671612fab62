package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.ConnectionHooks;
import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.JdbcRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The connection that a manager has bound to the thread for one transaction. Confined to that thread. */
final class BoundConnection {

    private final ManagerListener manager;

    private @Nullable ConnectionHolder holder;
    private @Nullable ConnectionHooks hooks;

    BoundConnection(ManagerListener manager) {
        this.manager = manager;
    }

    /** Finds the holder of a transaction that has just begun, and returns whether there is one. Takes no connection. */
    boolean find() {
        FencedDatabase database = manager.database();
        if (database != null
                && TransactionSynchronizationManager.getResource(database.dataSource())
                        instanceof ConnectionHolder found) {
            holder = found;
        }
        return holder != null;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isBound() {
        FencedDatabase database = manager.database();
        return database == null || holder == TransactionSynchronizationManager.getResource(database.dataSource());
    }

    boolean exists() {
        return holder != null;
    }

    /** Returns what observes all statements of the transaction, or null. Takes no connection. */
    @Nullable
    StatementObserver observer() {
        return holder == null || isUnconnected(holder) ? null : StatementObserver.behind(connection());
    }

    boolean isLazy() {
        return database().isLazy() || connection() instanceof ConnectionProxy;
    }

    /** Whether the application can still select the database behind a lazy proxy. */
    boolean routesLate() {
        return database().routesLate() && !Pools.hasTarget(connection());
    }

    /** Whether a holder belongs to this transaction, and would take a connection from the pool if it were used. */
    @SuppressWarnings("ReferenceEquality")
    boolean isUnconnected(Object other) {
        return holder == other && (DelayedConnection.of(manager.session()) != null || !Pools.hasTarget(connection()));
    }

    boolean isClosed() {
        try {
            return connection().isClosed();
        } catch (SQLException | RuntimeException unusable) {
            return true;
        }
    }

    /** Rolls back without the manager, or else discards the connection. */
    void rollBack() {
        if (!isUnconnected(holder())) {
            Connection connection = connection();
            try {
                connection.rollback();
            } catch (SQLException | RuntimeException failure) {
                Pools.discard(connection);
            }
        }
    }

    /**
     * Ends a transaction that PostgreSQL has aborted because it is read-only. Returns false if it may have written, and only then
     * declared itself as read-only.
     */
    boolean rollBackOnStandby(Grant grant) {
        try {
            connection().rollback();
            return rows(grant)
                    .query("SHOW transaction_read_only", row -> row.getString(1))
                    .contains("on");
        } catch (SQLException unknown) {
            return false;
        }
    }

    JdbcRows rows(Grant grant) throws SQLException {
        return FencedDatabase.rows(connection(), grant.settings);
    }

    void removeHooks() {
        if (hooks != null) {
            hooks.remove();
        }
    }

    ConnectionHooks hooks() {
        if (hooks == null) {
            hooks = new ConnectionHooks(holder(), !manager.defersWrites());
        }
        return hooks;
    }

    Connection connection() {
        return holder().getConnection();
    }

    ConnectionHolder holder() {
        if (holder == null) {
            throw new IllegalStateException(
                    "The transaction manager '" + manager.name()
                            + "' does not expose the JDBC connection of its transactions, so they cannot be fenced. Set its JpaDialect");
        }
        return holder;
    }

    /** Returns the database, which exists if the transaction verifies a grant. */
    FencedDatabase database() {
        return Objects.requireNonNull(manager.database());
    }
}
