package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {"spring.task.execution.mode=force", "spring.task.execution.pool.core-size=1"})
@AutoConfigureTestLeadership
@Timeout(60)
class PropagationTests {

    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final CompletableFuture<Void> resume = new CompletableFuture<>();

    @Autowired
    TestLeadership leadership;

    @Autowired
    Worker worker;

    @Autowired
    ReplicatedMaps maps;

    @Autowired
    ApplicationContext context;

    @Test
    void asyncWorkThatOutlivesItsCallerWritesWhileTheLeadershipLasts() {
        long token = leadership.elect().fencingToken();
        CompletableFuture<Long> late = afterItsCaller(() -> {
            maps.get("progress").requireToken().put("key", "late");
            return worker.leaderOnly();
        });

        resume.complete(null);

        assertThat(late.join()).isEqualTo(token);
        assertThat(maps.get("progress").get("key")).contains("late");
    }

    @Test
    void asyncWorkOfAFormerLeaderCannotOverwrite() {
        leadership.elect();
        CompletableFuture<?> late = afterItsCaller(() -> maps.get("progress").put("key", "old"));
        leadership.electOther(2);

        resume.complete(null);

        assertThatThrownBy(late::join)
                .cause()
                .isInstanceOfSatisfying(
                        AppendException.class,
                        stale -> assertThat(stale.outcome()).isEqualTo(AppendException.Outcome.STALE_TOKEN));
        assertThat(maps.get("progress").get("key")).isEmpty();
    }

    @Test
    void asyncWorkNeverObtainsANewerToken() {
        long first = leadership.elect().fencingToken();
        CompletableFuture<Long> token = afterItsCaller(leadership::fencingToken);
        CompletableFuture<Long> nested = afterItsCaller(worker::leaderOnly);
        CompletableFuture<Long> programmatic = afterItsCaller(() -> leadership.call(newer -> newer));
        leadership.elect();

        resume.complete(null);

        assertThat(token.join()).isEqualTo(first);
        assertThatThrownBy(nested::join).hasMessageContaining("earlier leadership");
        assertThatThrownBy(programmatic::join).hasMessageContaining("earlier leadership");
    }

    @Test
    void asyncLeaderOnlyMethodIsAdmittedWhileItsCallerDrains() {
        long token = leadership.elect().fencingToken();

        long nested = leadership.call(outer -> {
            CompletableFuture<Boolean> unused = leadership.resign();
            await().until(() -> !leadership.isLeader());
            return worker.asyncLeaderOnly().join();
        });

        assertThat(nested).isEqualTo(token);
    }

