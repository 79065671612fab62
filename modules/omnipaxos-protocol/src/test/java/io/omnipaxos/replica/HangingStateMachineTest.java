package io.omnipaxos.replica;

import static io.omnipaxos.replica.ReplicaFixture.ELECTION_TICKS;
import static io.omnipaxos.replica.ReplicaFixture.ballot;
import static io.omnipaxos.replica.ReplicaFixture.entries;
import static io.omnipaxos.replica.ReplicaFixture.grantOf;
import static io.omnipaxos.replica.ReplicaFixture.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.LeaseMessage.Released;
import org.junit.jupiter.api.Test;

/** A node whose state machine does not return cannot be granted leadership, and must not keep it from others. */
class HangingStateMachineTest {

    private static final int PATIENCE = 4 * ELECTION_TICKS + 2;

    private final ReplicaFixture node = ReplicaFixture.of(1, 3).start();

    @Test
    void anElectedNodeThatCannotBeGrantedLeadershipLetsAnotherLead() {
        node.stopApplying();
        node.granted(4, 2, 3);
        assertThat(node.isLeader()).isFalse();

        followedFor(PATIENCE, true);

        assertThat(node.sentTo(3, Released.class)).containsExactly(new Released(ballot(4, 1), true));
        assertThat(node.status().phase()).isNotEqualTo(ReplicaStatus.Phase.LEADING);
    }

    @Test
    void aLeaderWhoseStateMachineBeginsToHangHandsOverInOrder() {
        node.granted(4, 2, 3);
        node.stopApplying();
        node.propose("a");

        followedFor(PATIENCE, true);

        assertThat(node.notices(Notice.Ending.class))
                .singleElement()
                .satisfies(ending -> assertThat(ending.reason()).contains("state machine", "index 1 "));
        assertThat(node.isLeader()).isTrue();
    }

    @Test
    void aLeaderWithNothingToApplyGoesOn() {
        node.granted(4, 2, 3);
        node.stopApplying();

        followedFor(PATIENCE, true);

        assertThat(node.notices(Notice.Ending.class)).isEmpty();
    }

    @Test
    void whereNobodyElseCouldLeadEitherTheElectedNodeWaits() {
        node.stopApplying();
        node.granted(4, 2, 3);

        followedFor(PATIENCE, false);

        assertThat(node.sentTo(3, Released.class)).isEmpty();
        assertThat(node.status().phase()).isEqualTo(ReplicaStatus.Phase.LEADING);
    }

    @Test
    void aFollowerThatHasNotAppliedWhatIsDecidedWouldNotTakeOver() {
        Ballot leader = ballot(4, 3);
        node.stopApplying();
        node.following(leader, 1, entries("a"));
        node.receive(3, heartbeat(leader, 1));
        assertThat(node.lastSentTo(3, HeartbeatAnswer.class).stands()).isTrue();

        node.ticks(PATIENCE);
        node.receive(3, heartbeat(leader, 2));

        assertThat(node.lastSentTo(3, HeartbeatAnswer.class).stands()).isFalse();
    }

    /** Both followers accept everything and grant each heartbeat. */
    private void followedFor(int ticks, boolean wouldTakeOver) {
        for (int tick = 0; tick < ticks; tick++) {
            node.forget(LeaderHeartbeat.class);
            node.tick();
            for (LeaderHeartbeat sent : node.sentTo(2, LeaderHeartbeat.class)) {
                HeartbeatAnswer grant = grantOf(sent, node.acceptedIndex());
                HeartbeatAnswer answer =
                        new HeartbeatAnswer(grant.ballot(), grant.round(), true, grant.acceptedIndex(), wouldTakeOver);
                node.receive(2, answer);
                node.receive(3, answer);
            }
        }
    }
}
