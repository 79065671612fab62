package io.omnipaxos.internal.jdbc;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Runs the steps that safety does not depend on, such as naming a session, so that they never fail the application's work. */
public final class BestEffort {

    private static final Logger LOGGER = LoggerFactory.getLogger(BestEffort.class);

    private BestEffort() {}

    /** If the connection is unusable, the application's next statement or the verification of the fence reports that. */
    public static void run(String description, ConnectionHooks.Action step) {
        try {
            step.run();
        } catch (Throwable failure) {
            // Not every pool restores the status when its wait is interrupted.
            if (NestedExceptionUtils.getMostSpecificCause(failure) instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            LOGGER.debug("Could not {}", description, failure);
        }
    }
}
