package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.apply.SessionState;
import io.omnipaxos.node.NodeSettings;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The service that keeps sessions. A log that finds it among its services passes its own life cycle on to it. It can be
 * attached again after it was detached. Thread-safe.
 */
public interface SessionService extends Service {

    @Override
    SessionState start();

    /** Called before a node starts, with whether its log will have {@linkplain LockDatabase#tickets tickets}. */
    default void setTickets(boolean available) {}

    /** Called when the log has started. */
    void attach(SessionLog log, NodeSettings settings, NodeEnvironment environment);

    /** Makes this process a candidate for its names. */
    void stand();

    /** Sets whether this process holds names only while no other process would take them. */
    void stepAside(boolean aside);

    /** Admits no more work under any name, but keeps the names. */
    void stopAdmitting();

    /**
     * Drains and releases all names.
     *
     * @return completes when that is done or has timed out; never fails
     */
    CompletableFuture<Void> handOver();

    /**
     * Stops using the log.
     *
     * @param graceful whether the log still runs, so that the call may briefly wait for a last command
     * @return whether nothing relies on the session's lease any more
     */
    boolean detach(boolean graceful);

    /** Returns the tokens of the names and locks that are bound to the calling thread, the innermost first. */
    long[] boundTokens();

    /** Returns the session service among these services, or null. */
    static @Nullable SessionService of(Services services) {
        for (Service service : services.builtIn()) {
            if (service instanceof SessionService sessions) {
                return sessions;
            }
        }
        return null;
    }
}
