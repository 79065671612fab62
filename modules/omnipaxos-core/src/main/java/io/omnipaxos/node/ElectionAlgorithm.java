package io.omnipaxos.node;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election;
import io.omnipaxos.election.ballot.BallotLeaderElection;
import io.omnipaxos.internal.protocol.election.EpochElection;
import io.omnipaxos.internal.protocol.election.RaftElection;
import io.omnipaxos.internal.protocol.election.RaftElection.Options;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;

/** How the nodes of a cluster elect their leader. All nodes of a cluster use the same one. */
public enum ElectionAlgorithm implements Elections {

    /** Ballot Leader Election: elects a leader whenever one node reaches a quorum. */
    BALLOT {
        @Override
        Election make(NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise) {
            return new BallotLeaderElection(
                    node.pid(),
                    boot,
                    configuration,
                    node.priority(),
                    node.electionTicks(),
                    node.tickInterval().toNanos(),
                    promise);
        }
    },
    /** The election of Raft as it was published first. */
    RAFT {
        @Override
        Election make(NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise) {
            return raft(node, boot, configuration, promise, Options.PLAIN);
        }
    },
    /** The election of Raft with pre-vote and check-quorum. */
    RAFT_CHECKED {
        @Override
        Election make(NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise) {
            return raft(node, boot, configuration, promise, Options.CHECKED);
        }
    },
    /** Epoch voting: the simplest election with votes. */
    EPOCH {
        @Override
        Election make(NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise) {
            return new EpochElection(
                    node.pid(), random(node, boot), configuration, node.priority(), node.electionTicks(), promise);
        }
    };

    abstract Election make(NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise);

    private static Election raft(
            NodeSettings node, long boot, ClusterConfiguration configuration, Ballot promise, Options options) {
        return new RaftElection(
                node.pid(), random(node, boot), configuration, node.priority(), node.electionTicks(), promise, options);
    }

    private static IntUnaryOperator random(NodeSettings node, long boot) {
        return new SplittableRandom(boot + node.pid())::nextInt;
    }

    @Override
    public Election.Factory of(NodeSettings settings, long boot) {
        return (configuration, promise) -> make(settings, boot, configuration, promise);
    }

    /** The name in settings, in plans and between nodes: small letters and hyphens. */
    @Override
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
