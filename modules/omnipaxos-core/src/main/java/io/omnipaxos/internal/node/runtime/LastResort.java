package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The candidacy of a node whose application is starting or stopping. Such a node runs no leader-only work, so it stands only if
 * the log is needed and nobody else leads it, as when all nodes start or stop together. It offers the leadership to other
 * candidates. Thread-safe.
 */
public final class LastResort {

    /** In election timeouts: by then the other nodes that stood as a last resort have withdrawn. */
    private static final int OFFER_AFTER = 2;

    /**
     * How long a starting node keeps the leadership. The nodes that are ready have skipped their leader-only
     * runners because it leads, so only this node can still run them.
     */
    private static final Duration KEEP_WHILE_STARTING = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(LastResort.class);

    private final NodeRuntime runtime;
    private final LocalLeadership leadership;

    private volatile BooleanSupplier demand = () -> false;
    private volatile Stage stage = Stage.STARTING;
    private Reason reason = Reason.NONE;
    private Leader leader = Leader.NONE;
    private long changedNanos;
    private long offerAtNanos;

    enum Stage {
        STARTING,
        CANDIDATE,
        STOPPING
    }

    /** Why this node stands as a last resort. */
    private enum Reason {
        NONE,
        DEMAND,
        /** Names or locks are draining, and the nodes that are not stopping have no quorum. */
        JOINT_SHUTDOWN
    }

    private enum Leader {
        NONE,
        THIS_NODE,
        ANOTHER_NODE
    }

    LastResort(NodeRuntime runtime) {
        this.runtime = runtime;
        this.leadership = runtime.node().leadership().local();
        this.changedNanos = runtime.node().host().nanos();
    }

    public void standOn(BooleanSupplier needsLeader) {
        demand = needsLeader;
    }

    /** Sets the candidacy as the stage requires. A shutdown is final. */
    synchronized void enter(Stage next) {
        if (!isStopping()) {
            stage = next;
        }
        reason = Reason.NONE;
        leader = Leader.NONE;
        changedNanos = runtime.node().host().nanos();
        runtime.log().setCandidate(next == Stage.CANDIDATE);
    }

    boolean isStopping() {
        return stage == Stage.STOPPING;
    }

    /** Stands regardless of the leader, which may be stopping too, or withdraws and gives the leadership up. */
    public synchronized void jointShutdown(boolean needsLeader) {
        if (needsLeader) {
            stand(Reason.JOINT_SHUTDOWN);
        } else if (reason == Reason.JOINT_SHUTDOWN) {
            stand(Reason.NONE);
            var _ = leadership.leave();
        }
    }

    synchronized void tick(long nowNanos) {
        if (stage == Stage.CANDIDATE) {
            return;
        }
        long timeout = runtime.node().settings().electionTimeout().toNanos();
        Leader current = currentLeader();
        if (current != leader) {
            leader = current;
            changedNanos = nowNanos;
            offerAtNanos = nowNanos + Math.max(OFFER_AFTER * timeout, isStopping() ? 0 : KEEP_WHILE_STARTING.toNanos());
        }
        if (reason == Reason.NONE && leader == Leader.NONE) {
            // Candidates have one election timeout to go first.
            if ((nowNanos - changedNanos >= timeout
                            || runtime.node().leadership().isAlone())
                    && demand.getAsBoolean()) {
                stand(Reason.DEMAND);
            }
        } else if (reason == Reason.DEMAND && leader == Leader.ANOTHER_NODE) {
            stand(Reason.NONE);
        } else if (reason == Reason.DEMAND && leader == Leader.THIS_NODE && nowNanos - offerAtNanos >= 0) {
            offerAtNanos = nowNanos + OFFER_AFTER * timeout;
            offer();
        }
    }

    private void stand(Reason next) {
        reason = next;
        runtime.log().setCandidate(next != Reason.NONE);
    }

    private void offer() {
        boolean starting = !isStopping();
        var _ = leadership.offer().thenAccept(handedOver -> {
            if (handedOver && starting) {
                LOG.warn(
                        "This node led the log while its application was starting, and has handed over to a node that is ready. Leader-only runners that the other nodes have skipped meanwhile run on no node; use @RunOnce instead of @LeaderOnly for such work");
            }
        });
    }

    private Leader currentLeader() {
        if (leadership.leaseRemaining().isPresent()) {
            return Leader.THIS_NODE;
        }
        return leadership.otherLeader().isPresent() ? Leader.ANOTHER_NODE : Leader.NONE;
    }
}
