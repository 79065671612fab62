package io.omnipaxos.internal.protocol.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.message.ReplicationMessage.Nonce;
import org.junit.jupiter.api.Test;

class ProgressTest {

    private static final Nonce NONCE = new Nonce(1, 1);

    private final Progress progress = new Progress();

    @Test
    void entriesAreNotSentBeforeTheSynchronization() {
        assertSendingFails("PREPARING");
        progress.promised();
        assertSendingFails("CATCHING_UP");
    }

    @Test
    void messagesInFlightAreLimited() {
        progress.synchronised(NONCE, 1, 0, 1);
        while (progress.mayHaveMoreInFlight()) {
            progress.sent(progress.nextIndex(), 0, 1);
        }

        assertSendingFails("16 messages in flight");
    }

    @Test
    void lateAcknowledgementDoesNotConfirmASynchronizationThatMayBeLost() {
        progress.synchronised(NONCE, 5, 0, 1);
        progress.saidNothingAt(2);

        assertThat(progress.accepted(3)).isTrue();
        assertThat(progress.isInStepSince(NONCE)).isFalse();
    }

    private void assertSendingFails(String message) {
        assertThatIllegalStateException()
                .isThrownBy(() -> progress.sent(100, 0, 1))
                .withMessageContaining(message);
    }
}
