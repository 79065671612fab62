package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What concurrent writes cost, in statements and virtual time. */
@QuietNodes
@Tag("component")
class WritePacingTest {

    private static final long MILLISECOND = SECOND / 1000;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private int commands = 100_000;

    @AfterEach
    void noViolations() {
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void callersThatAppendAgainAndAgainShareTheirRows() {
        Instance replica = start(MILLISECOND / 2);

        for (int caller = 1; caller <= 4; caller++) {
            appendRepeatedly(replica, caller * MILLISECOND / 10, 25);
        }
        cluster.time.pass(100 * MILLISECOND);

        assertThat(replica.applied.cardinality()).isEqualTo(100);
        assertThat(replica.statements).isLessThanOrEqualTo(2 * 27);
    }

    @Test
    void singleCallerIsNotDelayed() {
        Instance replica = start(MILLISECOND / 2);

        appendRepeatedly(replica, 0, 25);
        cluster.time.pass(25 * 2 * MILLISECOND);

        assertThat(replica.applied.cardinality()).isEqualTo(25);
    }

    @Test
    void laterRowThatAReadBackFindsCausesNoRenewal() {
        Instance other = start(0);
        Instance writer = start(MILLISECOND);

        int own = writer.append();
        cluster.time.after(2 * MILLISECOND, other::append);
        cluster.time.pass(20 * MILLISECOND);

        assertThat(writer.applied.stream()).containsExactly(own);
        assertThat(writer.statements).isEqualTo(2);
        cluster.time.pass(SECOND / 2);
        assertThat(writer.applied.cardinality()).isEqualTo(2);
    }

    @Test
    void writerThatKeepsLosingBacksOffAndThenAsksForAPause() {
        Instance busy = start(0);
        Instance loser = start(MILLISECOND / 2);
        for (int millis = 0; millis < 1000; millis++) {
            cluster.time.after(millis * MILLISECOND / 2, busy::append);
        }

        int command = loser.append();
        cluster.time.pass(350 * MILLISECOND);

        assertThat(cluster.acknowledged.get(command)).isTrue();
        assertThat(loser.statements).isLessThan(70);
    }

    @Test
    void writerThatKeepsGivingWayAsksForAPauseItself() {
        WritePacing pacing = new WritePacing(50 * MILLISECOND, () -> 0);
        for (long now = 0; now < SECOND; now += 100 * MILLISECOND) {
            boolean unused = pacing.lost(now, MILLISECOND);
            pacing.pause(now);
        }
        assertThat(pacing.isStarving()).isFalse();

        boolean unused = pacing.lost(SECOND, MILLISECOND);
        pacing.pause(SECOND);

        assertThat(pacing.needsPause()).isTrue();
        assertThat(pacing.delay(SECOND, 1)).isZero();
        pacing.won(SECOND, MILLISECOND, 1);
        unused = pacing.lost(2 * SECOND, MILLISECOND);
        assertThat(pacing.isStarving()).isFalse();
    }

    @Test
    void backOffShrinksWithEachAppendedRow() {
        WritePacing pacing = new WritePacing(50 * MILLISECOND, () -> 99 * MILLISECOND);
        for (int loss = 0; loss < 20; loss++) {
            boolean unused = pacing.lost(0, MILLISECOND);
        }
        assertThat(pacing.delay(0, 1)).isEqualTo(99 * MILLISECOND);

        for (int row = 0; row < 20; row++) {
            pacing.won(SECOND, MILLISECOND, 1);
        }

        assertThat(pacing.lost(SECOND, MILLISECOND)).isFalse();
        assertThat(pacing.lost(SECOND, MILLISECOND)).isFalse();
        assertThat(pacing.delay(SECOND, 1)).isZero();
    }

    private Instance start(long latencyNanos) {
        Instance replica = cluster.start(0);
        cluster.time.pass(2150 * MILLISECOND);
        replica.latencyNanos = latencyNanos;
        replica.statements = 0;
        return replica;
    }

    private void appendRepeatedly(Instance replica, long pauseNanos, int times) {
        if (times > 0) {
            cluster.time.after(pauseNanos, () -> {
                Future<?> unused = replica.node
                        .append(ByteBuffer.allocate(4).putInt(commands++).array())
                        .thenRun(() -> appendRepeatedly(replica, pauseNanos, times - 1));
            });
        }
    }
}
