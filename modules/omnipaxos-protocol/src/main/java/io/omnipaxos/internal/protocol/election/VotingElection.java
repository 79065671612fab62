package io.omnipaxos.internal.protocol.election;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election;
import io.omnipaxos.message.ElectionMessage;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What Raft's election and epoch voting have in common. A node that does not receive keep-alives of a leader for a random
 * time becomes a candidate of the next term and asks all nodes for their votes. A node votes once in a term. A read quorum of
 * votes makes the candidate the leader of that term.
 *
 * <p>A vote is a promise of this node, so it is durable before it is sent, and the gate holds it back while a lease is granted
 * to another ballot.
 */
public abstract class VotingElection implements Election {

    private static final int KEEP_ALIVES_PER_TIMEOUT = 5;

    /** What a node is in its term. */
    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /** A request for a vote that is not decided on yet. */
    private record Asked(long candidate, VoteRequest request, int untilTick) {}

    private final long pid;
    private final int priority;
    private final ClusterConfiguration configuration;
    private final List<Long> peers;
    private final int timeoutTicks;
    private final int keepAliveTicks;
    private final IntUnaryOperator random;

    private final Set<Long> votes = new TreeSet<>();
    private final Map<Long, PeerView> lastHeard = new TreeMap<>();
    private final List<Outgoing> outgoing = new ArrayList<>();

    private Role role = Role.FOLLOWER;
    private long term;
    private Ballot promise;
    private Ballot leader;
    private boolean hearsLeader;
    private boolean wantsToStand;
    private @Nullable Asked asked;
    private int ticks;
    private int waitsSinceTick;
    private int waitsUntilTick;
    private @Nullable Voter voter;

    /**
     * @param pid this node, a member
     * @param random gives a random number from 0 to below its argument, for the waits
     * @param configuration the members and their quorums
     * @param priority of the ballots that this node leads in
     * @param timeoutTicks the shortest wait for a leader, positive; the longest is twice as long
     * @param promise the highest ballot that this node promised before it was restarted, or {@link Ballot#NONE}
     */
    protected VotingElection(
            long pid,
            IntUnaryOperator random,
            ClusterConfiguration configuration,
            int priority,
            int timeoutTicks,
            Ballot promise) {
        if (!configuration.contains(pid)) {
            throw new IllegalArgumentException("node " + pid + " is not among " + configuration.nodes());
        }
        if (timeoutTicks < 1) {
            throw new IllegalArgumentException("an election timeout must be at least one tick, not " + timeoutTicks);
        }
        this.pid = pid;
        this.priority = priority;
        this.configuration = configuration;
        this.peers = configuration.peersOf(pid);
        this.timeoutTicks = timeoutTicks;
        this.keepAliveTicks = Math.max(1, timeoutTicks / KEEP_ALIVES_PER_TIMEOUT);
        this.random = random;
        this.term = promise.n();
        this.promise = promise;
        this.leader = promise.isNone() ? TermBallots.vote(configuration.id(), 0, pid) : promise;
        waitAnew();
    }

    // what the two elections do differently

    /** Whether this node would vote for a candidate with such a log. */
    protected abstract boolean isUpToDate(VoteRequest request, Voter own);

    /** No leader was heard for the time of a wait. */
    protected void timedOut() {
        stand();
    }

    /** A node sent a message of an older term. */
    protected void heardOlderTerm(long from) {}

    /** The leader of the present term is there. */
    protected void heardLeader(long from) {}

    /** One tick of a leader. */
    protected void tickOfLeader(Standing standing) {}

    // what they build on

    /** The present term. */
    public final long term() {
        return term;
    }

    /** Whether this node is the leader of the present term. */
    protected final boolean isLeader() {
        return role == Role.LEADER;
    }

    /** Whether this node asks for votes. */
    public final boolean isCandidate() {
        return role == Role.CANDIDATE;
    }

    /** A leader waits for nobody. */
    @Override
    public final double waited() {
        int whole = waitsUntilTick - waitsSinceTick;
        return isLeader() || whole == 0 ? 0 : Math.min(1, (double) (ticks - waitsSinceTick) / whole);
    }

    /** Whether a leader was there within the shortest wait, possibly this node. */
    protected final boolean hasHeardLeaderLately() {
        return isLeader() || (hearsLeader && ticks - waitsSinceTick < timeoutTicks);
    }

    protected final long pid() {
        return pid;
    }

    protected final ClusterConfiguration configuration() {
        return configuration;
    }

    protected final int ticks() {
        return ticks;
    }

    protected final int timeoutTicks() {
        return timeoutTicks;
    }

    /** What a vote depends on, null before the first input. */
    protected final @Nullable Voter voter() {
        return voter;
    }

    protected final void send(long to, ElectionMessage message) {
        outgoing.add(new Outgoing(to, message));
    }

    protected final void sendAll(ElectionMessage message) {
        peers.forEach(peer -> send(peer, message));
    }

    /** Becomes a candidate of the next term as soon as the gate is open. */
    protected final void stand() {
        wantsToStand = true;
    }

    /** Asks for a vote in this term. */
    protected final VoteRequest request(long wantedTerm, boolean trial, Voter own) {
        return new VoteRequest(wantedTerm, own.acceptedRound(), own.acceptedIndex(), trial);
    }

    /** Somebody is in a higher term: this node is there now as well, as a follower without a leader. */
    protected final void adopt(long newTerm, long from) {
        if (newTerm > term) {
            term = newTerm;
            leader = TermBallots.vote(configuration.id(), newTerm, from);
            hearsLeader = false;
            asked = null;
            follow();
        }
    }

    /** Leads no more and stands no more. */
    protected final void follow() {
        if (role != Role.FOLLOWER) {
            role = Role.FOLLOWER;
            waitAnew();
        }
        votes.clear();
        wantsToStand = false;
    }

