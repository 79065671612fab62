package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.node.runtime.ClusterLeadership;
import io.omnipaxos.internal.node.runtime.NodeContext;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.protocol.workload.LeaseWorkload;
import io.omnipaxos.internal.protocol.workload.MembershipWorkload;
import io.omnipaxos.internal.protocol.workload.Workload;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.log.Command;
import java.util.List;

/** Tells the replica what the work of the cluster's leadership needs. Used on the loop. */
final class LeaderWorkload implements Workload, LeaseWorkload {

    private final NodeContext node;
    private final MembershipChanges changes;
    private final Announcements announcements;
    private final ClusterLeadership leadership;
    private final Timings timings;
    private final boolean allowsUnlimitedLease;
    private final ProcessPauses pauses;

    private long token;
    private long neededLeaseNanos;

    /** The latest tick at which the log had made progress. */
    private long progressNanos;

    // As of the previous tick.
    private long oldestAppend;
    private long oldestRead;

    LeaderWorkload(NodeContext node, MembershipChanges changes, Announcements announcements) {
        this.announcements = announcements;
        this.changes = changes;
        this.node = node;
        this.leadership = node.leadership();
        NodeOptions options = node.environment().options();
        this.timings = options.timings(node.settings());
        this.pauses = new ProcessPauses(node.settings().pid(), timings);
        this.allowsUnlimitedLease = options.maxLease().equals(Timings.UNLIMITED);
    }

    @Override
    public LeaseWorkload lease() {
        return this;
    }

    @Override
    public MembershipWorkload membership() {
        return changes;
    }

    @Override
    public List<Command> foundingCommands() {
        return announcements.foundingCommands();
    }

    @Override
    public boolean isLastChoice(long pid) {
        return node.directory().isLastChoice(pid);
    }

    void granted(long fencingToken) {
        token = fencingToken;
        neededLeaseNanos = 0;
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

    /** Called with each tick of a node that can have a successor. */
    void watchForPauses(long nowNanos) {
        pauses.tick(nowNanos, leadership.eligibility().hasStarted());
    }

    /** Looks at the running work, which is too expensive for each step. Returns whether a longer lease is needed than before. */
    boolean refresh(long nowNanos) {
        if (node.settings().interruptsOnLoss()) {
            leadership.local().awaitedWork().forEach(AdmittedWork::dependOnToken);
        }
        // A lease that lapses during a drain does not resume.
        boolean draining = (changes.hasWaited() || leadership.sparesRuns())
                && leadership.local().isHandingOver();
        boolean longWork = timings.extendedLease() > 0
                && !leadership.admissions().isEmpty()
                && (leadership.local().awaitedWork().anyMatch(work -> draining)
                        || leadership.local().needsExtendedLease(token, nowNanos));
        long before = neededLeaseNanos;
        neededLeaseNanos = longWork ? timings.extendedLease() : pauses.leaseNanos(nowNanos);
        return neededLeaseNanos > before;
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
    public long neededLeaseNanos() {
        return neededLeaseNanos;
    }
}
