package io.omnipaxos.election;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.election.Election.Outgoing;
import io.omnipaxos.election.Election.Standing;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.NodeSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Elections on nodes that do what a replica does for them, and no more: each promises what its election votes for or is elected
 * with, and what an elected node asks it to. Messages take no time and arrive, or do not.
 */
final class ElectionCluster {

    static final int TICKS_PER_TIMEOUT = 10;

    private final ElectionAlgorithm algorithm;
    private final ClusterConfiguration configuration;
    private final Map<Long, Node> nodes = new TreeMap<>();
    private final Set<List<Long>> cuts = new HashSet<>();
    private final List<Ballot> elected = new ArrayList<>();
    private long boots;

    /** What a node knows beside its election. */
    final class Node implements Election.Voter {

        final long pid;
        Election election;
        Ballot promise = Ballot.NONE;
        Ballot acceptedRound = Ballot.NONE;
        long acceptedIndex;
        boolean gateOpen = true;
        boolean stands = true;
        boolean accepts;

        Node(long pid) {
            this.pid = pid;
            this.election = start();
        }

        private Election start() {
            NodeSettings settings = NodeSettings.defaults("elections", pid, configuration);
            return algorithm.of(settings, ++boots).of(configuration, promise);
        }

        void restart() {
            accepts = false;
            election = start();
        }

        Standing standing() {
            return new Standing(0, gateOpen, accepts, stands, true, false);
        }

        @Override
        public Ballot acceptedRound() {
            return acceptedRound;
        }

        @Override
        public long acceptedIndex() {
            return acceptedIndex;
        }

        @Override
        public boolean mayPromise(Ballot ballot) {
            return gateOpen;
        }

        void takeOver(Ballot above) {
            elected(election.takeOver(above, standing()));
            settle();
        }

        private void tick() {
            elected(election.tick(standing()));
            settle();
        }

        private void settle() {
            Ballot vote = election.vote(standing(), this);
            if (vote != null && vote.isAbove(promise)) {
                promise(vote);
            }
            elected(election.retry(standing()));
        }

        private void promise(Ballot ballot) {
            promise = ballot;
            accepts = false;
            election.follow(ballot);
        }

        /** Prepares: whoever is reached and has promised nothing higher promises this ballot. */
        private void elected(@Nullable Ballot ballot) {
            if (ballot == null || !ballot.isAbove(promise)) {
                return;
            }
            elected.add(ballot);
            promise(ballot);
            long promised = 1;
            for (Node other : nodes.values()) {
                if (other != this
                        && reaches(pid, other.pid)
                        && reaches(other.pid, pid)
                        && ballot.isAbove(other.promise)
                        && other.gateOpen) {
                    other.promise(ballot);
                    promised++;
                }
            }
            accepts = promised >= configuration.quorums().read();
        }
    }

    ElectionCluster(ElectionAlgorithm algorithm, int size) {
        this.algorithm = algorithm;
        List<Long> pids = new ArrayList<>();
        for (long pid = 1; pid <= size; pid++) {
            pids.add(pid);
        }
        this.configuration = new ClusterConfiguration(1, pids, Quorums.majority(size));
        pids.forEach(pid -> nodes.put(pid, new Node(pid)));
    }

    Node node(long pid) {
        Node node = nodes.get(pid);
        if (node == null) {
            throw new IllegalArgumentException("no node " + pid);
        }
        return node;
    }

    /** The ballots in which nodes were elected, in order. */
    List<Ballot> elected() {
        return elected;
    }

    Ballot lastElected() {
        return elected.get(elected.size() - 1);
    }

    void cut(long from, long to) {
        cuts.add(List.of(from, to));
    }

    void isolate(long pid) {
        configuration.peersOf(pid).forEach(peer -> {
            cut(pid, peer);
            cut(peer, pid);
        });
    }

    void heal() {
        cuts.clear();
    }

    private boolean reaches(long from, long to) {
        return !cuts.contains(List.of(from, to));
    }

    void timeouts(int count) {
        for (int tick = 0; tick < count * TICKS_PER_TIMEOUT; tick++) {
            for (Node node : nodes.values()) {
                node.tick();
                deliver();
            }
        }
    }

    void deliver() {
        boolean delivered = true;
        while (delivered) {
            delivered = false;
            for (Node from : nodes.values()) {
                for (Outgoing out : from.election.drainOutgoing()) {
                    delivered = true;
                    if (reaches(from.pid, out.to())) {
                        Node to = node(out.to());
                        to.election.handle(from.pid, out.message());
                        to.settle();
                    }
                }
            }
        }
    }
}
