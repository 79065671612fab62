package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Lease;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one replica saw it in a poll.
 *
 * @param index the last index that is confirmed to be durable
 * @param complete whether that includes the end of the log, as of this poll or the one before
 * @param leader the ballot of the leadership, whose number is its token; null if it is vacant or its holder has shown no activity
 * @param lease null unless the leadership is assigned to this replica's session
 * @param recoveredAt leaderships with lower tokens must end, because the database lost entries after them
 * @param oldest whether this replica has the oldest session
 * @param others the other open sessions, the oldest first
 * @param own this replica's session, or null unless it is open
 */
public record ClusterView(
        long identity,
        long index,
        boolean complete,
        @Nullable Ballot leader,
        @Nullable Lease lease,
        long recoveredAt,
        boolean oldest,
        List<Other> others,
        @Nullable Own own) {

    /** Nothing is known. */
    public static final ClusterView NONE = new ClusterView(0, 0, false, null, null, 0, false, List.of(), null);

    /** Returns whether a session was open, and its row was not confirmed to be deleted. */
    public boolean hasRow(long session) {
        return (own != null && own.session() == session)
                || others.stream().anyMatch(other -> other.session() == session);
    }

    /**
     * The session of this replica.
     *
     * @param usable whether anything may be assigned to it; false while holders whose entries were lost may still act
     */
    public record Own(long session, Lease lease, boolean usable) {}

    /** The session of another replica, and when this one last saw it renewed. */
    public record Other(
            long session, Participant participant, boolean candidate, long renewedNanos, long durationNanos) {

        /** Returns whether its renewals are on time. */
        public boolean isResponsive(long nowNanos) {
            return nowNanos - renewedNanos < durationNanos / 3 * 2;
        }
    }
}
