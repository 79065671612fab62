package io.omnipaxos.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** After a failed statement, PostgreSQL turns a commit into a rollback, and its driver reports success. Needs spring-jdbc. */
public final class AbortedTransactions {

    private static final String IN_FAILED_TRANSACTION = "25P02";

    private AbortedTransactions() {}

    public static boolean isAborted(SQLException failure) {
        return IN_FAILED_TRANSACTION.equals(failure.getSQLState());
    }

    public static String message(String work) {
        return work + " cannot commit, because PostgreSQL has aborted its transaction after a failed statement."
                + " Catch the exception outside the transaction, or avoid it, for example with ON CONFLICT DO NOTHING";
    }

    /** Fails if a transaction of the thread is aborted. Skips the connection holders that have no connection yet. */
    public static void check(String work, Predicate<Object> isUnconnected) {
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
                check(holder, work, isUnconnected);
            }
        }
    }

    private static void check(ConnectionHolder holder, String work, Predicate<Object> isUnconnected) {
        try {
            if (isUnconnected.test(holder)) {
                return;
            }
            Connection connection = holder.getConnection();
            if ("PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("select 1");
                }
            }
        } catch (SQLException | RuntimeException failure) {
            if (failure instanceof SQLException sql && isAborted(sql)) {
                throw new UnexpectedRollbackException(message(work), failure);
            }
            LoggerFactory.getLogger(AbortedTransactions.class).debug("The state of a transaction is unknown", failure);
        }
    }
}
