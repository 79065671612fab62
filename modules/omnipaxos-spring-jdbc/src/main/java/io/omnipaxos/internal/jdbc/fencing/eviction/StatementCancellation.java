package io.omnipaxos.internal.jdbc.fencing.eviction;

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
public record StatementCancellation(Connection physical, Runnable request) {

    private static final Logger LOGGER = LoggerFactory.getLogger(StatementCancellation.class);
    private static final int WAIT_SECONDS = 1;

    /** Sends on a platform thread, because the caller's interrupt status would close the next socket too. */
    public void send() {
        CompletableFuture.runAsync(request, OpenTransactions.ABORT_THREADS)
                .exceptionally(failure -> {
                    LOGGER.warn("The transaction of a lost connection may keep its locks", failure);
                    return null;
                })
                .completeOnTimeout(null, WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
