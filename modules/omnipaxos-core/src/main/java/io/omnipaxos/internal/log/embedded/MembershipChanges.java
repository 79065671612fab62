package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.protocol.workload.MembershipWorkload;
import io.omnipaxos.node.NodeEvent;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the replica which membership changes to make by itself, and when. Used on the loop, unless a method says otherwise. */
final class MembershipChanges implements MembershipWorkload {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanges.class);

    /** Work that lasts longer is taken to be endless. */
    private static final Duration MAX_WAIT = Duration.ofHours(12);

    private static final String WAITING =
            "A membership change waits for the leader's running work, for up to twelve hours, and the nodes that it admits have no vote"
                    + " until then. Three members of which one has no vote tolerate no failure: if another one fails, there is no leader until it returns."
                    + " Stop no other member meanwhile. To end the wait, and interrupt the work after the drain timeout, use the"
                    + " action 'reconfigure'. If leader-only calls keep overlapping, the leader soon starts no new work until they have ended."
                    + " To avoid that, give long calls a name with @LeaderOnly(name = ...)";

    private final NodeContext node;
    private final ConfiguredMembership membership;
    private final ClusterLeadership leadership;
    private final long timeoutNanos;
    private final Map<Long, Long> stoppingUntilNanos = new TreeMap<>();
    private long token;
    private @Nullable Long waitingSinceNanos;
    private long askedAtNanos;
    private volatile boolean reported;

    MembershipChanges(NodeContext node, ConfiguredMembership membership) {
        this.node = node;
        this.membership = membership;
        this.leadership = node.leadership();
        this.timeoutNanos = node.settings().electionTimeout().toNanos();
    }

    void granted(long fencingToken) {
        waitingSinceNanos = token == fencingToken ? waitingSinceNanos : null;
        token = fencingToken;
    }

    void tick(long nowNanos) {
        if (nowNanos - askedAtNanos > timeoutNanos && !leadership.local().isHandingOver()) {
            waitingSinceNanos =
                    nowNanos - askedAtNanos > ClusterLeadership.FORGET_AFTER.toNanos() ? null : waitingSinceNanos;
            reported = false;
        }
        stoppingUntilNanos.values().removeIf(until -> until < nowNanos);
    }

    /** Returns whether a change has recently waited for running work. */
    boolean hasWaited() {
        return waitingSinceNanos != null;
    }

    @Override
    public boolean allowsReconfiguration(boolean requested) {
        long now = node.host().nanos();
        long since = waitingSinceNanos == null ? now : waitingSinceNanos;
        if (requested || now - since >= MAX_WAIT.toNanos()) {
            return true;
        }
        waitingSinceNanos = since;
        askedAtNanos = now;
        if (leadership.isIdleFor(0)) {
            leadership.spareRuns();
            return true;
        }
        if (!reported && now - since > timeoutNanos && !leadership.admissions().isIdle()) {
            reported = true;
            LOG.warn(
                    "{}. Running: {}",
                    WAITING,
                    leadership.admissions().runningWork().stream().limit(10).toList());
            node.view().happened(NodeEvent.Kind.CONFIGURATION, WAITING);
        }
        return false;
    }

    @Override
    public boolean reconfiguresFromPeers() {
        return membership.isEnabled();
    }

    @Override
    public @Nullable ClusterConfiguration agreedConfiguration() {
        return membership.agreed();
    }

    @Override
    public long highestConfiguredId() {
        return membership.highestId();
    }

    /** A peer repeats this while it shuts down. */
    void stopping(long pid) {
        stoppingUntilNanos.put(pid, node.host().nanos() + timeoutNanos);
    }

    @Override
    public boolean isStopping(long pid) {
        return stoppingUntilNanos.containsKey(pid);
    }

    @Override
    public void stopWaiting() {
        leadership.limitHandover();
    }

    /** Returns what an operator should know about a waiting membership change, or null. Thread-safe. */
    @Nullable
    String advice() {
        return reported ? WAITING : membership.advice();
    }
}
