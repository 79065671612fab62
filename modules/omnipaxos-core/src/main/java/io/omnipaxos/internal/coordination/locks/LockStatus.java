package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.service.LockEntry;
import io.omnipaxos.internal.service.session.SessionTable;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key that is taken in the cluster. Feature level 2 stores neither the time of an acquisition nor the token of a key without a
 * holder, so a node that has loaded such a key from a snapshot does not know them.
 *
 * @param holder the pid of the node that holds the lock, or null if the key is only kept
 * @param token the token of the current or last acquisition, or null if it is not known
 * @param since the wall-clock time of that acquisition, or null if it is not known
 * @param keepUntil until when the key stays taken without a holder, or null
 * @param waiters the number of requests in the queue
 * @param revoked whether a forced release waits for the holder or for the end of its session
 */
public record LockStatus(
        String key,
        @Nullable Long holder,
        @Nullable Long token,
        @Nullable Instant since,
        @Nullable Instant keepUntil,
        int waiters,
        boolean revoked) {

    public static LockStatus of(LockEntry lock, SessionTable table) {
        Session session = table.sessions().get(lock.session());
        return new LockStatus(
                lock.key(),
                session == null ? null : session.pid(),
                lock.token() == 0 ? null : lock.token(),
                instant(lock.sinceMillis()),
                instant(lock.keepUntilMillis()),
                lock.waiters(),
                lock.revoked());
    }

    private static @Nullable Instant instant(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }
}
