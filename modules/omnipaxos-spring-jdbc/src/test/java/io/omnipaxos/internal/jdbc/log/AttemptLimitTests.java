package io.omnipaxos.internal.jdbc.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AttemptLimitTests {

    private final AttemptLimit limit = new AttemptLimit(Duration.ofNanos(1));

    private long startedBetween(long from, long to) {
        return LongStream.range(from, to).filter(limit::tryStart).count();
    }

    @Test
    void attemptsThatNeverEndOnlySlowFurtherOnesDown() {
        assertThat(startedBetween(0, 8)).isEqualTo(8);
        assertThat(startedBetween(8, 38)).isEqualTo(10);
    }

    @Test
    void pendingAttemptsAreBounded() {
        assertThat(startedBetween(0, 10_000)).isEqualTo(256);

        limit.ended();

        assertThat(startedBetween(10_000, 20_000)).isOne();
    }
}
