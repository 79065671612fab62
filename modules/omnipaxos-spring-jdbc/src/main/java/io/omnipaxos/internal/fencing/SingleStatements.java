package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.transaction.CurrentTransaction;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Fences the statements that guarded work sends to one data source outside a transaction. Thread-safe. */
final class SingleStatements {

    /** Others, such as {@code vacuum} or the call of a procedure that commits, may not run in a transaction. */
    private static final Pattern WRITE = Pattern.compile(
            "(?is)(\\s++|--[^\\n]*+|/\\*.*?\\*/)*+(replace|(with\\b.*?\\b)?(insert|update|delete|merge))\\b");

    private final DataSource dataSource;
    private final JdbcTransactionManager transactions;
    private final TransactionTemplate suspension;
    private final ManagerListener listener;

    SingleStatements(String name, DataSource dataSource) {
        this.dataSource = dataSource;
        this.transactions = new JdbcTransactionManager(dataSource);
        this.suspension = new TransactionTemplate(transactions);
        suspension.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        this.listener = Objects.requireNonNull(ManagerListener.of(name, transactions));
    }

    /**
     * Precedes a statement of the calling thread, and returns whether it must be passed to {@link #write}.
     *
     * @param sql null if it is unknown, as that of a callback is, which then counts as a write
     */
    @SuppressWarnings("ReferenceEquality")
    boolean prepare(@Nullable DataSource source, @Nullable String sql) {
        List<Grant> grants = Grant.current();
        if (grants.isEmpty() || source != dataSource || CurrentTransaction.isActive()) {
            return false;
        }
        boolean writes = sql == null || WRITE.matcher(sql).lookingAt();
        if (!writes) {
            beforeRead(grants);
        }
        return writes;
    }

    /** Precedes a write that gets no transaction. */
    void checkLeases() {
        List<Grant> grants = Grant.current();
        beforeRead(grants);
        grants.forEach(Grant::requireLease);
    }

    /** Raises the rows before the first read, so that no former holder can change what the work then relies on. */
    private void beforeRead(List<Grant> grants) {
        FencedDatabase database = Objects.requireNonNull(listener.database());
        for (Grant grant : grants) {
            // A former holder may still read. Its writes are refused.
            if (!grant.readers.contains(database) && listener.hasRowFor(grant) && grant.isHeld()) {
                raise(database, grant);
                grant.readers.add(database);
            }
        }
    }

    private static void raise(FencedDatabase database, Grant grant) {
        grant.noteTransaction();
        try {
            database.raise(grant, null);
        } catch (StaleGrantException stale) {
            if (!grant.isOutlived()) {
                throw stale;
            }
        } catch (SQLException failure) {
            if (!database.worksWithoutRow(grant, failure, true)) {
                throw FencedDatabase.translate(failure);
            }
        }
    }

    /** Commits what auto-commit would keep, which includes the successful part of a batch, and a write whose result cannot be mapped. */
    <T extends @Nullable Object> T write(Function<Connection, T> statement) {
        TransactionStatus status = transactions.getTransaction(null);
        T result;
        try {
            Connection connection = DataSourceUtils.getConnection(Objects.requireNonNull(transactions.getDataSource()));
            // The application's callbacks do not know of this transaction, and may begin their own.
            result = suspension.execute(suspended -> statement.apply(connection));
        } catch (RuntimeException | Error failure) {
            try {
                if (failure instanceof DataAccessException failed
                        && failed.contains(SQLException.class)
                        && !failed.contains(BatchUpdateException.class)) {
                    transactions.rollback(status);
                } else {
                    transactions.commit(status);
                }
            } catch (RuntimeException incomplete) {
                failure.addSuppressed(incomplete);
            }
            throw failure;
        }
        transactions.commit(status);
        return result;
    }
}
