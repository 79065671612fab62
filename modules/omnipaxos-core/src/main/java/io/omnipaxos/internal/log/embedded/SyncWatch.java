package io.omnipaxos.internal.log.embedded;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Whether this node has caught up with the leader. Under load a node is always a few entries behind, so the lag is
 * measured in time: how long it takes to apply what the leader had decided at one moment.
 */
final class SyncWatch {

    private static final long NO_TARGET = -1;

    private final long maxLagNanos;

    private long targetIndex = NO_TARGET;
    private long targetSinceNanos;
    private volatile boolean inSync;

    SyncWatch(Duration maxLag) {
        this.maxLagNanos = maxLag.toNanos();
    }

    /** Called by the loop, with {@link ReplicaView#leaderDecidedIndex}. */
    void tick(OptionalLong leaderDecidedIndex, long appliedIndex, long nowNanos) {
        if (leaderDecidedIndex.isEmpty()) {
            inSync = false;
            targetIndex = NO_TARGET;
            return;
        }
        boolean inTime = targetIndex != NO_TARGET && nowNanos - targetSinceNanos <= maxLagNanos;
        boolean reached = appliedIndex >= targetIndex;
        inSync = inTime && (inSync || reached);
        if (reached) {
            targetIndex = leaderDecidedIndex.getAsLong();
            targetSinceNanos = nowNanos;
        }
    }

    /** Any thread. */
    boolean isInSync() {
        return inSync;
    }
}
