package io.omnipaxos.spring.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.propagation.PropagationPostProcessor;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.PeriodicTrigger;

@Timeout(30)
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("FutureReturnValueIgnored")
class ExecutorPropagationTests {

    private static final WorkContext.Key<Long> TOKEN = new WorkContext.Key<>();

    private static final Duration DAY = Duration.ofDays(1);

    private final List<Runnable> cleanups = new ArrayList<>();

    @AfterEach
    void stop() {
        cleanups.forEach(Runnable::run);
    }

    @Test
    void scheduledTaskInheritsNoTokenThroughADecorator() {
        ThreadPoolTaskScheduler pooled = new ThreadPoolTaskScheduler();
        pooled.setTaskDecorator(new ContextPropagatingTaskDecorator());
        pooled.initialize();
        cleanups.add(pooled::shutdown);
        ThreadPoolTaskScheduler undecorated = new ThreadPoolTaskScheduler();
        undecorated.initialize();
        cleanups.add(undecorated::shutdown);
        ConcurrentTaskScheduler concurrent = new ConcurrentTaskScheduler(undecorated.getScheduledExecutor());
        concurrent.setTaskDecorator(new ContextPropagatingTaskDecorator());
        SimpleAsyncTaskScheduler simple = new SimpleAsyncTaskScheduler();
        simple.setTaskDecorator(new ContextPropagatingTaskDecorator());
        cleanups.add(simple::close);

        for (TaskScheduler scheduler : List.<TaskScheduler>of(pooled, concurrent, simple)) {
            processed(scheduler);

            assertThat(tokenOf(task -> scheduler.schedule(task, new PeriodicTrigger(DAY))))
                    .isEmpty();
            assertThat(tokenOf(task -> scheduler.schedule(task, Instant.now()))).isEmpty();
            assertThat(tokenOf(task -> scheduler.scheduleAtFixedRate(task, DAY)))
                    .isEmpty();
            assertThat(tokenOf(task -> scheduler.scheduleWithFixedDelay(task, DAY)))
                    .isEmpty();
            assertThat(tokenOf(((Executor) scheduler)::execute)).contains(7L);
        }
    }

    @Test
    void rejectionHandlerGetsTheApplicationsOwnTask(CapturedOutput output) {
        List<Runnable> rejected = new ArrayList<>();
        ThreadPoolTaskExecutor executor = occupied(0, (task, pool) -> rejected.add(task));
        ThreadPoolExecutor pool = executor.getThreadPoolExecutor();
        Export export = new Export("invoices");

        for (Executor each : List.<Executor>of(
                processed(new TaskExecutorAdapter(pool)), processed(new ConcurrentTaskExecutor(executor)), executor)) {
            asLeader(() -> each.execute(export));
        }

        assertThat(rejected).containsExactly(export, export, export);
        assertThat(output.getAll()).containsOnlyOnce("WorkContext.current().wrap(task)");
    }

    @Test
    void rejectionHandlerCanCancelAFuture() {
        ThreadPoolTaskExecutor executor = occupied(0, (task, pool) -> ((FutureTask<?>) task).cancel(false));

        asLeader(() -> assertThat(executor.submit(() -> 1)).isCancelled());
    }

    @Test
    void lambdaAndFutureKeepTheirTokenWhereverTheHandlerPutsThem(CapturedOutput output) {
        ThreadPoolTaskExecutor executor = occupied(0, (task, pool) -> new Thread(task).start());

        assertThat(tokenOf(executor::execute)).contains(7L);
        assertThat(tokenOf(executor::submit)).contains(7L);
        assertThat(output).doesNotContain("rejection handler");
    }

    @Test
    void queuedFutureCanBeInspectedAndPurged() {
        ThreadPoolTaskExecutor executor = occupied(1, new ThreadPoolExecutor.AbortPolicy());
        ThreadPoolExecutor pool = executor.getThreadPoolExecutor();

        asLeader(() -> {
            Future<?> future = executor.submit(() -> 1);
            assertThat(pool.getQueue().peek()).hasToString(future.toString());
            future.cancel(false);
        });
        pool.purge();

        assertThat(pool.getQueue()).isEmpty();
        assertThat(pool.getRejectedExecutionHandler()).isInstanceOf(ThreadPoolExecutor.AbortPolicy.class);
    }

    /** Returns a pool whose only thread is busy. */
    private ThreadPoolTaskExecutor occupied(int queueCapacity, RejectedExecutionHandler handler) {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setMaxPoolSize(1);
        executor.setQueueCapacity(queueCapacity);
        executor.setRejectedExecutionHandler(handler);
        executor.initialize();
        CompletableFuture<Void> end = new CompletableFuture<>();
        executor.execute(end::join);
        cleanups.add(() -> end.complete(null));
        cleanups.add(executor::shutdown);
        return processed(executor);
    }

    private static <T> T processed(T bean) {
        new PropagationPostProcessor().postProcessAfterInitialization(bean, "pool");
        return bean;
    }

    /** Returns the token of a task that leader-only work hands over in this way. */
    private static Optional<Long> tokenOf(Consumer<Runnable> submission) {
        CompletableFuture<Optional<Long>> seen = new CompletableFuture<>();
        asLeader(() -> submission.accept(() -> seen.complete(Optional.ofNullable(TOKEN.get()))));
        return seen.join();
    }

    @SuppressWarnings("try")
    private static void asLeader(Runnable work) {
        try (Admission.Scope scope = TOKEN.bind(7L)) {
            work.run();
        }
    }

    private record Export(String name) implements Runnable {

        @Override
        public void run() {}
    }
}
