package io.omnipaxos.internal.slots;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What a log with a lock table offers to the locks of its process. Thread-safe; no method blocks. */
public interface Slots {

    /** Sets the receiver of the views, which is called in order on the applying thread. Idle polls read the slots that are known to be taken. */
    void listen(Consumer<SlotView> listener);

    /** Sends a change once, after the earlier ones of its slot. A view reports the outcome. If it fails, it may take effect later. */
    void change(SlotChange change);

    /** Has each poll read a slot, until {@link #unwatch} was called equally often. */
    void watch(int number);

    void unwatch(int number);

    /** Completes after a confirmed view of all slots that were read after this call. Never fails, but waits through an outage. */
    CompletableFuture<Void> refresh();

    /** As {@link #refresh()}, for one slot. */
    CompletableFuture<Void> confirm(int number);

    /** Returns the counter of a replica's session row as it was last read, or 0. */
    long renewalCounter(long session);

    /** Notes a token that the log's index must exceed if the database loses commits. */
    void noteToken(long token);

    /** Reports that a confirmed view lacks a confirmed change. The log continues as after lost entries. */
    void reportLoss();
}
