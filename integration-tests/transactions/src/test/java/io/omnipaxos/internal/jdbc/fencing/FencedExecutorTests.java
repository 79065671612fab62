package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jdbc.fencing.protocol.Grant;
import io.omnipaxos.spring.FakeLeadership;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolExecutorFactoryBean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.security.task.DelegatingSecurityContextAsyncTaskExecutor;

/** Each executor bean passes the grant of fenced work on, or is named. The separate thread lets unknown ones be probed. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("FutureReturnValueIgnored")
class FencedExecutorTests {

    private static final String WARNING = "is not known to pass fencing tokens";
    private static final Duration DAY = Duration.ofDays(1);

    private final ApplicationContextRunner unfenced = Applications.on(
            new DriverManagerDataSource("jdbc:h2:mem:fenced-executors;DB_CLOSE_DELAY=-1"),
            new FakeLeadership().lead(7));
    private final ApplicationContextRunner fenced = unfenced.withBean(Work.class);

    @Test
    void poolBehindSpringSecuritysWrapperIsFenced(CapturedOutput output) {
        with(() -> new DelegatingSecurityContextAsyncTaskExecutor(new SimpleAsyncTaskExecutor()))
                .run(context ->
                        assertThat(isFenced(context, pool(context)::execute)).isTrue());

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void poolThatIsDecoratedLaterIsFencedAndKeepsThatDecorator() {
        with(ThreadPoolTaskExecutor::new).run(context -> {
            CompletableFuture<Boolean> decorated = new CompletableFuture<>();
            context.getBean(ThreadPoolTaskExecutor.class).setTaskDecorator(task -> {
                decorated.complete(true);
                return task;
            });

            assertThat(isFenced(context, pool(context)::execute)).isTrue();
            assertThat(decorated).isDone();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bootsSchedulerFencesSubmittedTasksButNotScheduledOnes(boolean virtualThreads, CapturedOutput output) {
        fenced.withUserConfiguration(Scheduling.class)
                .withPropertyValues("spring.threads.virtual.enabled=" + virtualThreads)
                .withConfiguration(AutoConfigurations.of(
                        TaskExecutionAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
                .run(context -> {
                    TaskScheduler scheduler = context.getBean("taskScheduler", TaskScheduler.class);

                    assertThat(isFenced(context, ((Executor) scheduler)::execute))
                            .isTrue();
                    assertThat(isFenced(context, task -> scheduler.scheduleAtFixedRate(task, DAY)))
                            .isFalse();
                    assertThat(isFenced(context, task -> scheduler.scheduleWithFixedDelay(task, DAY)))
                            .isFalse();
                    assertThat(isFenced(context, task -> scheduler.schedule(task, new PeriodicTrigger(DAY))))
                            .isFalse();
                    assertThat(isFenced(context, task -> scheduler.schedule(task, Instant.now())))
                            .isFalse();
                });

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void schedulerThatRemovesCancelledTasksStillDoesAndIsNamed(CapturedOutput output) {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setRemoveOnCancelPolicy(true);

        with(() -> scheduler).run(context -> {
            scheduler
                    .getScheduledExecutor()
                    .schedule(() -> {}, 1, TimeUnit.DAYS)
                    .cancel(false);

            assertThat(scheduler.getScheduledThreadPoolExecutor().getQueue()).isEmpty();
            assertThat(output).contains("'pool' " + WARNING);
        });
    }

    @Test
    void executorOfFactoryBeanIsNamedOnceAtStartup(CapturedOutput output) {
        fenced.withBean("pool", ThreadPoolExecutorFactoryBean.class).run(context -> {
            assertThat(output).contains("'pool' " + WARNING);
            assertThat(isFenced(context, pool(context)::execute)).isFalse();
            assertThat(output.getAll()).containsOnlyOnce(WARNING);
        });
    }

    @Test
    void unknownExecutorIsNamedIfItsTasksLoseTheGrant(CapturedOutput output) {
        with(() -> task -> new Thread(task).start())
                .run(context -> await().pollDelay(Duration.ZERO)
                        .untilAsserted(() -> assertThat(output).contains("'pool' " + WARNING)));
    }

    @Test
    void unknownWrapperOfFencedPoolIsNotNamed(CapturedOutput output) {
        ThreadPoolTaskExecutor singleThread = new ThreadPoolTaskExecutor();

        with(() -> singleThread::execute)
                .withBean("inner", ThreadPoolTaskExecutor.class, () -> singleThread)
                .run(context ->
                        assertThat(isFenced(context, pool(context)::execute)).isTrue());

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void applicationWithoutFencingIsLeftAlone(CapturedOutput output) {
        CompletableFuture<Runnable> submitted = new CompletableFuture<>();

        unfenced.withBean("pool", ThreadPoolExecutorFactoryBean.class)
                .withBean("unknown", Executor.class, () -> submitted::complete)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(submitted).isNotDone();
        assertThat(output).doesNotContain(WARNING);
    }

    private ApplicationContextRunner with(Supplier<Executor> executor) {
        return fenced.withBean("pool", Executor.class, executor);
    }

    private static Executor pool(ApplicationContext context) {
        return context.getBean("pool", Executor.class);
    }

    /** Whether a task that a fenced method hands over in this way has its grant. */
    private static boolean isFenced(ApplicationContext context, Consumer<Runnable> submission) {
        CompletableFuture<Boolean> hasGrant = new CompletableFuture<>();
        context.getBean(Work.class)
                .fenced(() -> submission.accept(
                        () -> hasGrant.complete(!Grant.current().isEmpty())));
        return hasGrant.join();
    }

    @EnableScheduling
    static class Scheduling {}
}
