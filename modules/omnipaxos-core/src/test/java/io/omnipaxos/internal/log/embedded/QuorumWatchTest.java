package io.omnipaxos.internal.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.LearningMessage.Introduction;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QuorumWatchTest {

    private static final long SECOND = 1_000_000_000;

    private final QuorumWatch watch = new QuorumWatch(1, Duration.ofMillis(500));

    @Test
    void onlyAPeerThatAsksWithoutVotingLacksAVote() {
        watch.received(2, new Vote(1, true, false), 0);
        watch.received(3, new Introduction(new UUID(1, 2)), 9 * SECOND);

        assertThat(watch.lacksVote(2, true, 10 * SECOND))
                .as("a peer that has stalled")
                .isFalse();
        assertThat(watch.lacksVote(3, true, 10 * SECOND)).isTrue();

        watch.received(3, new Vote(1, true, false), 10 * SECOND);
        assertThat(watch.lacksVote(3, true, 10 * SECOND)).isFalse();
    }
}
