package io.omnipaxos.internal.leadership.tenure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.tenure.CallbackStep.Kind;
import io.omnipaxos.internal.spring.callback.LeadershipCallbacks;
import io.omnipaxos.internal.spring.scope.TenureScope;
import io.omnipaxos.internal.spring.work.LeaderTask;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.internal.spring.work.TaskStatus.State;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.observation.Activities;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** The application's events, delivered through queues whose threads and time the test controls. */
class QueuedCallbackTests {

    private final BlockingQueue<Runnable> ticks = new LinkedBlockingQueue<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> firstElection = new CompletableFuture<>();
    private final LeadershipCallbacks callbacks = new LeadershipCallbacks(
            FakeLeadership::new,
            this::publish,
            Runnable::run,
            () -> Activities.UNOBSERVED,
            new TenureScope(FakeLeadership::new));

    @AfterEach
    void release() {
        firstElection.complete(null);
    }

    @Test
    void theRevocationOfAStoppedNodePrecedesTheElectionOfItsReplacement() {
        release();
        List<Runnable> slowThread = new ArrayList<>();
        CallbackQueue stopped = queue(slowThread::add);
        elect(stopped, 1);
        stopped.drain();
        revoke(stopped, 1);

        elect(queue(Runnable::run), 2);
        slowThread.forEach(Runnable::run);

        assertThat(events).containsExactly("+1", "-1", "+2");
    }

    @Test
    void aStuckListenerNeitherSuppressesNorRevokesLaterTerms() {
        CallbackQueue queue = queue(new SimpleAsyncTaskExecutor());
        elect(queue, 1);
        await().until(() -> !events.isEmpty());
        revoke(queue, 1);
        IntStream.range(0, 20).forEach(tick -> ticks.remove().run());

        elect(queue, 2);
        revoke(queue, 2);
        elect(queue, 3);
        queue.drain();
        release();
        await().until(() -> queue.threads().isEmpty());

        assertThat(events).containsExactly("+1", "-1", "+2", "-2", "+3");
    }

    @Test
    void aTaskFollowsATenureThatResumesBehindAnOverdueCallback() {
        LeaderTasks tasks = new LeaderTasks();
        LeaderTask task = tasks.declare("relay", "");
        CallbackQueue queue = queue(new SimpleAsyncTaskExecutor());
        Runnable start = () -> task.start(
                CallbackQueue.currentTerm(), new FakeLeadership().lead(1), 1, () -> new CompletableFuture<>().get());
        queue.add(List.of(new CallbackStep(Kind.ELECTED, task, "task", start)));
        elect(queue, 1);
        await().until(() -> !events.isEmpty());

        for (int pause = 0; pause < 2; pause++) {
            suspend(queue, task);
            resume(queue, task);
            assertThat(task.status().state()).isEqualTo(State.RUNNING);
        }
        suspend(queue, task);
        tasks.release(task);
        resume(queue, task);

        assertThat(task.status().state()).isEqualTo(State.STANDBY);
        assertThat(events).containsExactly("+1");
    }

    private void suspend(CallbackQueue queue, LeaderTask task) {
        queue.endTerm(List.of(new CallbackStep(Kind.REVOKED, task, "revoked", () -> {})));
        task.settled().join();
        assertThat(task.status().state()).isEqualTo(State.STANDBY);
    }

    private void resume(CallbackQueue queue, LeaderTask task) {
        queue.resumeTenure();
        IntStream.range(0, 10).forEach(tick -> ticks.remove().run());
        task.settled().join();
    }

    private void publish(Object event) {
        if (event instanceof LeaderRevokedEvent revoked) {
            events.add("-" + revoked.tenure().fencingToken());
        } else if (event instanceof LeaderElectedEvent elected) {
            events.add("+" + elected.tenure().fencingToken());
            if (elected.tenure().fencingToken() == 1) {
                firstElection.join();
            }
        }
    }

    private CallbackQueue queue(Executor executor) {
        return new CallbackQueue(executor, ticks::add, Duration.ofSeconds(1), new LeadershipLog(""), null);
    }

    private void elect(CallbackQueue queue, long token) {
        queue.add(
                List.of(new CallbackStep(Kind.ELECTED, callbacks, "elected", () -> callbacks.elected(tenure(token)))));
    }

    private void revoke(CallbackQueue queue, long token) {
        queue.endTerm(List.of(
                new CallbackStep(Kind.REVOKED, callbacks, "revoked", () -> callbacks.revoked(tenure(token), "lost"))));
        queue.endTenure();
    }

    private static Tenure tenure(long token) {
        return new Tenure(new Ballot(1, token, 0, 1), token);
    }
}
