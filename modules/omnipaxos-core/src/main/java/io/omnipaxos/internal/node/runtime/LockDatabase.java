package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.node.slots.SlotViews;
import io.omnipaxos.internal.node.tickets.TicketTable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a log in a database offers to the locks of its process. Thread-safe; no method blocks. */
public interface LockDatabase {

    /** Returns null if this replica cannot use the table. */
    @Nullable
    TicketTable tickets();

    /** See {@link SlotViews#request}. */
    CompletableFuture<SlotViews.View> viewSlots();

    /** Returns whether the replica has reached the database within a lease. */
    boolean isConnected();

    /** Returns an index up to which the state of the services is complete. */
    long appliedIndex();

    /** Returns whether this replica has applied the end of a session. */
    boolean isClosed(long session);

    /** Returns the index at which the log continued after the latest restore or loss, or 0. */
    long epoch();

    /** Notes a token that the log's index must exceed if the database loses commits. */
    void noteToken(long token);

    /** Reports that the primary lacks a confirmed write. The log continues as after lost entries. */
    void reportLoss();
}
