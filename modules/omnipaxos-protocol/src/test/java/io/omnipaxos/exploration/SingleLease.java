package io.omnipaxos.exploration;

import io.omnipaxos.effect.Effects;

/**
 * No two nodes hold a lease at the same true time, each by its own clocks. Otherwise both would act as the leader.
 *
 * <p>A lease begins only in a step of its holder, so a check after each step covers every instant.
 */
final class SingleLease implements Observer {

    private final Cluster cluster;

    SingleLease(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void stepped(Node node, Effects effects) {
        if (node.validLease() == null) {
            return;
        }
        for (Node other : cluster.nodes()) {
            if (other != node && other.validLease() != null) {
                throw new Violation("Two leases: " + other + " and " + node + " both hold one");
            }
        }
    }
}
