package io.omnipaxos.internal.leadership.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.internal.leadership.work.WorkUnits.Kind;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test's own thread is the task. */
class WorkUnitsTest {

    private static final int LIMIT_TICKS = 30;
    private static final int GRACE_TICKS = 5;
    private static final Duration DRAIN = Duration.ofMinutes(1);

    private final StoppableCall call = new StoppableCall(Thread.currentThread(), Duration.ZERO, Duration.ZERO);
    private final AtomicLong nanos = new AtomicLong();
    private final WorkUnits units = new WorkUnits(call, nanos::get);

    @BeforeEach
    void attach() {
        units.attach();
    }

    @AfterEach
    void detach() {
        units.detach();
        call.end();
        Thread.interrupted();
    }

    @Test
    void aTransactionCountsAsLongAfterAShortRunAndUntilTheNextOneIsLikely() {
        WorkUnits.begin("batch", WorkUnits.Kind.TRANSACTION, () -> false);
        assertThat(units.isInLongTransaction()).isFalse();

        nanos.addAndGet(AdmittedWork.SHORT_RUN.toNanos());
        assertThat(units.isInLongTransaction()).isTrue();
        WorkUnits.end("batch");
        assertThat(units.isInLongTransaction()).isTrue();

        nanos.addAndGet(2 * AdmittedWork.SHORT_RUN.toNanos());
        assertThat(units.isInLongTransaction()).isFalse();
    }

