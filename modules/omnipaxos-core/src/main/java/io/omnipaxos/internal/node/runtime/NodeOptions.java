package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node that only the starter provides.
 *
 * @param maxLease the longest lease that the application and its storage allow; zero for only the ordinary one
 * @param session the duration of sessions, or null for the default
 * @param peers null if the node's properties name no members, as when it joins
 */
public record NodeOptions(
        Duration maxLease,
        @Nullable Duration session,
        @Nullable Peers peers) {

    public static final NodeOptions NONE = new NodeOptions(Duration.ZERO);

    /** The URLs of the configured members, and whether that configuration may change the membership. */
    public record Peers(SortedMap<Long, String> urls, boolean reconfigure) {}

    public NodeOptions(Duration maxLease) {
        this(maxLease, null, null);
    }

    public NodeOptions withSession(@Nullable Duration duration) {
        return new NodeOptions(maxLease, duration, peers);
    }

    public Timings timings(NodeSettings node) {
        double held = LeaseTerms.heldFraction(node.maxClockDrift());
        return Timings.of(node.electionTimeout(), node.leaseDuration(), held, maxLease, session);
    }
}
