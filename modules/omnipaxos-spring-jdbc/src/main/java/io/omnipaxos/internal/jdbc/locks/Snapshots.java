package io.omnipaxos.internal.jdbc.locks;

import io.omnipaxos.internal.jdbc.Pools;
import io.omnipaxos.internal.jdbc.fencing.transaction.ThreadTransactions;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Finds the transactions on MariaDB and MySQL that may have a snapshot, and would overwrite later changes without an error. An
 * unprivileged session can only learn whether its transaction has used a table. Loaded only with spring-jdbc.
 */
final class Snapshots {

    private static final int NOT_SETTABLE_IN_TRANSACTION = 1766;

    private Snapshots() {}

    /** Returns the connection holders of such transactions. Takes no connection. */
    static List<Object> ofThread() {
        List<Object> found = new ArrayList<>();
        for (Object resource :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
            if (resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null
                    && !ThreadTransactions.isUnconnected(holder)
                    && mayExist(holder.getConnection())) {
                found.add(holder);
            }
        }
        return found;
    }

    static boolean mayExist(Connection connection) {
        if (!Pools.hasTarget(connection)) {
            return false;
        }
        try {
            DatabaseMetaData server = connection.getMetaData();
            return List.of("MariaDB", "MySQL").contains(String.valueOf(server.getDatabaseProductName()))
                    && !connection.getAutoCommit()
                    && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ
                    && hasUsedTable(
                            connection, server.getDatabaseProductVersion().contains("MariaDB"))
                    && !CurrentTransaction.isOfTest();
        } catch (SQLException failure) {
            throw new UncategorizedSQLException("Checking the transaction of a lock", null, failure);
        }
    }

    /** MySQL has no such variable, but rejects this assignment in a transaction. Unlike {@code SET TRANSACTION}, it has no effect. */
    private static boolean hasUsedTable(Connection connection, boolean isMariaDb) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!isMariaDb) {
                statement.execute("SET SESSION session_track_gtids = @@session.session_track_gtids");
                return false;
            }
            try (ResultSet row = statement.executeQuery("SELECT @@in_transaction")) {
                return !row.next() || row.getBoolean(1);
            }
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NOT_SETTABLE_IN_TRANSACTION) {
                throw failure;
            }
            return true;
        }
    }

    static IllegalStateException refusal(String key) {
        return new IllegalStateException("Lock '" + key + "' is refused: its transaction has already used a table with"
                + " the isolation level repeatable read, and may not see the changes of the previous holder. Acquire"
                + " the lock before the transaction's first statement, or begin that transaction with"
                + " @Transactional(isolation = READ_COMMITTED)");
    }
}
