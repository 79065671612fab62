package io.omnipaxos.internal.spring.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FirstLeaderTests {

    private static final Duration LONG = Duration.ofDays(1);

    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void waitsUntilThereIsOneAndThenNeverAgain() {
        FirstLeader first = new FirstLeader(() -> asked.incrementAndGet() == 3);
        first.starting();
        first.standing();

        first.await(LONG);
        first.await(LONG);

        assertThat(asked).hasValue(3);
    }

    @Test
    void waitsForNobodyBeforeTheStart() {
        new FirstLeader(() -> asked.incrementAndGet() == 3).await(LONG);

        assertThat(asked).hasValue(0);
    }

    /** It would wait for itself: the node stands only after this thread has started everything else. */
    @Test
    void theThreadThatStartsTheNodeDoesNotWaitBeforeTheNodeStands() {
        FirstLeader first = new FirstLeader(() -> asked.incrementAndGet() == 3);
        first.starting();

        first.await(LONG);
        assertThat(asked).hasValue(0);

        CompletableFuture.runAsync(() -> first.await(LONG)).join();
        assertThat(asked).hasValue(3);
    }

    @Test
    void givesUpOnceTheTimeIsOver() {
        FirstLeader first = new FirstLeader(() -> asked.incrementAndGet() < 0);
        first.starting();
        first.standing();

        first.await(Duration.ZERO);
        int askedAtFirst = asked.get();
        first.await(LONG);

        assertThat(asked).hasValue(askedAtFirst);
    }

    @Test
    void theEndOfTheNodeEndsTheWait() {
        FirstLeader[] first = new FirstLeader[1];
        first[0] = new FirstLeader(() -> {
            first[0].end();
            return false;
        });
        first[0].starting();
        first[0].standing();

        first[0].await(LONG);

        assertThat(asked).hasValue(0);
    }
}
