package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.concurrent.VirtualThreads;
import io.omnipaxos.internal.guard.FencedMethod;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the statement that a virtual thread has left on the server. An interrupt closes the socket of such a thread, and the server keeps
 * the session and its locks until the statement returns. This is created in advance, because a closed connection no longer reveals its
 * session.
 *
 * @param physical the driver's connection
 * @param request asks the server to end the statement
 */
record StatementCancellation(Connection physical, Runnable request) {

    private static final Logger LOGGER = LoggerFactory.getLogger(Fencing.class);
    private static final int WAIT_SECONDS = 1;

    /** Warns once for each method that is not fenced, if an interrupt has left its statement on the server. */
    static void warnIfMissing(FencedMethod method, Exception failure) {
        if (VirtualThreads.isCurrent()
                && Thread.currentThread().isInterrupted()
                && Disruptions.isConnectionFailure(failure)
                && Grant.current().isEmpty()
                && ManagerListener.open().stream().noneMatch(FencedTransaction::cancelsInterruptedStatement)
                && method.hasWarned().compareAndSet(false, true)) {
            LOGGER.warn(
                    "An interrupt has closed the database connection of {}, which runs on a virtual thread. Its statement may still be running on the server,"
                            + " and each further run can leave another session there. Add fenced = true and @Transactional, or set a query timeout below the job's timeout",
                    method);
        }
    }

    /** Sends on a platform thread, because the caller's interrupt status would close the next socket too. */
    void send() {
        CompletableFuture.runAsync(request, OpenTransactions.ABORT_THREADS)
                .exceptionally(failure -> {
                    LOGGER.warn("The transaction of a lost connection may keep its locks", failure);
                    return null;
                })
                .completeOnTimeout(null, WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    boolean isConnectionClosed() {
        try {
            return physical.isClosed();
        } catch (SQLException unusable) {
            return true;
        }
    }
}
