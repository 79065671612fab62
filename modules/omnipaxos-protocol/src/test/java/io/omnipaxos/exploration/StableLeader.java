package io.omnipaxos.exploration;

import io.omnipaxos.effect.Lease;
import java.util.Set;
import java.util.TreeSet;

/**
 * An undisturbed start elects the node with the highest priority, once. That leader keeps its lease while it and a write quorum stay
 * healthy and connected, and nobody asks for a change. Otherwise a fault of a bystander would abort the leader's work.
 */
final class StableLeader implements Observer {

    private static final Set<Kind> REQUESTS =
            Set.of(Kind.CAMPAIGN, Kind.HANDOVER, Kind.ADD, Kind.REMOVE, Kind.REPLACE, Kind.WIPE);

    private final Cluster cluster;

    /** The nodes that have always been healthy and connected to the first leader. */
    private final Set<Long> steady = new TreeSet<>();

    StableLeader(Cluster cluster) {
        this.cluster = cluster;
        if (!cluster.setup().has(Setup.Option.COLD)) {
            steady.addAll(cluster.setup().firstConfiguration().nodes());
        }
    }

    /** A fault can end before the next tick, so each disturbance looks at what the previous one has left. */
    @Override
    public void disturbed(Disturbance disturbance) {
        removeUnsteady();
        if (REQUESTS.contains(disturbance.kind())) {
            steady.clear();
        } else if (disturbance.kind() == Kind.RESTART) {
            steady.remove(disturbance.pids().get(0));
        }
    }

    @Override
    public void ticking() {
        if (cluster.now() < Cluster.warmUpTime()) {
            return;
        }
        removeUnsteady();
        if (steady.contains(Setup.PREFERRED)
                && steady.size() >= cluster.setup().quorums().write()) {
            Lease lease = cluster.node(Setup.PREFERRED).validLease();
            if (lease == null || lease.fencingToken() != 1) {
                throw new Violation("Unstable leader: node " + Setup.PREFERRED
                        + " has the highest priority but not the first lease, although nodes " + steady
                        + " were never disturbed");
            }
        }
    }

    private void removeUnsteady() {
        steady.removeIf(
                pid -> !cluster.node(pid).isHealthy() || !cluster.network().connects(pid, Setup.PREFERRED));
    }
}
