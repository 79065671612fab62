package io.omnipaxos.election.ballot;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.election.Election.Outgoing;
import io.omnipaxos.election.Election.Standing;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 4 of five follows node 5, whose lease shows that it can lead, until it does not any more. */
class ExpeditedRoundTest {

    private static final long BOOT = 7;
    private static final long TICK = 50;
    private static final int TICKS = 10;
    /** A twentieth of a round. */
    private static final long MOMENT = 25;

    private static final Ballot LED = new Ballot(1, 3, 0, 5);
    private static final ClusterConfiguration FIVE = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L, 4L, 5L));

    private final BallotLeaderElection election = new BallotLeaderElection(4, BOOT, FIVE, 0, TICKS, TICK, Ballot.NONE);
    private long now = 1_000;
    private long round;

    @BeforeEach
    void follow() {
        election.follow(LED);
        see(true);
        wholeRound(1, 2, 3);
        election.drainOutgoing();
    }

    @Test
    void whoseLeaderShowsNothingAnyMoreIsNotContentAndAsksAnew() {
        election.handle(2, new HeartbeatRequest(3, 44));
        election.drainOutgoing();

        assertThat(election.retry(new Standing(now, true, false, true, true, false)))
                .isNull();

        assertThat(election.happy()).isFalse();
        assertThat(election.drainOutgoing())
                .contains(new Outgoing(2, new HeartbeatReply(3, 44, new Ballot(1, 0, 0, 4), LED, false)))
                .extracting(Outgoing::message)
                .anyMatch(HeartbeatRequest.class::isInstance);
    }

    @Test
    void theHighestStandsAsSoonAsEverybodyHasRepliedAndNobodyIsContent() {
        see(false);
        reply(1, false);
        reply(2, false);
        assertThat(see(false)).isNull();

        reply(3, false);

        assertThat(see(false)).isEqualTo(new Ballot(1, 4, 0, 4));
    }

    @Test
    void whoDoesNotReplyIsWaitedForForAMoment() {
        see(false);
        reply(1, false);
        reply(2, false);
        assertThat(see(false)).isNull();
        assertThat(election.wakeAtNanos()).isEqualTo(now + MOMENT);

        now = election.wakeAtNanos();

        assertThat(see(false)).isEqualTo(new Ballot(1, 4, 0, 4));
    }

    @Test
    void whoWouldLoseGivesTheOthersAMoment() {
        see(false);
        reply(1, false);
        reply(2, false);
        election.handle(3, new HeartbeatReply(BOOT, round, new Ballot(1, 0, 9, 3), LED, false));
        assertThat(see(false)).isNull();

        now += MOMENT;

        assertThat(see(false)).isEqualTo(new Ballot(1, 4, 0, 4));
    }

    @Test
    void aNodeThatIsContentKeepsTheOthersFromStandingUntilItChangesItsMind() {
        see(false);
        reply(1, false);
        reply(2, false);
        reply(3, true);
        now += 10 * MOMENT;
        assertThat(see(false)).isNull();

        reply(3, false);

        assertThat(see(false)).isEqualTo(new Ballot(1, 4, 0, 4));
    }

    @Test
    void nobodyStandsWithoutAQuorum() {
        see(false);
        reply(1, false);
        now += 10 * MOMENT;

        assertThat(see(false)).isNull();
    }

    @Test
    void nobodyStandsWhileTheGateIsClosed() {
        see(false);
        reply(1, false);
        reply(2, false);
        reply(3, false);
        Standing closed = new Standing(now, false, false, true, true, false);
        assertThat(election.retry(closed)).isNull();

        assertThat(see(false)).isEqualTo(new Ballot(1, 4, 0, 4));
    }

    @Test
    void aLeaderThatShowsAgainThatItCanLeadIsFollowedAgain() {
        see(false);
        reply(1, false);
        reply(2, false);

        see(true);
        reply(3, false);
        now += 10 * MOMENT;

        assertThat(see(true)).isNull();
        assertThat(election.happy()).isTrue();
    }

    @Test
    void lostRepliesOfTheLeaderMatterNotWhileTheLeaseShowsIt() {
        for (int i = 0; i < 5; i++) {
            wholeRound(1, 2, 3);
            assertThat(election.happy()).isTrue();
        }
    }

    /** What the replica says after each input. */
    private @Nullable Ballot see(boolean led) {
        Ballot elected = election.retry(new Standing(now, true, false, true, true, led));
        election.drainOutgoing().stream()
                .map(Outgoing::message)
                .filter(HeartbeatRequest.class::isInstance)
                .forEach(request -> round = ((HeartbeatRequest) request).round());
        return elected;
    }

    private void reply(long pid, boolean happy) {
        election.handle(pid, new HeartbeatReply(BOOT, round, new Ballot(1, 0, 0, pid), LED, happy));
    }

    /** Up to the end of a round in which these reply, content. */
    private void wholeRound(long... pids) {
        see(true);
        for (long pid : pids) {
            reply(pid, true);
        }
        for (int tick = 0; tick < TICKS; tick++) {
            now += TICK;
            assertThat(election.tick(new Standing(now, false, false, true, true, true)))
                    .isNull();
        }
    }
}
