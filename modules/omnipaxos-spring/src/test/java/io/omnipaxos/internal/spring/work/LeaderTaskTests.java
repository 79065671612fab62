package io.omnipaxos.internal.spring.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.leadership.tenure.CallbackQueue;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.node.ComponentProblem.Kind;
import io.omnipaxos.internal.spring.work.TaskStatus.State;
import io.omnipaxos.spring.FakeLeadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class LeaderTaskTests {

    private final FakeLeadership leadership = new FakeLeadership().lead(5);
    private final BlockingQueue<Timer> timers = new LinkedBlockingQueue<>();
    private final List<Runnable> recoveries = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final LeaderTask task = new LeaderTask("relay", "", this::later);

    private record Timer(long millis, Runnable action) {}

    @AfterEach
    void close() {
        task.stop();
        release.complete(null);
    }

    @Test
    void restartsWithAGrowingDelayUpToALimit() throws InterruptedException {
        start(5, () -> {
            throw new IllegalStateException("account 17");
        });

        assertThat(fire(7)).containsExactly(500L, 1000L, 2000L, 4000L, 8000L, 10_000L, 10_000L);
        assertThat(task.status().problem().message())
                .contains("relay", "IllegalStateException")
                .doesNotContain("account");
    }

    @Test
    void aStableAttemptEndsTheProblem() throws InterruptedException {
        start(5, () -> tokens.size() > 3 ? release.get() : null);
        fire(3);
        assertThat(task.status().problem().kind()).isEqualTo(Kind.FAILING_TASK);

        recoveries.forEach(Runnable::run);

        assertThat(task.status().problem()).isNull();
        assertThat(task.status().totalFailures()).isEqualTo(3);
    }

    @Test
    void theDelayOutlastsATerm() throws InterruptedException {
        start(5, () -> null);
        await().until(() -> task.status().state() == State.RESTARTING);

        leadership.lead(6);
        start(6, () -> null);

        task.settled().join();
        assertThat(tokens).containsExactly(5L);
        assertThat(fire(2)).containsExactly(500L, 1000L);
    }

    @Test
    void aStopCancelsTheRestart() throws InterruptedException {
        start(5, () -> null);
        await().until(() -> task.status().state() == State.RESTARTING);

        task.stop();
        fire(1);

        task.settled().join();
        assertThat(task.status().state()).isEqualTo(State.STANDBY);
        assertThat(tokens).containsExactly(5L);
    }

    @Test
    void theNextTermWaitsForAnAttemptThatIgnoresItsInterrupt() throws InterruptedException {
        start(5, release::join);
        task.settled().join();

        leadership.lead(6);
        start(6, release::join);
        fire(30);
        assertThat(task.status().problem()).isNull();
        fire(1);

        assertThat(task.status().problem().kind()).isEqualTo(Kind.STUCK_TASK);
        assertThat(task.status().fencingToken()).isEqualTo(5);
        release.complete(null);
        await().untilAsserted(() -> assertThat(tokens).containsExactly(5L, 6L));
    }

    @Test
    void aSwallowedInterruptIsRepeated() throws InterruptedException {
        CountDownLatch swallowed = new CountDownLatch(1);
        start(5, () -> {
            try {
                return release.get();
            } catch (InterruptedException first) {
                swallowed.countDown();
                return release.get();
            }
        });
        task.settled().join();
        task.stop();
        swallowed.await();
        fire(31);

        await().until(() -> task.status().state() == State.STANDBY);
        assertThat(task.status().totalFailures()).isZero();
    }

    @Test
    void neverRunsWithAnotherTokenThanThatOfItsTerm() throws InterruptedException {
        start(4, release::get);

        fire(2);

        assertThat(tokens).isEmpty();
        assertThat(task.status().totalFailures()).isZero();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theExceptionOfAStoppedTaskIsLoggedInOneLine(CapturedOutput output) {
        start(5, () -> {
            try {
                return release.get();
            } catch (InterruptedException stop) {
                throw new IllegalStateException("first\nsecond");
            }
        });
        task.settled().join();

        task.stop();
        task.settled().join();

        assertThat(output.getAll().lines()).anyMatch(line -> line.matches(".*has stopped with.*first.+second"));
    }

    private void start(long token, Continuation method) {
        task.start(CallbackQueue.currentTerm(), leadership, token, () -> {
            tokens.add(leadership.fencingToken());
            return method.proceed();
        });
    }

    private void later(Duration delay, Runnable action) {
        if (delay.toMinutes() > 0) {
            recoveries.add(action);
        } else {
            timers.add(new Timer(delay.toMillis(), action));
        }
    }

    private List<Long> fire(int count) throws InterruptedException {
        List<Long> delays = new ArrayList<>();
        while (delays.size() < count) {
            Timer next = timers.poll(1, TimeUnit.MINUTES);
            delays.add(next.millis());
            next.action().run();
        }
        return delays;
    }
}