    @Test
    void theInterruptFollowsTheOutermostUnit() {
        begin("transaction");
        begin("call");

        assertThat(units.interruptBetweenUnits()).isFalse();
        WorkUnits.end("call");
        assertThat(Thread.interrupted()).isFalse();

        WorkUnits.end("transaction");
        assertThat(Thread.interrupted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUnitThatBeginsAsTheInterruptArrivesIsCompleted(boolean arrived) {
        assertThat(units.interruptBetweenUnits()).isTrue();
        while (arrived && !Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }

        begin("transaction");
        assertThat(Thread.interrupted()).isFalse();

        WorkUnits.end("transaction");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aDelegatedUnitThatBeginsAfterTheStopCancelsItsTaskFirst() {
        AtomicInteger cancellations = new AtomicInteger();
        units.delegate(cancellations::incrementAndGet);
        units.beginDelegated(Kind.TRANSACTION, false, true, null).run();
        assertThat(cancellations).hasValue(0);

        units.interruptBetweenUnits();
        units.beginDelegated(Kind.TRANSACTION, false, true, null);

        assertThat(cancellations).hasValue(1);
    }

    @Test
    void aCleanupIsNotInterruptedASecondTime() {
        units.interruptBetweenUnits();
        awaitInterrupt();

        begin("transaction");
        WorkUnits.end("transaction");

        assertThat(Thread.interrupted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointIsShieldedOnlyInAHandover(boolean handover) {
        begin("transaction");
        units.interruptBetweenUnits();
        WorkUnits.end("transaction");
        units.tick(handover ? DRAIN : Duration.ZERO);

        WorkUnits.begin("put", Kind.LOG_CALL, () -> false);
        assertThat(Thread.currentThread().isInterrupted()).isNotEqualTo(handover);

        WorkUnits.end("put");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aLostLeaseInterruptsTheOpenUnit() {
        begin("transaction");
        units.interruptBetweenUnits();

        units.tick(Duration.ZERO);

        awaitInterrupt();
    }

    @Test
    void aUnitIsInterruptedInTimeForACleanup() {
        begin("transaction");
        units.interruptBetweenUnits();

        IntStream.rangeClosed(0, 10).forEach(tick -> units.tick(Duration.ofSeconds(2)));
        awaitInterrupt();
        WorkUnits.end("transaction");

        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aCheckAfterASwallowedInterruptStillEndsTheLoop() {
        begin("first");
        units.interruptBetweenUnits();
        WorkUnits.end("first");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(units.wasInterrupted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TRANSACTION, 27, 250", "TRANSACTION, 10, 80", "CALL, 27, 250", "CALL, 10, 80"})
    void aUnitOfAnyAgeUsesTheDrainTimeout(Kind kind, int drainSeconds, int lastTick) {
        Duration drain = Duration.ofSeconds(drainSeconds);
        WorkUnits.begin("unit", kind, () -> false);
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        units.interruptBetweenUnits();

        IntStream.range(0, lastTick).forEach(tick -> units.tick(drain));
        assertThat(units.wasInterrupted()).isFalse();

        assertThat(units.tick(drain)).as("cut short").isTrue();
        awaitInterrupt();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskThatChecksHasHalfASecondAfterItsUnit(boolean stoppedInUnit) {
        units.check();
        begin("transaction");
        if (stoppedInUnit) {
            units.interruptBetweenUnits();
            tick(LIMIT_TICKS);
        }
        WorkUnits.end("transaction");
        units.interruptBetweenUnits();

        tick(GRACE_TICKS);
        assertThat(units.wasInterrupted()).isFalse();

        tick(1);
        awaitInterrupt();
    }

    @Test
    void aMessageThatArrivesAsTheGracePeriodEndsIsAcknowledged() {
        units.check();
        complete("previous");
        units.interruptBetweenUnits();
        tick(GRACE_TICKS + 1);

        complete("message");
        assertThat(Thread.interrupted()).isFalse();

        units.check();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void anIdleTaskIsInterruptedAtOnce() {
        units.check();
        complete("transaction");
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(500));

        assertThat(units.interruptBetweenUnits()).isTrue();
    }

    @Test
    void theInterruptArrivesWithTheCheckAfterTheUnitAndOutlastsACheckpoint() {
        units.check();
        begin("transaction");
        units.interruptBetweenUnits();
        units.check();
        WorkUnits.end("transaction");
        assertThat(Thread.interrupted()).isFalse();

        units.check();
        WorkUnits.begin("put", Kind.LOG_CALL, () -> false);
        WorkUnits.end("put");

        assertThat(units.wasInterrupted()).isTrue();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void anInnerLoopDoesNotExtendTheGracePeriodWithoutEnd() {
        units.check();
        complete("transaction");
        units.interruptBetweenUnits();

        for (int round = 0; round <= 2 * GRACE_TICKS; round++) {
            complete("transaction");
            tick(1);
        }

        awaitInterrupt();
    }

    @Test
    void aLostLeaseLeavesNoGracePeriod() {
        units.check();
        complete("transaction");
        units.interruptBetweenUnits();

        units.tick(Duration.ZERO);

        awaitInterrupt();
    }

    @Test
    void parallelWorkersFinishTheirUnitsAndBeginNoOther() {
        units.delegate(() -> {});
        Runnable first = units.beginDelegated(Kind.TRANSACTION, false, true, null);
        Runnable second = units.beginDelegated(Kind.TRANSACTION, false, true, null);
        units.interruptBetweenUnits();

        first.run();
        assertThat(units.beginDelegated(Kind.TRANSACTION, false, true, null)).isNull();
        units.beginDelegated(Kind.TRANSACTION, true, true, null).run();
        second.run();
        tick(GRACE_TICKS);
        assertThat(units.wasInterrupted()).isFalse();

        tick(1);
        awaitInterrupt();
    }

    @Test
    void aPartOfATransactionBeginsOnlyWhileThatTransactionIsOpen() {
        Runnable transaction = stopInDelegatedTransaction();

        assertThat(beginPartOf(null)).as("another worker").isNull();
        beginPartOf(transaction).run();
        transaction.run();

        assertThat(beginPartOf(transaction)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"27, 220, 250", "10, 50, 80", "4, 10, 20"})
    void thePartsOfATransactionStopInTimeToFinishBeforeItIsCutShort(int drainSeconds, int lastTick, int cutAfter) {
        Runnable transaction = stopInDelegatedTransaction();
        Duration drain = Duration.ofSeconds(drainSeconds);
        beginPartOf(transaction).run();

        IntStream.range(0, lastTick).forEach(tick -> units.tick(drain));
        assertThat(beginPartOf(transaction)).isNotNull();
        units.tick(drain);

        assertThat(beginPartOf(transaction)).isNull();
        IntStream.range(lastTick + 1, cutAfter).forEach(tick -> units.tick(drain));
        assertThat(units.wasInterrupted()).isFalse();
        assertThat(units.tick(drain)).as("cut short").isTrue();
    }

    @Test
    void aUnitWhoseEndWasNotReportedDoesNotHideTheNextOne() {
        WorkUnits.begin("failed", Kind.TRANSACTION, () -> true);
        begin("transaction");
        units.interruptBetweenUnits();

        WorkUnits.end("transaction");

        assertThat(Thread.interrupted()).isTrue();
    }

    private Runnable stopInDelegatedTransaction() {
        units.delegate(() -> {});
        Runnable transaction = units.beginDelegated(Kind.TRANSACTION, false, true, null);
        units.interruptBetweenUnits();
        return transaction;
    }

    private Runnable beginPartOf(Runnable transaction) {
        return units.beginDelegated(Kind.TRANSACTION, false, true, transaction);
    }

    private static void begin(String unit) {
        WorkUnits.begin(unit, Kind.TRANSACTION, () -> false);
    }

    private static void complete(String unit) {
        begin(unit);
        WorkUnits.end(unit);
    }

    private void tick(int count) {
        IntStream.range(0, count).forEach(tick -> units.tick(DRAIN));
    }

    private static void awaitInterrupt() {
        assertThatThrownBy(() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES))
                .isInstanceOf(InterruptedException.class);
    }
}
