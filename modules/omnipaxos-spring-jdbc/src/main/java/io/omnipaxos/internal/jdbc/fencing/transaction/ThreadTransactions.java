package io.omnipaxos.internal.jdbc.fencing.transaction;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import java.util.List;
import org.springframework.transaction.TransactionException;

/** What other features need in order not to disturb the transactions of the calling thread. Loads without Spring JDBC. */
public final class ThreadTransactions {

    private ThreadTransactions() {}

    /** Whether the use of a connection holder would take a connection from the pool before the application does. */
    public static boolean isUnconnected(Object holder) {
        return open().stream().anyMatch(transaction -> transaction.isUnconnected(holder));
    }

    /**
     * Runs a step before the commit of the innermost transaction. Spring does not roll back after a {@link TransactionException}
     * from a callback, so the caller gets it only after another exception has caused the rollback.
     */
    public static void rollBackOnFailure(Runnable step) {
        try {
            step.run();
        } catch (TransactionException failure) {
            List<FencedTransaction> open = open();
            if (!open.isEmpty()) {
                open.getLast().throwAfterRollback(failure);
            }
            throw new IllegalStateException(failure.getMessage(), failure);
        }
    }

    public static List<FencedTransaction> open() {
        return SpringJdbc.IS_PRESENT ? ManagerListener.open() : List.of();
    }
}
