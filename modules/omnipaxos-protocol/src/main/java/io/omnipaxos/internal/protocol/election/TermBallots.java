package io.omnipaxos.internal.protocol.election;

import io.omnipaxos.cluster.Ballot;

/**
 * Ballots of elections in which nodes vote once in each term. The number of a ballot is the term. Votes have a priority
 * below that of any leader: the ballot of a term's leader is above all votes of that term, also those for other candidates.
 */
public final class TermBallots {

    private static final int VOTE = Integer.MIN_VALUE;

    private TermBallots() {}

    /** What a node promises that votes for a candidate. Nobody leads in it. */
    public static Ballot vote(long configurationId, long term, long candidate) {
        return new Ballot(configurationId, term, VOTE, candidate);
    }

    /** What the winner of a term leads in. */
    public static Ballot leader(long configurationId, long term, int priority, long pid) {
        return new Ballot(configurationId, term, Math.max(priority, VOTE + 1), pid);
    }

    /** Whether the ballot is a vote. */
    public static boolean isVote(Ballot ballot) {
        return ballot.priority() == VOTE;
    }
}
