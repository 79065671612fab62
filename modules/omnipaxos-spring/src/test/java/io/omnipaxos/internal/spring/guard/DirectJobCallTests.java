package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.node.NeverLeader;
import io.omnipaxos.internal.spring.propagation.PropagationPostProcessor;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;

class DirectJobCallTests {

    private final ApplicationContextRunner follower = new ApplicationContextRunner()
            .withUserConfiguration(GuardConfiguration.class, Follower.class)
            .withBean(Jobs.class);

    @Test
    void timersAreSkipped() {
        follower.run(context -> {
            fireTimers(context);

            LeaderOnlyCalls calls = context.getBean(LeaderOnlyCalls.class);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.SKIPPED)).isEqualTo(6);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.REJECTED)).isZero();
        });
    }

    @Test
    void directCallIsRejectedUnlessItIsToBeSkipped() {
        follower.run(context -> {
            Jobs jobs = context.getBean(Jobs.class);

            assertThatThrownBy(jobs::run).isInstanceOf(NotLeaderException.class);
            assertThatThrownBy(jobs.reactive()::block).isInstanceOf(NotLeaderException.class);
            jobs.async();
            jobs.skipped();

            LeaderOnlyCalls calls = context.getBean(LeaderOnlyCalls.class);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.REJECTED)).isEqualTo(3);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.SKIPPED)).isOne();
        });
    }

    @Test
    void directCallIsRejectedIfItExpectsAValueOrTheAnnotationSaysSo() {
        follower.run(context -> {
            Jobs jobs = context.getBean(Jobs.class);

            assertThatThrownBy(jobs::count).isInstanceOf(NotLeaderException.class);
            assertThatThrownBy(jobs::rejected).isInstanceOf(NotLeaderException.class);
        });
    }

    @Test
    void callByAnotherScheduledMethodIsDirect() {
        follower.withBean(Caller.class)
                .run(context -> assertThatThrownBy(() -> fireTimers(context))
                        .isInstanceOf(NotLeaderException.class)
                        .hasMessageContaining("Jobs.count()"));
    }

    @Test
    void callDuringTheSubscriptionOfAnotherScheduledMethodIsDirect() {
        follower.withBean(ReactiveCaller.class).run(context -> {
            fireTimers(context);

            assertThat(context.getBean(LeaderOnlyCalls.class).count(LeaderOnlyCalls.Outcome.REJECTED))
                    .isEqualTo(2);
        });
    }

    private static void fireTimers(ApplicationContext context) {
        context.getBean(ScheduledTaskHolder.class)
                .getScheduledTasks()
                .forEach(task -> task.getTask().getRunnable().run());
    }

    static class Jobs {

        @LeaderOnly
        @Scheduled(cron = "@daily")
        void run() {}

        @LeaderOnly
        @Scheduled(cron = "@daily")
        int count() {
            return 1;
        }

        @Async
        @LeaderOnly
        @Scheduled(cron = "@daily")
        void async() {}

        @LeaderOnly
        @Scheduled(cron = "@daily")
        Mono<Void> reactive() {
            return Mono.empty();
        }

        @LeaderOnly(otherwise = Otherwise.SKIP)
        @Scheduled(cron = "@daily")
        void skipped() {}

        @LeaderOnly(otherwise = Otherwise.REJECT)
        @Scheduled(cron = "@daily")
        void rejected() {}
    }

    record Caller(Jobs jobs) {

        @Scheduled(cron = "@daily")
        int count() {
            return jobs.count();
        }
    }

    record ReactiveCaller(Jobs jobs) {

        @Scheduled(cron = "@daily")
        Mono<Void> both() {
            return Mono.fromRunnable(jobs::run)
                    .onErrorComplete()
                    .then(Mono.defer(jobs::reactive))
                    .onErrorComplete();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableScheduling
    static class Follower {

        @Bean
        static PropagationPostProcessor propagation() {
            return new PropagationPostProcessor();
        }

        @Bean
        Leadership leadership() {
            return new NeverLeader("this node follows");
        }

        @Bean
        TaskScheduler taskScheduler() {
            return mock(TaskScheduler.class);
        }

        /** Runs each task on another thread, and waits for it. */
        @Bean
        Executor taskExecutor() {
            return task -> CompletableFuture.runAsync(task).join();
        }
    }
}
