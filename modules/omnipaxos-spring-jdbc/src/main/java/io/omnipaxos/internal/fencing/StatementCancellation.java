package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.concurrent.VirtualThreads;
import io.omnipaxos.internal.guard.FencedMethod;
import java.sql.Connection;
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

    /** Whether a failure shows that an interrupt has left a statement or a commit on the server, and nothing ends it. */
    static boolean isMissingAfter(Exception failure) {
        return VirtualThreads.isCurrent()
                && Thread.currentThread().isInterrupted()
                && Disruptions.isConnectionFailure(failure)
                && Grant.current().stream().noneMatch(Grant::hasTransactions)
                && ManagerListener.open().stream().noneMatch(FencedTransaction::cancelsInterruptedStatement);
    }

    static void warnOfMissing(FencedMethod method) {
        LOGGER.warn(
                "An interrupt has closed the database connection of {}, which runs on a virtual thread. Its statement or commit"
                        + " may still be running on the server, even under the next holder, and each further run can leave another session there."
                        + " Use fenced = true with @Transactional",
                method);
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
}
