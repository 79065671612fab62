package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election;
import io.omnipaxos.election.ballot.BallotLeaderElection;
import io.omnipaxos.internal.protocol.workload.LeaseWorkload;
import io.omnipaxos.internal.protocol.workload.Workload;

/** What the application contributes to a replica: its election, and whether its work needs the extended lease. */
final class Application implements Election.Factory, Workload, LeaseWorkload {

    private final Cluster cluster;
    private final long pid;
    private final long boot;
    private boolean campaigning;

    Application(Cluster cluster, long pid, long boot) {
        this.cluster = cluster;
        this.pid = pid;
        this.boot = boot;
    }

    /** Makes the election propose one ballot in the given step. A node that is no member has no election. */
    void campaignDuring(Runnable step) {
        campaigning = true;
        step.run();
        campaigning = false;
    }

    @Override
    public Election of(ClusterConfiguration configuration, Ballot promise) {
        Setup setup = cluster.setup();
        int priority = pid == Setup.PREFERRED ? 1 : 0;
        Election election = new BallotLeaderElection(
                pid, boot, configuration, priority, setup.timeoutTicks(), setup.tickNanos(), promise);
        return new ImpatientElection(election, new Ballot(configuration.id(), 0, priority, pid), this::takeCampaign);
    }

    private boolean takeCampaign() {
        boolean wanted = campaigning;
        campaigning = false;
        return wanted;
    }

    @Override
    public LeaseWorkload lease() {
        return this;
    }

    @Override
    public long extendedLeaseNanos() {
        return Setup.EXTENDED_LEASE;
    }

    @Override
    public long graceNanos(long requestedLeaseNanos) {
        return requestedLeaseNanos > Setup.TIMEOUT ? requestedLeaseNanos + Setup.TIMEOUT / 2 : 0;
    }

    @Override
    public long neededLeaseNanos() {
        if (cluster.needsExtendedLease()) {
            return Setup.EXTENDED_LEASE;
        }
        return cluster.setup().has(Setup.Option.PAUSING) ? Setup.LEASE_AFTER_PAUSE : 0;
    }
}
