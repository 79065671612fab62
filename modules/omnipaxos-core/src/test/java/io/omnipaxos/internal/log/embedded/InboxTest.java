package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.message.ElectionMessage.HeartbeatRequest;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage.Accepted;
import io.omnipaxos.replica.Input;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxTest {

    private static final ClockReading AT = new ClockReading(0, 0);

    private final Inbox inbox = new Inbox();

    @Test
    void heartbeatsOvertakeLogMessagesDuringAWrite() {
        Input.Received heartbeat = received(new HeartbeatRequest(1, 1));
        inbox.offer(accepted(1));
        inbox.offer(heartbeat);

        assertThat(drain(true)).containsExactly(heartbeat);
        inbox.offer(accepted(2));
        assertThat(drain(false)).containsExactly(accepted(1), accepted(2));
    }

    @Test
    void aStalledWriteBoundsPostponedMessagesButKeepsOwnInputs() {
        for (int index = 0; index < 2 * Inbox.MAX_MESSAGES; index++) {
            assertThat(inbox.offer(accepted(index))).isTrue();
            assertThat(drain(true)).isEmpty();
        }
        Input snapshot = new Input.SnapshotTaken(1, AT);
        inbox.add(snapshot);
        assertThat(drain(true)).isEmpty();

        assertThat(drain(false)).hasSize(Inbox.MAX_POSTPONED + 1).endsWith(snapshot);
    }

    private List<Input> drain(boolean writing) {
        List<Input> inputs = new ArrayList<>();
        do {
            inbox.drainTo(inputs, writing);
        } while (inbox.hasMore(writing));
        return inputs;
    }

    private static Input.Received accepted(long index) {
        return received(new Accepted(new Ballot(1, 1, 0, 1), index));
    }

    private static Input.Received received(Message message) {
        return new Input.Received(new Envelope("test", 1, 2, 1, message), AT);
    }
}
