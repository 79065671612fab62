package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import java.util.Map;
import java.util.TreeMap;

/**
 * A leader repairs a gap in the log of a healthy, connected follower within an election timeout. {@link Liveness} would miss that
 * under load, because the follower also catches up when the leader compacts the missing entries.
 */
final class Retransmission implements Observer {

    /** A follower has lacked the entries after an index since a true time. */
    private record Gap(Ballot ballot, long acceptedIndex, long since) {}

    private final Cluster cluster;
    private final Map<Long, Gap> gaps = new TreeMap<>();

    Retransmission(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void disturbed(Disturbance disturbance) {
        gaps.clear();
    }

    @Override
    public void ticking() {
        Node leader = cluster.leader();
        for (Node follower : cluster.nodes()) {
            if (leader != null && lacksEntries(follower, leader)) {
                watch(follower);
            } else {
                gaps.remove(follower.pid());
            }
        }
    }

    private boolean lacksEntries(Node follower, Node leader) {
        DurableState behind = follower.disk().state();
        DurableState ahead = leader.disk().state();
        return behind.acceptedIndex() < ahead.acceptedIndex()
                && behind.acceptedIndex() >= ahead.compactedIndex()
                && behind.acceptedRound().equals(ahead.promise())
                && behind.promise().equals(ahead.promise())
                && follower.isHealthy()
                && leader.isHealthy()
                && cluster.network().connects(follower.pid(), leader.pid());
    }

    private void watch(Node follower) {
        DurableState state = follower.disk().state();
        Gap gap = gaps.get(follower.pid());
        if (gap == null
                || gap.acceptedIndex() != state.acceptedIndex()
                || !gap.ballot().equals(state.promise())) {
            gaps.put(follower.pid(), new Gap(state.promise(), state.acceptedIndex(), cluster.now()));
        } else if (cluster.now() - gap.since() >= Setup.TIMEOUT) {
            throw new Violation("No retransmission: " + follower + " has lacked the entries after index "
                    + gap.acceptedIndex() + " for an election timeout");
        }
    }
}
