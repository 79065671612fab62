package io.omnipaxos.internal.protocol.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.election.Election;
import io.omnipaxos.election.Election.Outgoing;
import io.omnipaxos.election.Election.Standing;
import io.omnipaxos.internal.protocol.election.RaftElection.Options;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.KeepAliveReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import io.omnipaxos.replica.ReplicaFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of Raft's election, one by one, on node 1 of three. */
class RaftElectionTest {

    private static final ClusterConfiguration THREE = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));
    private static final int TIMEOUT = 10;
    private static final Ballot ROUND = new Ballot(1, 4, 0, 2);

    /** Node 1 has a log of 20 entries, the last accepted in term 4. */
    private static final Election.Voter VOTER = new Election.Voter() {
        @Override
        public Ballot acceptedRound() {
            return ROUND;
        }

        @Override
        public long acceptedIndex() {
            return 20;
        }

        @Override
        public boolean mayPromise(Ballot ballot) {
            return true;
        }
    };

    private final RaftElection election = of(Options.PLAIN, ROUND);

    private static RaftElection of(Options options, Ballot promise) {
        return new RaftElection(1, bound -> bound / 2, THREE, 0, TIMEOUT, promise, options);
    }

    @Test
    void aNodeWaitsOneToTwoTimeoutsAndThenAsksForVotesInTheNextTerm() {
        ticks(election, TIMEOUT - 1);
        assertThat(election.vote(Standing.FREE, VOTER)).isNull();

        ticks(election, TIMEOUT + 1);
        Ballot vote = election.vote(Standing.FREE, VOTER);

        assertThat(vote).isEqualTo(TermBallots.vote(1, 5, 1));
        election.follow(TermBallots.vote(1, 5, 1));
        VoteRequest request = new VoteRequest(5, ROUND, 20, false);
        assertThat(election.drainOutgoing()).containsExactly(new Outgoing(2, request), new Outgoing(3, request));
    }

    @Test
    void aMajorityOfVotesMakesItTheLeaderOfItsTerm() {
        becomeCandidate(election);
        assertThat(election.retry(Standing.FREE)).isNull();

        election.handle(3, new Vote(5, true, false));

        assertThat(election.retry(Standing.FREE)).isEqualTo(new Ballot(1, 5, 0, 1));
    }

    @Test
    void aVoteOfAnOlderTermOrARefusalCountsForNothing() {
        becomeCandidate(election);

        election.handle(3, new Vote(4, true, false));
        election.handle(2, new Vote(5, false, false));

        assertThat(election.retry(Standing.FREE)).isNull();
    }

    @Test
    void aNodeVotesOnceInATerm() {
        election.handle(2, new VoteRequest(5, ROUND, 20, false));
        assertThat(election.vote(Standing.FREE, VOTER)).isEqualTo(TermBallots.vote(1, 5, 2));
        election.follow(TermBallots.vote(1, 5, 2));
        assertThat(election.drainOutgoing()).containsExactly(new Outgoing(2, new Vote(5, true, false)));

        election.handle(3, new VoteRequest(5, ROUND, 99, false));

        assertThat(election.vote(Standing.FREE, VOTER)).isNull();
        assertThat(election.drainOutgoing()).isEmpty();
    }

    @Test
    void aRestartedNodeDoesNotVoteAgainInTheTermOfItsVote() {
        RaftElection restarted = of(Options.PLAIN, TermBallots.vote(1, 5, 2));

        restarted.handle(3, new VoteRequest(5, ROUND, 99, false));
        assertThat(restarted.vote(Standing.FREE, VOTER)).isNull();

        restarted.handle(2, new VoteRequest(5, ROUND, 20, false));
        assertThat(restarted.drainOutgoing()).containsExactly(new Outgoing(2, new Vote(5, true, false)));
    }

    @Test
    void aCandidateWithAnOlderOrShorterLogGetsNoVoteButItsTermCounts() {
        election.handle(2, new VoteRequest(6, new Ballot(1, 3, 0, 2), 99, false));
        assertThat(election.vote(Standing.FREE, VOTER)).isNull();
        election.handle(3, new VoteRequest(6, ROUND, 19, false));
        assertThat(election.vote(Standing.FREE, VOTER)).isNull();

        assertThat(election.term()).isEqualTo(6);
        assertThat(election.drainOutgoing())
                .containsExactly(
                        new Outgoing(2, new Vote(6, false, false)), new Outgoing(3, new Vote(6, false, false)));
    }

    @Test
    void aHigherTermTurnsALeaderIntoAFollower() {
        becomeLeader(election);

        election.handle(3, new KeepAliveReply(9));

        assertThat(election.happy()).isFalse();
        assertThat(election.leader()).isNotEqualTo(new Ballot(1, 5, 0, 1));
        assertThat(election.term()).isEqualTo(9);
    }

    @Test
    void whoLeadsAnOlderTermIsToldTheTerm() {
        becomeCandidate(election);
        election.drainOutgoing();

        election.handle(2, new KeepAlive(ROUND));

        assertThat(election.drainOutgoing()).containsExactly(new Outgoing(2, new KeepAliveReply(5)));
    }

    @Test
    void withoutCheckQuorumALeaderThatNobodyAnswersStaysLeader() {
        becomeLeader(election);

        ticks(election, 10 * TIMEOUT);

        assertThat(election.happy()).isTrue();
    }

    /** A write quorum keeps a leader that accepts; one that still prepares waits for the promises of a read quorum. */
    @Test
    void withCheckQuorumALeaderThatPreparesNeedsAReadQuorum() {
        ClusterConfiguration five = ReplicaFixture.configuration(new Quorums(5, 4, 2));
        Standing accepts = new Standing(0, true, true, true, true, false);
        for (Standing standing : List.of(Standing.FREE, accepts)) {
            RaftElection checked =
                    new RaftElection(1, bound -> bound / 2, five, 0, TIMEOUT, new Ballot(1, 5, 0, 1), Options.CHECKED);
            checked.follow(new Ballot(1, 5, 0, 1));
            for (int tick = 0; tick <= 3 * TIMEOUT; tick++) {
                checked.handle(2, new KeepAliveReply(5));
                assertThat(checked.tick(standing)).isNull();
            }

            assertThat(checked.happy()).isEqualTo(standing.accepts());
        }
    }

    @Test
    void withCheckQuorumALeaderThatNobodyAnswersStepsDown() {
        RaftElection checked = of(Options.CHECKED, ROUND);
        becomeLeader(checked);
        ticks(checked, TIMEOUT);
        checked.handle(2, new KeepAliveReply(5));
        ticks(checked, TIMEOUT);
        assertThat(checked.happy()).isTrue();

        ticks(checked, TIMEOUT);

        assertThat(checked.happy()).isFalse();
    }

    @Test
    void withPreVoteANodeTakesANewTermOnlyOnceAMajorityWouldVoteForIt() {
        RaftElection checked = of(Options.CHECKED, ROUND);
        assertThat(checked.vote(Standing.FREE, VOTER)).isNull();
        ticks(checked, 2 * TIMEOUT);

        assertThat(checked.vote(Standing.FREE, VOTER)).isNull();
        assertThat(checked.term()).isEqualTo(4);
        assertThat(checked.drainOutgoing()).contains(new Outgoing(2, new VoteRequest(5, ROUND, 20, true)));

        checked.handle(2, new Vote(5, true, true));
        assertThat(checked.vote(Standing.FREE, VOTER)).isEqualTo(TermBallots.vote(1, 5, 1));
    }

    @Test
    void whoHearsALeaderSupportsNoOther() {
        RaftElection checked = of(Options.CHECKED, ROUND);
        assertThat(checked.vote(Standing.FREE, VOTER)).isNull();
        checked.handle(2, new KeepAlive(ROUND));
        checked.drainOutgoing();

        checked.handle(3, new VoteRequest(5, ROUND, 20, true));

        assertThat(checked.drainOutgoing()).containsExactly(new Outgoing(3, new Vote(4, false, true)));
        assertThat(checked.term()).isEqualTo(4);
    }

    private static void ticks(Election election, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(election.tick(Standing.FREE)).isNull();
        }
    }

    private static void becomeCandidate(RaftElection election) {
        assertThat(election.vote(Standing.FREE, VOTER)).isNull();
        election.follow(TermBallots.vote(1, 5, 1));
    }

    private static void becomeLeader(RaftElection election) {
        becomeCandidate(election);
        election.handle(2, new Vote(5, true, false));
        election.follow(new Ballot(1, 5, 0, 1));
    }
}
