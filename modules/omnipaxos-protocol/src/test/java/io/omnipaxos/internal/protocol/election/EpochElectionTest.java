package io.omnipaxos.internal.protocol.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election;
import io.omnipaxos.election.Election.Outgoing;
import io.omnipaxos.election.Election.Standing;
import io.omnipaxos.message.ElectionMessage.KeepAlive;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.ElectionMessage.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where epoch voting differs from Raft's election: on node 1 of three. */
class EpochElectionTest {

    private static final ClusterConfiguration THREE = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));
    private static final Ballot LED = new Ballot(1, 5, 0, 1);

    private static final Election.Voter LONG_LOG = new Election.Voter() {
        @Override
        public Ballot acceptedRound() {
            return LED;
        }

        @Override
        public long acceptedIndex() {
            return 1000;
        }

        @Override
        public boolean mayPromise(Ballot ballot) {
            return true;
        }
    };

    private final EpochElection election = new EpochElection(1, bound -> 0, THREE, 0, 10, Ballot.NONE);

    @Test
    void aVoteDoesNotDependOnTheLog() {
        election.handle(2, new VoteRequest(6, Ballot.NONE, 0, false));

        assertThat(election.vote(Standing.FREE, LONG_LOG)).isEqualTo(TermBallots.vote(1, 6, 2));
    }

    @Test
    void aMessageOfAnOlderEpochIsDroppedWithoutAnAnswer() {
        election.follow(TermBallots.vote(1, 6, 3));
        election.drainOutgoing();

        election.handle(2, new KeepAlive(new Ballot(1, 5, 0, 2)));
        election.handle(2, new VoteRequest(5, Ballot.NONE, 0, false));

        assertThat(election.drainOutgoing()).isEmpty();
        assertThat(election.vote(Standing.FREE, LONG_LOG)).isNull();
    }

    @Test
    void aLeaderBelievesInItselfUntilItReceivesANewerEpoch() {
        election.follow(TermBallots.vote(1, 5, 1));
        election.handle(2, new Vote(5, true, false));
        election.follow(LED);
        for (int i = 0; i < 1000; i++) {
            assertThat(election.tick(Standing.FREE)).isNull();
        }
        assertThat(election.happy()).isTrue();
        assertThat(election.leader()).isEqualTo(LED);
        election.drainOutgoing();

        Ballot next = new Ballot(1, 6, 0, 2);
        election.handle(2, new KeepAlive(next));

        assertThat(election.leader()).isEqualTo(next);
        assertThat(election.drainOutgoing()).extracting(Outgoing::message).isEmpty();
    }
}