    @Test
    void handoverDoesNotWaitForInheritedWork() {
        leadership.elect();
        CompletableFuture<Long> nested = afterItsCaller(worker::leaderOnly);

        assertThat(leadership.resign().join()).isTrue();

        resume.complete(null);
        assertThatThrownBy(nested::join).hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void asyncThreadDoesNotKeepTheTokenAfterAFailure() {
        leadership.elect();
        CompletableFuture<?> failed = leadership.call(token -> worker.async(() -> {
            throw new IllegalStateException("failed");
        }));

        assertThatThrownBy(failed::join).hasMessageContaining("failed");
        assertThat(worker.async(leadership::findFencingToken).join()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"applicationTaskExecutor", "simple", "concurrent", "adapter"})
    void executorPassesTheTokenAndKeepsItsDecorator(String name) {
        long token = leadership.elect().fencingToken();
        Executor executor = context.getBean(name, Executor.class);
        Supplier<List<Object>> task = () -> List.of(TENANT.get(), leadership.findFencingToken());

        assertThat(leadership
                        .call(own -> CompletableFuture.supplyAsync(task, executor))
                        .join())
                .containsExactly("decorated", OptionalLong.of(token));
        assertThat(CompletableFuture.supplyAsync(task, executor).join())
                .containsExactly("decorated", OptionalLong.empty());
    }

    @Test
    void recurringTaskIsNotTiedToTheLeadershipThatScheduledIt() {
        leadership.elect();
        CompletableFuture<OptionalLong> seen = new CompletableFuture<>();

        leadership.run(token -> context.getBean(ThreadPoolTaskScheduler.class)
                .scheduleAtFixedRate(() -> seen.complete(leadership.findFencingToken()), Duration.ofDays(1)));

        assertThat(seen.join()).isEmpty();
    }

    @Test
    void recurringTaskThatKeepsAnEarlierTokenIsRefusedInsteadOfSkipped() {
        leadership.elect();
        Runnable tick = leadership.call(token -> WorkContext.current().wrap(worker::skippable));
        leadership.elect();

        assertThatThrownBy(tick::run).hasMessageContaining("start it within WorkContext.empty().wrap");
    }

    @Test
    void priorityQueueStillReceivesComparableTasks() {
        leadership.elect();
        Executor executor = context.getBean("prioritized", Executor.class);
        List<Prioritized> tasks = List.of(new Prioritized(), new Prioritized());

        leadership.run(token -> tasks.forEach(executor::execute));

        tasks.forEach(task -> task.done.join());
    }

    @Test
    void emptyContextDetachesATask() {
        leadership.elect();
        Callable<Long> independent = WorkContext.empty().wrapCallable(worker::leaderOnly);
        CompletableFuture<Long> late = afterItsCaller(independent);
        long second = leadership.elect().fencingToken();

        resume.complete(null);

        assertThat(late.join()).isEqualTo(second);
    }

    @Test
    void mapThatRequiresATokenRejectsUnmanagedThreadsUnlessTheTaskIsWrapped() {
        leadership.elect();
        ReplicatedMap<String> map = maps.get("progress").requireToken();
        Executor unmanaged = task -> new Thread(task).start();

        leadership.run(token -> {
            assertThatThrownBy(CompletableFuture.runAsync(() -> map.put("plain", "value"), unmanaged)::join)
                    .hasCauseInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("map 'progress' requires a fencing token");
            CompletableFuture.runAsync(WorkContext.current().wrap(() -> map.put("wrapped", "value")), unmanaged)
                    .join();
        });

        assertThat(map.removeAsync("wrapped")).isCompletedExceptionally();
        assertThat(map.keys()).containsExactly("wrapped");
    }

    @Test
    void stagesChainedToAMapInheritTheToken() {
        leadership.elect();
        ReplicatedMap<String> map = maps.get("progress").requireToken();

        for (int round = 0; round < 20; round++) {
            CompletableFuture<?> chain = leadership.call(token -> map.getAsync("first")
                    .thenCompose(read -> map.putAsync("first", "1"))
                    .thenCompose(written -> map.putAsync("second", "2")));
            chain.join();
        }

        assertThat(map.keys()).containsExactly("first", "second");
    }

    @Test
    void leaderNamesTheThreadThatHasNoToken() {
        leadership.elect();

        assertThatThrownBy(leadership::fencingToken)
                .isInstanceOf(NotLeaderException.class)
                .hasMessageContainingAll(Thread.currentThread().getName(), "is not running leader-only work")
                .hasMessageNotContaining("does not lead");
    }

    private <T> CompletableFuture<T> afterItsCaller(Callable<T> task) {
        return leadership.call(token -> worker.async(() -> {
            resume.join();
            return task.call();
        }));
    }

    private static final class Prioritized implements Runnable, Comparable<Prioritized> {

        private final CompletableFuture<Void> done = new CompletableFuture<>();

        @Override
        public void run() {
            done.complete(null);
        }

        @Override
        public int compareTo(Prioritized other) {
            return 0;
        }
    }

    static class Worker {

        @Autowired
        Leadership leadership;

        @Async("plain")
        <T> CompletableFuture<T> async(Callable<T> task) {
            try {
                return CompletableFuture.completedFuture(task.call());
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        @Async("plain")
        @LeaderOnly
        CompletableFuture<Long> asyncLeaderOnly() {
            return CompletableFuture.completedFuture(leadership.fencingToken());
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        void skippable() {}

        @LeaderOnly
        long leaderOnly() {
            return leadership.fencingToken();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @Import(Worker.class)
    @ImportAutoConfiguration(TaskExecutionAutoConfiguration.class)
    static class Application {

        @Bean
        TaskDecorator tenants() {
            return task -> () -> {
                TENANT.set("decorated");
                task.run();
                TENANT.remove();
            };
        }

        /** Not one of Spring's executors, so only the advice can pass the token. */
        @Bean
        ExecutorService plain() {
            return Executors.newSingleThreadExecutor();
        }

        @Bean
        Executor simple(TaskDecorator tenants) {
            SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
            executor.setTaskDecorator(tenants);
            return executor;
        }

        @Bean
        Executor concurrent(ExecutorService plain, TaskDecorator tenants) {
            ConcurrentTaskExecutor executor = new ConcurrentTaskExecutor(plain);
            executor.setTaskDecorator(tenants);
            return executor;
        }

        @Bean
        Executor adapter(ExecutorService plain, TaskDecorator tenants) {
            TaskExecutorAdapter executor = new TaskExecutorAdapter(plain);
            executor.setTaskDecorator(tenants);
            return executor;
        }

        @Bean
        Executor prioritized() {
            return new ThreadPoolTaskExecutor() {
                @Override
                protected BlockingQueue<Runnable> createQueue(int capacity) {
                    return new PriorityBlockingQueue<>();
                }
            };
        }

        @Bean
        ThreadPoolTaskScheduler scheduler() {
            return new ThreadPoolTaskScheduler();
        }
    }
}
