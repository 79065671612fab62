package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.LockTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One way to grant the locks of a cluster. Used under the monitor, except where noted. */
public interface LockProtocol {

    /** Returns whether a session can send requests. If not, the protocol later calls {@link Locks#sendUnsent}. */
    boolean prepare(SessionLease session);

    LockClaim newClaim(SessionLease session, LockTable.Request request, String key);

    void tick(Attachment attachment);

    /** Returns the state of a key, which is null if it is free. Called after a read barrier. */
    CompletableFuture<@Nullable LockEntry> find(String key);

    /** Asks the holder to release an acquisition, and ends its time. Completes with whether it still had the key. */
    CompletableFuture<Boolean> revoke(Attachment attachment, LockEntry lock);

    /** Returns a test of whether a lock that this protocol has granted before the call is held, or may be, by its token. */
    CompletableFuture<LongPredicate> heldTokens();

    /** Returns the first taken keys with a prefix that sort after another key. Called without the monitor, and may block. */
    List<LockEntry> page(String prefix, String after, int size);

    /** Returns the number of taken keys. Called without the monitor, and may block. */
    int size();

    /** Returns whether a key is kept although its last holder never released it. Called without the monitor, and may block. */
    boolean isOrphaned(String key);
}
