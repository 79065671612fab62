package io.omnipaxos.internal.embedded;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election;
import io.omnipaxos.internal.runtime.ClusterLeadership;
import io.omnipaxos.internal.runtime.NodeContext;
import io.omnipaxos.internal.runtime.NodeOptions;
import io.omnipaxos.internal.tenure.IdleWait;
import io.omnipaxos.internal.timing.Timings;
import io.omnipaxos.internal.token.AdmittedWork;
import io.omnipaxos.internal.workload.Workload;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.NodeEvent;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the replica what the work of the cluster's leadership needs. Used on the loop, unless a method says otherwise. */
final class LeaderWorkload implements Workload {

    private static final Logger LOG = LoggerFactory.getLogger("io.omnipaxos.node.OmniPaxosNode");

    /** Work that lasts longer is taken to be endless. */
    private static final Duration MAX_WAIT = Duration.ofHours(12);

    /** A shorter lapse of the lease does not restart the wait. */
    private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

    private static final String WAITING =
            "A membership change waits for the leader's running work, and the nodes that it admits have no vote until then."
                    + " Stop no other member meanwhile. To end the wait, and interrupt the work after the drain timeout, use the"
                    + " action 'reconfigure'";

    private final NodeContext node;
    private final ConfiguredMembership membership;
    private final ClusterLeadership leadership;
    private final Timings timings;
    private final boolean allowsUnlimitedLease;
    private final long timeoutNanos;
    private final Map<Long, Long> stoppingUntilNanos = new TreeMap<>();

    private long token;
    private boolean needsExtendedLease;

    /** The latest tick at which the log had made progress. */
    private long progressNanos;

    // As of the previous tick.
    private long oldestAppend;
    private long oldestRead;

    private @Nullable IdleWait wait;
    private long askedAtNanos;
    private volatile boolean reported;

    private record ElectionFactory(Election.Factory delegate, Workload workload)
            implements Election.Factory, Workload.Provider {

        @Override
        public Election of(ClusterConfiguration configuration, Ballot promise) {
            return delegate.of(configuration, promise);
        }
    }

    LeaderWorkload(NodeContext node, ConfiguredMembership membership) {
        this.membership = membership;
        this.node = node;
        this.leadership = node.leadership();
        NodeOptions options = NodeOptions.of(node.host());
        this.timings = options.timings(node.settings());
        this.allowsUnlimitedLease = options.maxLease().equals(Timings.UNLIMITED);
        this.timeoutNanos = node.settings().electionTimeout().toNanos();
    }

    /** Returns elections that pass this workload to their replica. */
    Elections attachTo(Elections elections) {
        return (settings, boot) -> new ElectionFactory(elections.of(settings, boot), this);
    }

    void granted(long fencingToken) {
        wait = token == fencingToken ? wait : null;
        token = fencingToken;
        needsExtendedLease = false;
    }

    /**
     * Stops the age of running work while the same append or read has been the oldest for a whole tick. Otherwise a lost quorum or a
     * stalled disk would turn a short run into a long one, whose extended lease then delays the failover.
     */
    void tick(long nowNanos, long append, long read) {
        if ((append != 0 && append == oldestAppend) || (read != 0 && read == oldestRead)) {
            leadership.local().awaitedWork().forEach(work -> work.excludeFromAge(progressNanos, nowNanos));
        } else {
            progressNanos = nowNanos;
        }
        oldestAppend = append;
        oldestRead = read;
    }

    /** Looks at the running work, which is too expensive for each step. Returns whether it has begun to need an extended lease. */
    boolean refresh(long nowNanos) {
        if (nowNanos - askedAtNanos > timeoutNanos && !leadership.local().isHandingOver()) {
            wait = nowNanos - askedAtNanos > FORGET_AFTER.toNanos() ? null : wait;
            reported = false;
        }
        stoppingUntilNanos.values().removeIf(until -> until < nowNanos);
        if (node.settings().interruptsOnLoss()) {
            leadership.local().awaitedWork().forEach(AdmittedWork::dependOnToken);
        }
        // A lease that lapses during a drain does not resume.
        boolean draining =
                (wait != null || leadership.sparesRuns()) && leadership.local().isHandingOver();
        boolean before = needsExtendedLease;
        needsExtendedLease = timings.extendedLease() > 0
                && leadership
                        .local()
                        .awaitedWork()
                        .anyMatch(work -> draining || work.needsExtendedLease(token, nowNanos));
        return needsExtendedLease && !before;
    }

    @Override
    public long extendedLeaseNanos() {
        return timings.extendedLease();
    }

    @Override
    public long graceNanos(long requestedLeaseNanos) {
        return timings.graceAfter(requestedLeaseNanos);
    }

    @Override
    public boolean allowsUnlimitedLease() {
        return allowsUnlimitedLease;
    }

    @Override
    public boolean needsExtendedLease() {
        return needsExtendedLease;
    }

    @Override
    public boolean allowsReconfiguration(boolean requested) {
        long now = node.host().nanos();
        IdleWait current = wait == null ? new IdleWait(leadership.local(), now) : wait;
        if (requested || current.elapsedNanos(now) >= MAX_WAIT.toNanos()) {
            return true;
        }
        wait = current;
        askedAtNanos = now;
        if (current.isOver()) {
            leadership.spareRuns(current, now);
            return true;
        }
        if (!reported && current.elapsedNanos(now) > timeoutNanos) {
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
