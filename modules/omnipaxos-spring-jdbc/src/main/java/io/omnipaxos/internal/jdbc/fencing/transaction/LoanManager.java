package io.omnipaxos.internal.jdbc.fencing.transaction;

import java.sql.Connection;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a transaction on a connection that the application has borrowed, so that a {@link ManagerListener} verifies it like any other. */
@SuppressWarnings("serial")
public final class LoanManager extends DataSourceTransactionManager {

    private static final class Loan extends ConnectionHolder implements TransactionDefinition {

        /** What the thread had bound for the data source without a transaction. */
        private @Nullable Object displaced;

        Loan(Connection connection) {
            super(connection);
        }

        @Override
        public int getPropagationBehavior() {
            return PROPAGATION_REQUIRES_NEW;
        }
    }

    public LoanManager(DataSource dataSource) {
        super(dataSource);
    }

    /** The connection stays open after the transaction. */
    public TransactionStatus beginOn(Connection connection) {
        return getTransaction(new Loan(connection));
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        Loan loan = (Loan) definition;
        ((JdbcTransactionObjectSupport) transaction).setConnectionHolder(loan);
        super.doBegin(transaction, definition);
        loan.displaced = TransactionSynchronizationManager.unbindResourceIfPossible(obtainDataSource());
        TransactionSynchronizationManager.bindResource(obtainDataSource(), loan);
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        Loan loan = (Loan) TransactionSynchronizationManager.unbindResource(obtainDataSource());
        if (loan.displaced != null) {
            TransactionSynchronizationManager.bindResource(obtainDataSource(), loan.displaced);
        }
        super.doCleanupAfterCompletion(transaction);
    }
}
