package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.node.Committed;
import java.util.concurrent.CompletableFuture;

/**
 * The log as services use it. An implementation orders commands and applies each once, in order, to the services it was
 * created with. Futures complete on threads that dependent actions may block. Thread-safe.
 */
public interface ServiceLog {

    /**
     * Appends a command for a service. Within leader-only work, it carries the work's fencing token.
     *
     * @param service the id of a registered service
     * @param command must not be changed afterwards
     * @return completes once the command is committed and applied here; fails with {@code AppendException}
     */
    CompletableFuture<Committed> append(int service, byte[] command);

    /**
     * Waits until everything that was acknowledged anywhere before this call is applied here.
     *
     * @return completes with an applied index; fails with {@code AppendException}
     */
    CompletableFuture<Long> readBarrier();

    /**
     * Stores the state of all services.
     *
     * @return completes with the index that the snapshot covers; fails with {@code SnapshotException}
     */
    CompletableFuture<Long> snapshot();
}
