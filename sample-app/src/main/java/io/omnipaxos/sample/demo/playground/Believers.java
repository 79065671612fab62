package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.election.Election;
import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.internal.protocol.election.VotingElection;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.NodeSettings;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Makes the elections of all nodes, and asks them what they believe. */
final class Believers implements Elections {

    private final ElectionAlgorithm algorithm;
    private final Map<Long, Election> elections = new TreeMap<>();

    Believers(ElectionAlgorithm algorithm) {
        this.algorithm = algorithm;
    }

    @Override
    public Election.Factory of(NodeSettings settings, long boot) {
        Election.Factory factory = algorithm.of(settings, boot);
        return (configuration, promise) -> {
            Election election = factory.of(configuration, promise);
            elections.put(settings.pid(), election);
            return election;
        };
    }

    /** Whether the election of a node says that this very node leads, whatever the lease says. */
    boolean believesToLead(long pid) {
        return leaderOf(pid).pid() == pid;
    }

    /** Returns the ballot of the leader that a node's election considers to be working, or {@link Ballot#NONE}. */
    Ballot leaderOf(long pid) {
        Election election = elections.get(pid);
        if (election == null) {
            return Ballot.NONE;
        }
        Ballot leader = election.leader();
        return leader.n() > 0 && !TermBallots.isVote(leader) && election.happy() ? leader : Ballot.NONE;
    }

    /** Returns the term in which a node requests votes, or 0 if it is not a candidate. */
    long candidateTerm(long pid) {
        return elections.get(pid) instanceof VotingElection voting && voting.isCandidate() ? voting.term() : 0;
    }

    /** The part of the node's present wait that is over, from 0 to 1. */
    double waited(long pid) {
        @Nullable Election election = elections.get(pid);
        return election == null ? 0 : election.waited();
    }
}
