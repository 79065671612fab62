package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Keeps a follower that shuts down voting while the leader drains: the leader's last writes need a quorum. */
final class LeaderDrainWait {

    /** How much later than this node the leader may begin to shut down. */
    private static final Duration SIGNAL_SKEW = Duration.ofMillis(250);

    private final long noticeNanos;
    private final long limitNanos;
    private final Executor answers;
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private boolean waiting;
    private long beganNanos;

    LeaderDrainWait(NodeSettings settings, Executor answers) {
        this.noticeNanos = noticeNanos(settings);
        // The drain may begin only when the leader learns of this shutdown.
        this.limitNanos = limitNanos(settings) + noticeNanos;
        this.answers = answers;
    }

    /** Returns how long it may take to learn that another node is shutting down too. */
    static long noticeNanos(NodeSettings settings) {
        return settings.tickInterval()
                .multipliedBy(settings.heartbeatTicks())
                .plus(SIGNAL_SKEW)
                .toNanos();
    }

    /** Returns how long a drain may take. */
    static long limitNanos(NodeSettings settings) {
        return Math.max(
                settings.shutdownDrainTimeout().toNanos(),
                settings.revokeTimeout().toNanos());
    }

    /** Starts to wait. */
    synchronized CompletableFuture<Void> begin(long nowNanos) {
        if (!waiting) {
            waiting = true;
            beganNanos = nowNanos;
        }
        return over.copy();
    }

    /** @param latest the latest heartbeat of the leader, null if this node follows none */
    synchronized void tick(@Nullable LeaderHeartbeat latest, long nowNanos) {
        long waited = nowNanos - beganNanos;
        if (latest == null || waited >= limitNanos || (waited >= noticeNanos && !latest.draining())) {
            end();
        }
    }

    /** Stops waiting. */
    synchronized void end() {
        if (waiting) {
            waiting = false;
            answers.execute(() -> over.complete(null));
        }
    }
}
