package io.omnipaxos.internal.protocol.replication;

import static io.omnipaxos.internal.protocol.replication.CatchUpTest.ALL;
import static io.omnipaxos.replica.ReplicaFixture.RESEND_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LearningMessage.Ahead;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.replica.ReplicaFixture;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 2 of two has nothing; node 1 has a snapshot of three pieces, and entries after it. */
class LearnerTest {

    private final ReplicaFixture source = CatchUpTest.source(1, 2);
    private final ReplicaFixture node = ReplicaFixture.of(2, 2).start();
    private final Deque<Answer> onTheWay = new ArrayDeque<>();

    /** A message that arrives once so many tenths of a tick have passed. */
    private record Answer(int atTenth, LearningMessage message) {}

    /** Each piece costs one round trip, but for the first, which is asked for until the way is known. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 49, 51, 69, 71, 75, 79, 81, 99, 101, 120, 199, 300})
    void whatTakesLongerThanAnAnswerIsWaitedForArrivesAllTheSame(int roundTripTenths) {
        assertArrives(roundTripTenths, 10 * roundTripTenths + 4 * RESEND_TICKS * 10);
    }

    /** Ticks are too coarse then to measure an answer. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5, 8, 9, 10, 11, 15, 18, 19, 21})
    void soItDoesWhereAnAnswerIsWaitedForOneTick(int roundTripTenths) {
        node.resendTicks = 1;
        node.restart();

        assertArrives(roundTripTenths, 10 * roundTripTenths + 100);
    }

    private void assertArrives(int roundTripTenths, int atMost) {
        node.receive(1, new Ahead(ALL.length));
        answerAt(roundTripTenths);
        int tenths = 0;
        while (node.decidedIndex() < ALL.length && tenths < atMost) {
            tenths++;
            if (tenths % 10 == 0) {
                node.tick();
                answerAt(tenths + roundTripTenths);
            }
            while (!onTheWay.isEmpty() && onTheWay.getFirst().atTenth() <= tenths) {
                node.receive(1, onTheWay.removeFirst().message());
                answerAt(tenths + roundTripTenths);
            }
        }

        assertThat(node.decidedIndex()).as("after %d tenths of a tick", tenths).isEqualTo(ALL.length);
    }

    private void answerAt(int tenth) {
        for (Fetch asked : node.sentTo(1, Fetch.class)) {
            source.receive(2, asked);
            onTheWay.add(new Answer(tenth, source.lastSentTo(2, LearningMessage.class)));
        }
        node.forget();
    }
}
