package io.omnipaxos.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test's own thread is the task. */
class WorkUnitsTest {

    private static final int BLOCKED_TICKS = 30;
    private static final Duration DRAIN = Duration.ofMinutes(1);

    private final StoppableCall call = new StoppableCall(Thread.currentThread(), Duration.ZERO, Duration.ZERO);
    private final WorkUnits units = new WorkUnits(call);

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
        WorkUnits.delegate(cancellations::incrementAndGet);
        units.beginDelegated().run();
        assertThat(cancellations).hasValue(0);

        units.interruptBetweenUnits();
        units.beginDelegated();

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

        WorkUnits.beginLogCall("put");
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
    void aFirstUnitIsInterruptedAfterThreeSeconds() {
        WorkUnits.beginLogCall("checkpoint");
        WorkUnits.end("checkpoint");
        begin("loop");
        units.interruptBetweenUnits();

        tick(BLOCKED_TICKS - 1);
        assertThat(units.interruptBetweenUnits()).isFalse();

        tick(1);
        awaitInterrupt();
    }

    @Test
    void aLaterUnitIsInterruptedOnlyOnceItMakesNoProgress() {
        begin("first");
        WorkUnits.end("first");
        begin("second");
        units.interruptBetweenUnits();

        // The ticks themselves use this thread's processor time.
        for (int tick = 0; tick < 2 * BLOCKED_TICKS; tick++) {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() == before) {
                Thread.onSpinWait();
            }
            tick(1);
        }
        assertThat(units.interruptBetweenUnits()).isFalse();

        CompletableFuture<Void> unused = CompletableFuture.runAsync(() -> {
            while (!units.interruptBetweenUnits()) {
                tick(1);
            }
        });
        awaitInterrupt();
    }

    @Test
    void aUnitWhoseEndWasNotReportedDoesNotHideTheNextOne() {
        WorkUnits.begin("failed", () -> true);
        begin("transaction");
        units.interruptBetweenUnits();

        WorkUnits.end("transaction");

        assertThat(Thread.interrupted()).isTrue();
    }

    private static void begin(String unit) {
        WorkUnits.begin(unit, () -> false);
    }

    private void tick(int count) {
        IntStream.range(0, count).forEach(tick -> units.tick(DRAIN));
    }

    private static void awaitInterrupt() {
        assertThatThrownBy(() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES))
                .isInstanceOf(InterruptedException.class);
    }
}
