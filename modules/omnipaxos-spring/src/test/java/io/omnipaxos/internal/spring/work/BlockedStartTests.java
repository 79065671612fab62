package io.omnipaxos.internal.spring.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.tenure.ManualCallbacks;
import io.omnipaxos.internal.spring.node.ComponentProblem;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

class BlockedStartTests {

    private static final Tenure TENURE = new Tenure(new Ballot(1, 1, 0, 1), 5);

    private final Executor threads = new SimpleAsyncTaskExecutor();
    private final CompletableFuture<Void> connecting = new CompletableFuture<>();
    private final CompletableFuture<Void> connected = new CompletableFuture<>();
    private final AtomicBoolean polls = new AtomicBoolean();
    private final AtomicBoolean feeds = new AtomicBoolean();

    @AfterEach
    void release() {
        connected.complete(null);
    }

    @Test
    void otherMembersFollowTheLeadershipAndTheLateOneStopsWhenItHasStarted() {
        LifecycleGroup group = new LifecycleGroup("", FakeLeadership::new, () -> true, threads);
        group.add(member("poller", 1, polls, () -> {}));
        group.add(member("feed", 2, feeds, this::connect));
        CompletableFuture<Void> started = CompletableFuture.runAsync(() -> group.elected(TENURE), threads);
        connecting.join();

        assertThat(CompletableFuture.runAsync(() -> listenerOf(group).revoked(TENURE, "lost"), threads))
                .succeedsWithin(Duration.ofMinutes(1));
        assertThat(polls).isFalse();
        assertThat(group.problems().map(ComponentProblem::description)).containsExactly("The start of feed");
        group.elected(TENURE);
        assertThat(polls).isTrue();
        listenerOf(group).revoked(TENURE, "lost");
        connected.complete(null);
        started.join();

        await().untilFalse(feeds);
        assertThat(group.problems()).isEmpty();
    }

    @Test
    void aStartThatOutlastsTheLimitIsInterruptedAndThenStopped() {
        AtomicBoolean interrupted = new AtomicBoolean();
        Runnable loop = () -> {
            connect();
            interrupted.set(Thread.currentThread().isInterrupted());
        };
        CompletableFuture<Void> disconnected = new CompletableFuture<>();
        Runnable slowStop = () -> {
            if (connected.complete(null)) {
                disconnected.join();
            }
        };
        GroupMember feed = new GroupMember("feed", 0, loop, slowStop, () -> true, () -> false);
        MemberControl control =
                new MemberControl(new MemberRestarts(feed, threads, Duration.ofMinutes(1)), Duration.ZERO);
        threads.execute(() -> control.check(() -> true));
        connecting.join();

        CompletableFuture<Void> unused = control.stop(() -> false);

        await().untilTrue(interrupted);
        assertThat(control.isStoppingLate()).isTrue();
        disconnected.complete(null);
        await().until(() -> !control.isStoppingLate());
    }

    @Test
    void aStartIsNotInterruptedUntilATenureThatHasResumedEnds() {
        AtomicBoolean interrupted = new AtomicBoolean();
        Runnable start = () -> {
            connect();
            interrupted.set(Thread.currentThread().isInterrupted());
        };
        GroupMember feed = new GroupMember("feed", 0, start, () -> connected.complete(null), () -> true, () -> false);
        MemberControl control =
                new MemberControl(new MemberRestarts(feed, threads, Duration.ofMinutes(1)), Duration.ZERO);
        Thread starter = new Thread(() -> control.check(() -> true));
        starter.start();
        connecting.join();

        control.stop(() -> true).join();
        assertThat(starter.isInterrupted()).isFalse();
        assertThat(connected).isNotDone();

        CompletableFuture<Void> unused = control.stop(() -> false);
        await().untilTrue(interrupted);
    }

    @Test
    void membersFollowEachSuspensionWhileAnElectedCallbackRuns() {
        LifecycleGroup group = new LifecycleGroup("", FakeLeadership::new, () -> true, threads);
        group.add(member("poller", 1, polls, () -> {}));
        ManualCallbacks callbacks = new ManualCallbacks();
        callbacks.add(listenerOf(group));
        callbacks.add(new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                connect();
            }
        });
        callbacks.elect(TENURE);
        connecting.join();

        for (int pause = 0; pause < 2; pause++) {
            await().untilTrue(polls);
            callbacks.suspend();
            callbacks.tick(1);
            await().untilFalse(polls);
            callbacks.elect(TENURE);
            callbacks.tick(10);
        }

        await().untilTrue(polls);
        callbacks.suspend();
    }

    @Test
    void aResumptionStartsOnlyThePhasesUpToAStartThatIsStillRunning() {
        AtomicBoolean consumes = new AtomicBoolean();
        LifecycleGroup group = new LifecycleGroup("", FakeLeadership::new, () -> true, threads);
        group.add(member("poller", 1, polls, () -> {}));
        group.add(member("feed", 2, feeds, this::connect));
        group.add(member("consumer", 3, consumes, () -> {}));
        ManualCallbacks callbacks = new ManualCallbacks();
        callbacks.add(listenerOf(group));
        callbacks.elect(TENURE);
        connecting.join();
        callbacks.suspend();
        callbacks.tick(1);
        await().untilFalse(polls);

        callbacks.elect(TENURE);
        callbacks.tick(10);
        await().untilTrue(polls);
        group.reconcile();
        assertThat(consumes).isFalse();

        connected.complete(null);
        await().untilTrue(consumes);
        callbacks.suspend();
    }

    private void connect() {
        connecting.complete(null);
        connected.join();
    }

    private static GroupMember member(String name, int phase, AtomicBoolean running, Runnable beforeStart) {
        return new GroupMember(
                        name, phase, () -> running.set(true), () -> running.set(false), running::get, () -> false)
                .beforeStart(beforeStart);
    }

    /** Calls the group as its annotations demand. */
    private static LeadershipListener listenerOf(LifecycleGroup group) {
        return new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                group.elected(tenure);
            }

            @Override
            public void revoked(Tenure tenure, String reason) {
                group.beginStop();
                group.awaitStop();
            }
        };
    }
}
