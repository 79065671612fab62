package io.omnipaxos.internal.jobs.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jobs.runtime.Launcher;
import io.omnipaxos.internal.jobs.runtime.Launcher.Launch;
import io.omnipaxos.internal.jobs.runtime.Launcher.State;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.security.scheduling.DelegatingSecurityContextTaskScheduler;

/** What the jobs expect of every {@link Launcher}. Each has one thread, or one for each task. */
class LauncherContractTests {

    enum Kind {
        POOLED,
        PROXIED,
        WRAPPED,
        SINGLE_THREAD,
        THREAD_PER_TASK,
        POOL_OF_KEYS
    }

    private final List<Runnable> shutdowns = new ArrayList<>();

    private final List<Thread> callers = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void end() {
        release.complete(null);
        shutDown();
    }

    @ParameterizedTest
    @EnumSource
    void aLaunchHoldsAnotherThreadUntilItsOnlyCallReturns(Kind kind) {
        AtomicInteger returns = new AtomicInteger();

        Launch launch = create(kind).launch(this::block, returns::incrementAndGet);

        until(() -> callers.size() == 1);
        assertThat(launch.state(0)).isEqualTo(State.HOLDS_THREAD);
        assertThat(launch.state(Duration.ofDays(1).toMillis())).isEqualTo(State.HOLDS_THREAD);
        release.complete(null);
        until(() -> launch.state(0) == State.OVER && returns.get() == 1);
        assertThat(callers).singleElement().isNotSameAs(Thread.currentThread());
    }

    @ParameterizedTest
    @EnumSource
    void aCallThatFailsEndsItsLaunchAndNotTheLauncher(Kind kind) {
        Launcher launcher = create(kind);

        Launch failing = launcher.launch(
                () -> {
                    throw new IllegalStateException("Expected");
                },
                () -> {});
        launcher.launch(this::block, () -> {});

        until(() -> failing.state(0) == State.OVER && callers.size() == 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"POOLED", "PROXIED", "THREAD_PER_TASK", "POOL_OF_KEYS"})
    void aSpareThreadServesTheLaunchBehindAnAbandonedRun(Kind kind) {
        Launcher launcher = create(kind);
        launcher.launch(this::block, () -> {});
        launcher.launch(this::block, () -> {});

        launcher.addSpares(1);

        until(() -> callers.size() == 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRAPPED", "SINGLE_THREAD"})
    void aSchedulerWithoutSpareThreadsIsRecognizedAndKeepsItsOrder(Kind kind) {
        SchedulerLauncher launcher = (SchedulerLauncher) create(kind);
        launcher.launch(this::block, () -> {});
        Launch behind = launcher.launch(this::block, () -> {});

        launcher.addSpares(1);
        release.complete(null);

        until(() -> behind.state(0) == State.OVER);
        assertThat(callers).containsExactly(callers.get(0), callers.get(0));
        assertThat(launcher.threads().replacesThreads()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"POOLED", "PROXIED", "WRAPPED", "POOL_OF_KEYS"})
    void aShutdownCancelsALaunchThatWaits(Kind kind) {
        Launcher launcher = create(kind);
        launcher.launch(this::block, () -> {});
        until(() -> callers.size() == 1);
        Launch waiting = launcher.launch(this::block, () -> {});
        assertThat(waiting.state(0)).isEqualTo(State.HOLDS_THREAD);

        shutDown();

        assertThat(waiting.state(0)).isEqualTo(State.CANCELLED);
    }

    @ParameterizedTest
    @EnumSource
    void itRejectsLaunchesOnlyAfterAShutdown(Kind kind) {
        Launcher launcher = create(kind);
        assertThat(launcher.rejects()).isFalse();

        shutDown();

        assertThat(launcher.rejects()).isTrue();
        assertThatExceptionOfType(RejectedExecutionException.class)
                .isThrownBy(() -> launcher.launch(() -> {}, () -> {}));
    }

    private void block() {
        callers.add(Thread.currentThread());
        release.join();
    }

    private void shutDown() {
        shutdowns.forEach(Runnable::run);
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private Launcher create(Kind kind) {
        return switch (kind) {
            case POOLED -> on(pooled());
            case PROXIED -> on(ProxyFactory.getProxy(TaskScheduler.class, new SingletonTargetSource(pooled())));
            case WRAPPED -> on(new DelegatingSecurityContextTaskScheduler(pooled()));
            case SINGLE_THREAD -> {
                ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
                shutdowns.add(executor::shutdownNow);
                yield on(new ConcurrentTaskScheduler(executor));
            }
            case THREAD_PER_TASK -> {
                SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
                shutdowns.add(scheduler::close);
                yield on(scheduler);
            }
            case POOL_OF_KEYS -> {
                PoolLauncher launcher = new PoolLauncher("contract", 1, failure -> {});
                shutdowns.add(launcher::close);
                yield launcher;
            }
        };
    }

    private TaskScheduler pooled() {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.initialize();
        shutdowns.add(scheduler::shutdown);
        return scheduler;
    }

    private static Launcher on(TaskScheduler scheduler) {
        return new SchedulerLauncher(scheduler, new SchedulerThreads(scheduler), () -> {}, Clock.systemUTC());
    }
}
