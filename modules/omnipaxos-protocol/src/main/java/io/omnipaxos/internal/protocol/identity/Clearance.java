package io.omnipaxos.internal.protocol.identity;

import org.jspecify.annotations.Nullable;

/**
 * What a node may do, given its own cluster and the clusters of its peers.
 *
 * @param level the highest permitted role
 * @param reason why the node is restricted and how to resolve that; null if it is not
 * @param conflict describes peers with another cluster or initial configuration; null if there are none
 */
public record Clearance(
        Level level, @Nullable String reason, @Nullable String conflict) {

    /** The roles that a node can be limited to. */
    public enum Level {
        /** Neither votes nor leads. */
        NONE,
        /** Neither votes nor leads, and is the node that restores the backup now. */
        RESTORE,
        /** Votes, but must not lead next to another cluster. */
        WITHDRAWN,
        /** Votes, but waits for its configured peers before it becomes a candidate. */
        DISCOVERING,
        /** Votes and may lead. */
        FULL
    }

    /** Returns whether the node may promise, accept and grant leases. */
    public boolean mayVote() {
        return level != Level.NONE && level != Level.RESTORE;
    }

    public boolean mayCampaign() {
        return level == Level.FULL;
    }

    public boolean mustStepDown() {
        return !mayVote() || level == Level.WITHDRAWN;
    }
}
