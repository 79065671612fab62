package io.omnipaxos.internal.spring.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls;
import io.omnipaxos.internal.spring.node.NeverLeader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

@ExtendWith(OutputCaptureExtension.class)
class UnrecordedTimerTests {

    private static final String WARNING = "A scheduled task without a run record calls";
    private static final Trigger OFTEN = context -> Instant.now().plusMillis(10);

    private final ApplicationContextRunner follower = new ApplicationContextRunner()
            .withUserConfiguration(GuardConfiguration.class)
            .withBean(Leadership.class, () -> new NeverLeader("this node follows"))
            .withBean(Work.class);

    @ParameterizedTest
    @ValueSource(classes = {ThreadPoolTaskScheduler.class, SimpleAsyncTaskScheduler.class})
    void aTriggerTaskWarnsOnceAndNamesTheRecordedAlternative(Class<?> scheduler, CapturedOutput output) {
        follower.withBean(scheduler).run(context -> {
            context.getBean(TaskScheduler.class).schedule(context.getBean(Work.class)::bill, OFTEN);
            awaitSkippedCalls(context);

            await().until(() -> output.getAll().contains(WARNING));
            assertThat(output.getAll())
                    .containsOnlyOnce(WARNING + " Work.bill()")
                    .contains("@LeaderOnly and @Scheduled");
        });
    }

    @Test
    void aFixedRateDoesNotWarn(CapturedOutput output) {
        follower.withBean(ThreadPoolTaskScheduler.class).run(context -> {
            context.getBean(TaskScheduler.class)
                    .scheduleAtFixedRate(context.getBean(Work.class)::bill, Duration.ofMillis(10));
            awaitSkippedCalls(context);

            assertThat(output).doesNotContain(WARNING);
        });
    }

    @Test
    void theTimerOfAJobAndADirectCallDoNotWarn(CapturedOutput output) {
        follower.withBean(ThreadPoolTaskScheduler.class).run(context -> {
            Work work = context.getBean(Work.class);
            work.bill();
            context.getBean(TaskScheduler.class).schedule(new ScheduledMethodRunnable(work, "job"), OFTEN);
            awaitSkippedCalls(context);

            assertThat(output).doesNotContain(WARNING);
        });
    }

    private static void awaitSkippedCalls(ApplicationContext context) {
        LeaderOnlyCalls calls = context.getBean(LeaderOnlyCalls.class);
        await().until(() -> calls.count(LeaderOnlyCalls.Outcome.SKIPPED) >= 3);
    }

    static class Work {

        @LeaderOnly(otherwise = Otherwise.SKIP)
        public void bill() {}

        @LeaderOnly
        @Scheduled(cron = "@daily")
        public void job() {}
    }
}
