package io.omnipaxos.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.node.NeverLeader;
import io.omnipaxos.spring.propagation.PropagationPostProcessor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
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

@ExtendWith(OutputCaptureExtension.class)
class DirectJobCallTests {

    private static final String WARNING = "Skipped a direct call of";

    private final ApplicationContextRunner follower = new ApplicationContextRunner()
            .withUserConfiguration(GuardConfiguration.class, Follower.class)
            .withBean(Jobs.class);

    @Test
    void timersAreSkippedSilently(CapturedOutput output) {
        follower.run(context -> {
            fireTimers(context);

            LeaderOnlyCalls calls = context.getBean(LeaderOnlyCalls.class);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.SKIPPED)).isEqualTo(6);
            assertThat(calls.count(LeaderOnlyCalls.Outcome.REJECTED)).isZero();
            assertThat(output).doesNotContain(WARNING);
        });
    }

    @Test
    void directCallWarnsOnceAndNamesTheAlternatives(CapturedOutput output) {
        follower.run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            for (int call = 0; call < 3; call++) {
                jobs.run();
                jobs.async();
                jobs.reactive().block();
                jobs.skipped();
            }

            assertThat(output.getAll())
                    .containsOnlyOnce(WARNING + " Jobs.run()")
                    .containsOnlyOnce(WARNING + " Jobs.async()")
                    .containsOnlyOnce(WARNING + " Jobs.reactive()")
                    .doesNotContain(WARNING + " Jobs.skipped()")
                    .contains("ScheduledJobs.requestRun", "otherwise = REJECT", "otherwise = FORWARD");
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
    void callDuringTheSubscriptionOfAnotherScheduledMethodIsDirect(CapturedOutput output) {
        follower.withBean(ReactiveCaller.class).run(context -> {
            fireTimers(context);

            assertThat(output).contains(WARNING + " Jobs.run()", WARNING + " Jobs.reactive()");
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
            return Mono.fromRunnable(jobs::run).then(Mono.defer(jobs::reactive));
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
