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
    private final Map<Long, Ballot> promisesAtStart = new TreeMap<>();

    Believers(ElectionAlgorithm algorithm) {
        this.algorithm = algorithm;
    }

    @Override
    public Election.Factory of(NodeSettings settings, long boot) {
        Election.Factory factory = algorithm.of(settings, boot);
        return (configuration, promise) -> {
            Election election = factory.of(configuration, promise);
            elections.put(settings.pid(), election);
            promisesAtStart.put(settings.pid(), promise);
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

    /**
     * Returns the highest ballot that a node's election has adopted, which may be long before the node can promise it. A term
     * without a known leader counts as a vote in that term.
     */
    Ballot newest(long pid) {
        Election election = elections.get(pid);
        Ballot leader = election == null ? Ballot.NONE : election.leader();
        return election instanceof VotingElection voting && voting.term() > leader.n()
                ? TermBallots.vote(leader.configurationId(), voting.term(), pid)
                : leader;
    }

    /** Whether the present process of a node was elected in the ballot that it has promised. */
    boolean hasWon(long pid, Ballot promise) {
        return promise.pid() == pid && !TermBallots.isVote(promise) && !promise.equals(promisesAtStart.get(pid));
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
