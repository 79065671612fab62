package io.omnipaxos.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.AppendException.Outcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingReadsTest {

    private static final long TIMEOUT = 1000;
    private static final long RESEND = 100;
    private static final long GRACE = 300;

    private final PendingReads reads = new PendingReads(10, TIMEOUT, RESEND, GRACE, Runnable::run);

    @Test
    void readsThatBeginBeforeTheLeaderIsAskedShareAQuestion() {
        PendingReads.Registered first = reads.register(0);
        PendingReads.Registered second = reads.register(0);
        long asked = reads.ask(0);
        PendingReads.Registered later = reads.register(0);

        assertThat(first.isFirst()).isTrue();
        assertThat(second.isFirst()).isFalse();
        assertThat(later.isFirst()).isTrue();
        reads.answered(asked, 5, 1);
        reads.appliedThrough(5);
        assertThat(first.future()).isCompletedWithValue(5L);
        assertThat(second.future()).isCompletedWithValue(5L);
        assertThat(later.future()).isNotDone();
    }

    @Test
    void whatTheLeaderNamedMustBeAppliedFirst() {
        CompletableFuture<Long> read = reads.register(0).future();
        reads.answered(reads.ask(0), 5, 1);

        reads.appliedThrough(4);
        assertThat(read).isNotDone();

        reads.appliedThrough(6);
        assertThat(read).isCompletedWithValue(6L);
    }

    @Test
    void theAnswerToALaterQuestionIsOneToThoseBeforeIt() {
        CompletableFuture<Long> lost = reads.register(0).future();
        long first = reads.ask(0);
        CompletableFuture<Long> read = reads.register(1).future();
        long second = reads.ask(1);

        assertThat(reads.due(RESEND)).isEqualTo(second).isGreaterThan(first);
        reads.answered(second, 5, RESEND);
        reads.appliedThrough(5);

        assertThat(lost).isCompletedWithValue(5L);
        assertThat(read).isCompletedWithValue(5L);
        assertThat(reads.due(2 * RESEND)).isZero();
    }

    @Test
    void whoFindsNoLeaderAsksAgainUntilItsGraceIsOver() {
        CompletableFuture<Long> read = reads.register(0).future();
        long asked = reads.ask(0);

        reads.answered(asked, -1, GRACE - 1);
        assertThat(read).isNotDone();
        assertThat(reads.due(GRACE - 1)).isEqualTo(asked);

        reads.answered(asked, -1, GRACE);
        assertThat(read).isCompletedExceptionally();
        assertThat(read.handle((index, failure) -> ((AppendException) failure).outcome()))
                .isCompletedWithValue(Outcome.NO_LEADER);
    }

    @Test
    void readsThatEndedLeaveRoomForOthers() {
        for (int i = 0; i < 10; i++) {
            reads.register(0);
        }
        reads.answered(reads.ask(0), 5, 0);

        reads.expire(TIMEOUT);

        assertThat(reads.register(TIMEOUT).isFirst()).isTrue();
    }
}
