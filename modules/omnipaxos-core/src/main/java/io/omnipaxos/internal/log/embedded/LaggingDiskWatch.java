package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.replica.ReplicaStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node's writes keep taking much longer than the cluster needs to decide an entry. Work on this node waits for
 * those writes, so its names are better held elsewhere. If every write quorum needs a slow disk, no disk lags. Thread-safe.
 */
final class LaggingDiskWatch {

    /** A write lags if it takes more than this multiple of a decision's time, and more than half an election timeout. */
    private static final int FACTOR = 4;

    private static final int MIN_LAGGING_WRITES = 3;

    /** In election timeouts: how long lagging writes may take together. */
    private static final int TOLERATED = 8;

    /** In election timeouts: after this time without a lagging write, the next fast one shows that the disk has recovered. */
    private static final int RECOVERY = 20;

    private static final Logger LOG = LoggerFactory.getLogger(LaggingDiskWatch.class);

    private final long pid;
    private final long timeoutNanos;

    /** How late this node may learn of a decision. */
    private final long heartbeatNanos;

    private final ReplicaView view;

    // One entry at a time is timed, from its appearance in the leader's log to its decision.
    private long timedIndex;
    private long timedSinceNanos;
    private boolean timing;
    private long decisionNanos;

    // Recent lagging writes, and their time. Every other write halves both.
    private int laggingWrites;
    private long laggingNanos;

    private long laggedAtNanos;
    private volatile boolean lags;

    LaggingDiskWatch(NodeSettings settings, ReplicaView view) {
        this.pid = settings.pid();
        this.timeoutNanos = settings.electionTimeout().toNanos();
        this.heartbeatNanos = settings.tickInterval().toNanos() * settings.heartbeatTicks();
        this.view = view;
    }

    synchronized void tick(long nowNanos) {
        ReplicaStatus own = view.status();
        LeaderHeartbeat heartbeat = view.leaderHeartbeat();
        if (heartbeat != null) {
            time(heartbeat.acceptedIndex(), heartbeat.decidedIndex(), nowNanos);
        } else if (own != null && own.phase() == ReplicaStatus.Phase.LEADING) {
            time(own.acceptedIndex(), own.decidedIndex(), nowNanos);
        } else {
            // Without a leader, no disk is behind.
            time(Long.MAX_VALUE, 0, nowNanos);
        }
    }

    private void time(long accepted, long decided, long nowNanos) {
        if (!timing && accepted != timedIndex) {
            timing = true;
            timedIndex = accepted;
            timedSinceNanos = nowNanos;
        }
        if (timing) {
            // A new leader may have a shorter log.
            timedIndex = Math.min(timedIndex, accepted);
            timing = decided < timedIndex;
            long elapsed = nowNanos - timedSinceNanos;
            decisionNanos = timing ? Math.max(decisionNanos, elapsed) : elapsed;
        }
    }

    synchronized void written(long writeNanos, long nowNanos) {
        if (writeNanos > Math.max(timeoutNanos / 2, FACTOR * (decisionNanos - heartbeatNanos))) {
            laggingWrites++;
            laggingNanos += writeNanos;
            laggedAtNanos = nowNanos;
            if (!lags && laggingWrites >= MIN_LAGGING_WRITES && laggingNanos > TOLERATED * timeoutNanos) {
                lags = true;
                LOG.warn(
                        "The storage of node {} is much slower than that of the other nodes. Until it recovers, the node"
                                + " holds only the names and keys that no other node can take",
                        pid);
            }
        } else {
            laggingWrites /= 2;
            laggingNanos /= 2;
            if (lags && nowNanos - laggedAtNanos > RECOVERY * timeoutNanos) {
                lags = false;
                LOG.info("The storage of node {} is no longer slower than that of the other nodes", pid);
            }
        }
    }

    boolean lags() {
        return lags;
    }
}
