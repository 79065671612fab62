package io.omnipaxos.internal.jdbc.fencing.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.jdbc.fencing.protocol.FencingSettings;
import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.internal.jdbc.fencing.protocol.LockState;
import io.omnipaxos.internal.jdbc.fencing.protocol.Resource;
import io.omnipaxos.leadership.LeaseState;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test calls the checks itself, with its own clock. */
class OpenTransactionsTests {

    private final AtomicReference<LeaseState> state = new AtomicReference<>(LeaseState.HELD);
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final AtomicInteger aborts = new AtomicInteger();
    private final OpenTransactions open = new OpenTransactions(task -> {}, Runnable::run);
    private final OpenTransactions.Entry entry = open.entry(() -> true, aborts::incrementAndGet);

    @AfterEach
    void release() {
        entry.release();
    }

    @Test
    void formerLeaderHasTenSecondsToCommit() {
        entry.watch(grant(Resource.Kind.LEADER), false);
        assertThat(abortsAt(100)).isZero();

        state.set(LeaseState.ENDED);

        assertThat(abortsAt(200, 209)).isZero();
        assertThat(abortsAt(210, 211)).isOne();
        assertThat(entry.refusal()).hasMessageContaining("has ended");
    }

    @Test
    void eachSuspensionMayLastFortyFiveSeconds() {
        entry.watch(grant(Resource.Kind.LOCK), false);
        state.set(LeaseState.SUSPENDED);
        assertThat(abortsBetween(0, 44)).isZero();
        state.set(LeaseState.HELD);
        assertThat(abortsAt(45)).isZero();

        state.set(LeaseState.SUSPENDED);

        assertThat(abortsBetween(100, 144)).isZero();
        assertThat(abortsBetween(144, 145)).isOne();
    }

    @Test
    void pausesOfTheProcessLeaveASuspendedLockTimeToResume() {
        entry.watch(grant(Resource.Kind.LOCK), false);
        state.set(LeaseState.SUSPENDED);

        assertThat(abortsAt(0, 8, 16, 24, 32, 40, 48, 56, 600)).isZero();
        assertThat(abortsBetween(600, 645)).isOne();
    }

    @Test
    void suspensionAlsoEndsInAProcessThatKeepsPausing() {
        entry.watch(grant(Resource.Kind.LOCK), false);
        state.set(LeaseState.SUSPENDED);

        assertThat(abortsAt(LongStream.rangeClosed(0, 90).map(step -> 8 * step).toArray()))
                .isOne();
    }

    @Test
    void pausesCountOnceTheGrantHasEnded() {
        entry.watch(grant(Resource.Kind.LEADER), false);
        state.set(LeaseState.SUSPENDED);
        assertThat(abortsAt(0, 60)).isZero();

        state.set(LeaseState.ENDED);

        assertThat(abortsAt(60)).isOne();
    }

    @Test
    void joinedTransactionOutlastsItsCallUntilTheLockEndsInTheLog() {
        Grant grant = grant(Resource.Kind.LOCK);
        entry.watch(grant, true);
        grant.callEnded();
        state.set(LeaseState.ENDED);
        assertThat(abortsAt(0, 100)).isZero();

        hasEnded.set(true);

        assertThat(abortsAt(200, 201)).isOne();
    }

    @Test
    void joinedTransactionAlsoOutlastsACallThatEndsDuringASuspension() {
        Grant grant = grant(Resource.Kind.LOCK);
        entry.watch(grant, true);
        state.set(LeaseState.SUSPENDED);
        grant.callEnded();
        state.set(LeaseState.ENDED);
        assertThat(abortsAt(0, 100)).isZero();

        hasEnded.set(true);

        assertThat(abortsAt(200, 201)).isOne();
    }

    @Test
    void lazyConnectionIsAbortedOnceItHasATarget() {
        AtomicBoolean isConnected = new AtomicBoolean();
        open.entry(isConnected::get, aborts::incrementAndGet).watch(grant(Resource.Kind.LOCK), false);
        state.set(LeaseState.ENDED);
        assertThat(abortsAt(0, 100)).isZero();

        isConnected.set(true);

        assertThat(abortsAt(101, 102)).isOne();
    }

    @Test
    void releasedConnectionIsNotAborted() {
        entry.watch(grant(Resource.Kind.LOCK), false);
        state.set(LeaseState.ENDED);
        assertThat(abortsAt(0)).isZero();

        entry.release();

        assertThat(abortsAt(100)).isZero();
    }

    @Test
    void closingEndsOnlyTransactionsWithoutAGrantAndAtOnce() {
        entry.watch(grant(Resource.Kind.LEADER), false);
        open.close();
        assertThat(aborts).hasValue(0);

        state.set(LeaseState.ENDED);
        open.close();

        assertThat(aborts).hasValue(1);
    }

    /** Checks as often as a running process does. */
    private int abortsBetween(long firstSecond, long lastSecond) {
        for (long millis = firstSecond * 1000; millis <= lastSecond * 1000; millis += 250) {
            open.check(Duration.ofMillis(millis).toNanos());
        }
        return aborts.get();
    }

    private int abortsAt(long... seconds) {
        for (long second : seconds) {
            open.check(Duration.ofSeconds(second).toNanos());
        }
        return aborts.get();
    }

    private Grant grant(Resource.Kind kind) {
        FencingSettings settings = new FencingSettings(
                "app",
                null,
                () -> "app",
                false,
                FencingSettings.DEFAULT_TABLE,
                url -> false,
                () -> false,
                () -> false,
                token -> hasEnded.get(),
                LockState.of(token -> hasEnded.get()));
        return new Grant(settings, Resource.of("app", kind, ""), 1, state::get, null, true);
    }
}
