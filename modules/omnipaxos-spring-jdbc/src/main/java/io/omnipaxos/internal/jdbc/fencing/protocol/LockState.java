package io.omnipaxos.internal.jdbc.fencing.protocol;

import java.util.function.LongPredicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** What fencing must know about the cluster's locks. Thread-safe. */
public interface LockState {

    /** Returns whether an acquisition by this process is known to have ended. */
    boolean hasEnded(String key, long token);

    /** Returns a test of whether a lock that was granted before this call is known to have ended, by its token. May block briefly. */
    LongPredicate ended();

    /** Returns the ticket of an acquisition if it is in a data source, or null. */
    default @Nullable TicketFence fenceOf(String key, long token, DataSource dataSource) {
        return null;
    }

    /** For locks whose tokens identify them. */
    static LockState of(LongPredicate hasEnded) {
        return new LockState() {
            @Override
            public boolean hasEnded(String key, long token) {
                return hasEnded.test(token);
            }

            @Override
            public LongPredicate ended() {
                return hasEnded;
            }
        };
    }
}
