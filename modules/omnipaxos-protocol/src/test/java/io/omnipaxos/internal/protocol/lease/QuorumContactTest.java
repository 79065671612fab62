package io.omnipaxos.internal.protocol.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a leader knows that a write quorum renews its grants, and when that it does not any more. */
class QuorumContactTest {

    private static final long INTERVAL = 100;
    private static final long LEASE = 5 * INTERVAL;

    private final QuorumContact contact = new QuorumContact(2, 100, LEASE);
    private long round;

    @Test
    void theFirstGrantsOfAQuorumMakeIt() {
        assertThat(ask(contact)).isTrue();
        assertThat(contact.isThere()).isFalse();

        contact.granted(5, round, round * INTERVAL + 10);

        assertThat(contact.isThere()).isTrue();
    }

    @Test
    void twoHeartbeatsWithoutGrantsAreTooMany() {
        make(contact, 5);
        assertThat(ask(contact)).isTrue();
        assertThat(ask(contact)).isTrue();

        assertThat(ask(contact)).isFalse();

        assertThat(contact.isThere()).isFalse();
        assertThat(ask(contact)).as("it is lost once").isTrue();
    }

    @Test
    void itIsThereAgainWithTheNextGrant() {
        make(contact, 5);
        for (int i = 0; i < 100; i++) {
            ask(contact);
        }
        assertThat(contact.isThere()).isFalse();

        contact.granted(5, round, round * INTERVAL + 10);

        assertThat(contact.isThere()).isTrue();
    }

    @Test
    void oneFollowerIsNoQuorumOfFive() {
        QuorumContact ofFive = new QuorumContact(3, 100, LEASE);
        make(ofFive, 5);
        assertThat(ofFive.isThere()).isFalse();

        ofFive.granted(4, round, round * INTERVAL + 20);

        assertThat(ofFive.isThere()).isTrue();
    }

    @Test
    void aLeaderThatWasPausedWaitsForAnswers() {
        make(contact, 5);
        ask(contact);

        assertThat(contact.ask(++round, (round + 50) * INTERVAL)).isTrue();

        assertThat(contact.isThere()).isTrue();
    }

    @Test
    void slowAnswersAreWaitedFor() {
        QuorumContact far = new QuorumContact(2, 4 * INTERVAL, LEASE);
        for (int i = 0; i < 100; i++) {
            assertThat(ask(far)).isTrue();
            if (round > 4) {
                far.granted(5, round - 4, round * INTERVAL);
                assertThat(far.isThere()).isTrue();
            }
        }
    }

    /** Node 4 answers the second heartbeat only, and node 5 long after that the first. */
    @Test
    void oneAnswerThatTookVeryLongDoesNotHideThatNoMoreCome() {
        QuorumContact ofFive = new QuorumContact(3, 100, LEASE);
        ask(ofFive);
        ask(ofFive);
        ofFive.granted(4, 2, 2 * INTERVAL + 10);
        ofFive.granted(5, 1, 50 * INTERVAL);
        round = 50;

        for (int i = 0; i < 6; i++) {
            ask(ofFive);
        }

        assertThat(ofFive.isThere()).isFalse();
    }

    @Test
    void aLeaderThatNeedsNobodyNeverLosesIt() {
        QuorumContact alone = new QuorumContact(1, 100, LEASE);
        for (int i = 0; i < 5; i++) {
            assertThat(ask(alone)).isTrue();
            assertThat(alone.isThere()).isTrue();
        }
    }

    private boolean ask(QuorumContact asking) {
        round++;
        return asking.ask(round, round * INTERVAL);
    }

    private void make(QuorumContact asking, long follower) {
        ask(asking);
        asking.granted(follower, round, round * INTERVAL + 10);
    }
}