    private void waitAnew() {
        waitsSinceTick = ticks;
        // A node without peers has nobody to wait for.
        waitsUntilTick = peers.isEmpty() ? ticks : ticks + timeoutTicks + random.applyAsInt(timeoutTicks + 1);
    }

    // time

    @Override
    public final @Nullable Ballot tick(Standing standing) {
        ticks++;
        if (isLeader()) {
            if (ticks % keepAliveTicks == 0) {
                sendAll(new KeepAlive(leader));
            }
            tickOfLeader(standing);
            return null;
        }
        if (isCandidate() && ticks % keepAliveTicks == 0) {
            askForVotes();
        }
        if (ticks >= waitsUntilTick) {
            hearsLeader = false;
            waitAnew();
            if (standing.stands()) {
                timedOut();
            }
        }
        return null;
    }

    /** Sends the request to those whose vote is missing: it may be lost. */
    private void askForVotes() {
        Voter own = voter;
        if (own != null) {
            VoteRequest request = request(term, false, own);
            peers.stream().filter(peer -> !votes.contains(peer)).forEach(peer -> send(peer, request));
        }
    }

    @Override
    public final @Nullable Ballot vote(Standing standing, Voter own) {
        voter = own;
        Ballot vote = asked == null ? null : voteFor(asked, own);
        if (vote == null && wantsToStand && standing.stands()) {
            Ballot forItself = TermBallots.vote(configuration.id(), term + 1, pid);
            vote = own.mayPromise(forItself) ? forItself : null;
        }
        return vote;
    }

    private @Nullable Ballot voteFor(Asked candidate, Voter own) {
        if (!isUpToDate(candidate.request(), own)) {
            asked = null;
            send(candidate.candidate(), new Vote(term, false, false));
            return null;
        }
        if (ticks > candidate.untilTick()) {
            asked = null;
            return null;
        }
        Ballot vote = TermBallots.vote(configuration.id(), term, candidate.candidate());
        return own.mayPromise(vote) ? vote : null;
    }

    @Override
    public final @Nullable Ballot retry(Standing standing) {
        boolean elected = isCandidate()
                && votes.size() >= configuration.quorums().read()
                && standing.stands()
                && standing.gateOpen();
        return elected ? TermBallots.leader(configuration.id(), term, priority, pid) : null;
    }

    /** Stands without waiting. The others vote all the same, so {@link #retry} returns the ballot. */
    @Override
    public final @Nullable Ballot takeOver(Ballot above, Standing standing) {
        term = Math.max(term, above.n());
        stand();
        return null;
    }

    @Override
    public final void follow(Ballot newPromise) {
        promise = newPromise;
        term = Math.max(term, newPromise.n());
        leader = newPromise;
        hearsLeader = true;
        asked = null;
        follow();
        waitAnew();
        boolean own = newPromise.pid() == pid;
        if (!TermBallots.isVote(newPromise)) {
            role = own ? Role.LEADER : Role.FOLLOWER;
            if (own) {
                sendAll(new KeepAlive(newPromise));
            }
        } else if (own) {
            role = Role.CANDIDATE;
            votes.add(pid);
            askForVotes();
        } else {
            send(newPromise.pid(), new Vote(newPromise.n(), true, false));
        }
    }

    @Override
    public final void giveUp() {
        hearsLeader = false;
        follow();
    }

    // messages

    @Override
    public final void handle(long from, ElectionMessage message) {
        if (peers.contains(from)) {
            switch (message) {
                case VoteRequest request -> voteRequest(from, request);
                case Vote vote -> vote(from, vote);
                case KeepAlive keepAlive -> keepAlive(from, keepAlive);
                case ElectionMessage.KeepAliveReply reply -> keepAliveReply(from, reply);
                case HeartbeatRequest _, HeartbeatReply _ -> {
                    // It belongs to Ballot Leader Election.
                }
            }
        }
    }

    void keepAliveReply(long from, ElectionMessage.KeepAliveReply reply) {}

    void voteRequest(long from, VoteRequest request) {
        if (request.term() < term) {
            heardOlderTerm(from);
            return;
        }
        adopt(request.term(), from);
        Ballot vote = TermBallots.vote(configuration.id(), term, from);
        lastHeard.put(from, new PeerView(vote, vote, false));
        if (promise.equals(vote)) {
            send(from, new Vote(term, true, false));
        } else if (promise.n() < term && (asked == null || asked.candidate() == from || ticks > asked.untilTick())) {
            asked = new Asked(from, request, ticks + 2 * keepAliveTicks);
        }
    }

    void vote(long from, Vote vote) {
        adopt(vote.term(), from);
        if (isCandidate() && vote.granted() && vote.term() == term) {
            votes.add(from);
        }
    }

    private void keepAlive(long from, KeepAlive keepAlive) {
        Ballot ballot = keepAlive.ballot();
        if (ballot.pid() != from || ballot.configurationId() != configuration.id()) {
            return;
        }
        if (ballot.n() < term) {
            heardOlderTerm(from);
            return;
        }
        adopt(ballot.n(), from);
        lastHeard.put(from, new PeerView(ballot, ballot, true));
        leader = ballot;
        hearsLeader = true;
        follow();
        waitAnew();
        heardLeader(from);
    }

    // what the node asks

    @Override
    public final Ballot leader() {
        return leader;
    }

    @Override
    public final boolean happy() {
        return isLeader() || hearsLeader;
    }

    @Override
    public final Map<Long, PeerView> peers() {
        return new TreeMap<>(lastHeard);
    }

    @Override
    public final List<Outgoing> drainOutgoing() {
        List<Outgoing> drained = List.copyOf(outgoing);
        outgoing.clear();
        return drained;
    }
}
