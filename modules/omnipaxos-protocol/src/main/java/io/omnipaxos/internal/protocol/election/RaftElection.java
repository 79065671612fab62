package io.omnipaxos.internal.protocol.election;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * The election of Raft. A node votes only for a candidate whose log is at least as up to date as its own, and answers
 * messages of an older term with its own term, which turns leaders and candidates into followers.
 *
 * <p>Where the only node that reaches a quorum has an older log than the others, nobody is elected.
 *
 * @see <a href="https://raft.github.io/raft.pdf">Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm,
 *     USENIX ATC 2014, sections 5.2 and 5.4</a>
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus: Bridging Theory and Practice, 2014, sections 6.2
 *     and 9.6, for the options</a>
 */
public final class RaftElection extends VotingElection {

    /**
     * What implementations add to the algorithm.
     *
     * @param preVote whether a node asks first whether it would be elected, and takes a new term only then
     * @param checkQuorum whether a leader that a write quorum does not answer for an election timeout steps down
     */
    public record Options(boolean preVote, boolean checkQuorum) {

        /** The algorithm as it was published first. */
        public static final Options PLAIN = new Options(false, false);

        /** With both. */
        public static final Options CHECKED = new Options(true, true);
    }

    private final Options options;
    /** Who would vote for this node in the next term. */
    private final Set<Long> supporters = new TreeSet<>();
    /** Who has answered this leader since it last counted. */
    private final Set<Long> answered = new TreeSet<>();

    private int countsAtTick;

    /**
     * @param pid this node, a member
     * @param random gives a random number from 0 to below its argument, for the waits
     * @param configuration the members and their quorums
     * @param priority of the ballots that this node leads in
     * @param timeoutTicks the shortest wait for a leader, positive; the longest is twice as long
     * @param promise the highest ballot that this node promised before it was restarted, or {@link Ballot#NONE}
     */
    public RaftElection(
            long pid,
            IntUnaryOperator random,
            ClusterConfiguration configuration,
            int priority,
            int timeoutTicks,
            Ballot promise,
            Options options) {
        super(pid, random, configuration, priority, timeoutTicks, promise);
        this.options = options;
    }

    /** The round in which a log was accepted decides, then its length. */
    @Override
    protected boolean isUpToDate(VoteRequest request, Voter own) {
        int rounds = request.acceptedRound().compareTo(own.acceptedRound());
        return rounds > 0 || (rounds == 0 && request.acceptedIndex() >= own.acceptedIndex());
    }

    @Override
    protected void heardOlderTerm(long from) {
        send(from, new KeepAliveReply(term()));
    }

    @Override
    protected void heardLeader(long from) {
        send(from, new KeepAliveReply(term()));
    }

    @Override
    void keepAliveReply(long from, KeepAliveReply reply) {
        adopt(reply.term(), from);
        answered.add(from);
    }

    @Override
    protected void tickOfLeader(Standing standing) {
        if (ticks() < countsAtTick) {
            return;
        }
        boolean counted = countsAtTick > 0 && ticks() == countsAtTick;
        // While it prepares it needs as many as promise.
        Quorums quorums = configuration().quorums();
        boolean supported = answered.size() + 1 >= (standing.accepts() ? quorums.write() : quorums.read());
        countsAtTick = ticks() + timeoutTicks();
        answered.clear();
        if (options.checkQuorum() && counted && !supported) {
            countsAtTick = 0;
            giveUp();
        }
    }

    // pre-vote

    @Override
    protected void timedOut() {
        Voter own = voter();
        if (!options.preVote() || own == null) {
            stand();
            return;
        }
        supporters.clear();
        sendAll(request(term() + 1, true, own));
        support(pid());
    }

    private void support(long supporter) {
        supporters.add(supporter);
        if (supporters.size() >= configuration().quorums().read()) {
            stand();
        }
    }

    @Override
    void voteRequest(long from, VoteRequest request) {
        if (!request.trial()) {
            super.voteRequest(from, request);
            return;
        }
        Voter own = voter();
        boolean granted = own != null && request.term() > term() && !hasHeardLeaderLately() && isUpToDate(request, own);
        send(from, new Vote(granted ? request.term() : term(), granted, true));
    }

    @Override
    void vote(long from, Vote vote) {
        if (!vote.trial() || !vote.granted()) {
            super.vote(from, vote);
        } else if (vote.term() == term() + 1 && !hasHeardLeaderLately()) {
            support(from);
        }
    }
}
