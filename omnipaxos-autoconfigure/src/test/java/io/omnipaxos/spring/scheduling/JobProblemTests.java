package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.export.SlowExport;
import io.omnipaxos.internal.jobs.launch.JobRegistrar;
import io.omnipaxos.internal.jobs.runtime.JobOptions;
import io.omnipaxos.internal.operations.actuate.JobDescription;
import io.omnipaxos.internal.operations.actuate.OmniPaxosHealthIndicator;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosHealthAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.NoOpTaskScheduler;
import org.springframework.security.scheduling.DelegatingSecurityContextTaskScheduler;

/** Jobs that do not run on a real node. {@link JobPromiseTests} has all causes in virtual time. */
@ExtendWith(OutputCaptureExtension.class)
class JobProblemTests {

    private final AtomicLong aheadSeconds = new AtomicLong();

    @TempDir
    Path storage;

    @Test
    void aTaskThatHoldsTheSchedulerIsNamedAndTheNodeStaysUp(CapturedOutput output) {
        withScheduler().run(context -> {
            CompletableFuture<Void> end = new CompletableFuture<>();
            context.getBean(ThreadPoolTaskScheduler.class).schedule(new SlowExport(end), Instant.EPOCH);
            try {
                JobStatus job = awaitProblem(context, Reason.SCHEDULER_BUSY);

                String blocker = "com.example.export.SlowExport.run() on the thread";
                Health health = context.getBean(OmniPaxosHealthIndicator.class).health();
                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails().get("jobProblems").toString())
                        .contains("billing.bill: SCHEDULER_BUSY", blocker);
                assertThat(JobDescription.of(job, context.getBean(ScheduledJobs.class))
                                .problem()
                                .message())
                        .contains(blocker);
                await().until(() -> output.getAll().contains("The job billing.bill is overdue"));
            } finally {
                end.complete(null);
            }
        });
    }

    @Test
    void aSchedulerThatWasShutDownIsReported() {
        withScheduler().run(context -> {
            context.getBean(ThreadPoolTaskScheduler.class).shutdown();

            assertThat(awaitProblem(context, Reason.SCHEDULER_REJECTS).declared())
                    .isTrue();
        });
    }

    @Test
    void aNodeWhoseSchedulerDoesNothingDeclaresNoJob() {
        node().withUserConfiguration(Scheduling.class)
                .withBean("billing", Billing.class)
                .withBean(NoOpTaskScheduler.class)
                .run(context ->
                        assertThat(context.getBean(ScheduledJobs.class).all()).noneMatch(JobStatus::declared));
    }

    @Test
    void missingEnableSchedulingIsReportedWithTheJobsThatAreSwitchedOn(CapturedOutput output) {
        node().withBean("billing", Billing.class)
                .run(context -> assertThat(output.getAll().lines())
                        .filteredOn(line -> line.contains("Add @EnableScheduling"))
                        .singleElement()
                        .asString()
                        .contains("WARN", "[billing.bill]"));
    }

    @Test
    void schedulingThatAConditionSwitchesOffIsNoWarning(CapturedOutput output) {
        node().withBean("billing", Billing.class)
                .withUserConfiguration(OptionalScheduling.class)
                .run(context -> assertThat(output.getAll().lines())
                        .filteredOn(line -> line.contains("Add @EnableScheduling"))
                        .singleElement()
                        .asString()
                        .contains("INFO"));
    }

    @Test
    void anOwnProcessorIsNamed(CapturedOutput output) {
        node().withBean("billing", Billing.class)
                .withBean("scheduling", ScheduledAnnotationBeanPostProcessor.class)
                .run(context -> assertThat(output)
                        .contains("The jobs [billing.bill] have no run records and no timeouts", "[scheduling]"));
    }

    @Test
    void aSingleThreadThatCannotBeReplacedIsStartedAndNamed(CapturedOutput output) {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(task -> {
            threads.add(new Thread(task));
            return threads.get(0);
        });
        try {
            node().withUserConfiguration(Scheduling.class)
                    .withBean("yearly", Yearly.class)
                    .withBean("threads", SchedulingConfigurer.class, () -> tasks -> tasks.setScheduler(executor))
                    .run(context -> {
                        assertThat(threads).singleElement().matches(Thread::isAlive);
                        assertThat(output)
                                .contains(
                                        "The job yearly.close has a timeout",
                                        "SchedulingConfigurer [threads]",
                                        "newScheduledThreadPool");
                    });
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void aWrappedSchedulerIsStartedAndNamed(CapturedOutput output) {
        ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
        pool.initialize();
        try {
            node().withUserConfiguration(Scheduling.class)
                    .withBean("yearly", Yearly.class)
                    .withBean("secured", TaskScheduler.class, () -> new DelegatingSecurityContextTaskScheduler(pool))
                    .run(context -> {
                        assertThat(pool.getPoolSize()).isOne();
                        assertThat(output).contains("The job yearly.close has a timeout", "scheduler bean 'secured'");
                    });
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void theSchedulerIsNotCalledUnderTheLockOfTheRegistrar() {
        List<Boolean> locked = new CopyOnWriteArrayList<>();
        node().withUserConfiguration(Scheduling.class)
                .withBean(Frequent.class)
                .withBean(
                        SchedulingConfigurer.class,
                        () -> registrar -> registrar.setTaskScheduler(new NoOpTaskScheduler() {
                            @Override
                            public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
                                locked.add(Thread.holdsLock(registrar));
                                return super.scheduleAtFixedRate(task, period);
                            }
                        }))
                .run(context -> assertThat(locked).containsExactly(false));
    }

    @Test
    void aBeanThatSpringHasNotScheduledFailsTheStartup() {
        node().withUserConfiguration(Scheduling.class)
                .withBean("billing", Billing.class)
                .withBean("once", Once.class)
                .withBean("scheduler", SchedulerWithJob.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("purge of the bean 'scheduler' has not become a job"));
    }

    @Test
    void aTaskThatReachesTheSchedulerInAWrapperIsNamedAndIsNoJob(CapturedOutput output) {
        withScheduler().run(context -> {
            JobRegistrar registrar = new JobRegistrar();
            registrar.setBeanFactory(context.getBeanFactory());
            registrar.setTaskScheduler(context.getBean(ThreadPoolTaskScheduler.class));
            CronTask wrapping = new CronTask(() -> {}, "@yearly") {
                @Override
                public Runnable getRunnable() {
                    return super.getRunnable()::run;
                }
            };
            Method method = Yearly.class.getDeclaredMethod("close");
            JobOptions options = new JobOptions(
                    "wrapped",
                    "",
                    method.getAnnotation(LeaderOnly.class).catchUp(),
                    false,
                    Duration.ZERO,
                    false,
                    false,
                    null);

            registrar.declare(
                    new JobRegistrar.Declaration(options, method, null, false, false, true),
                    () -> registrar.scheduleCronTask(wrapping));

            assertThat(output)
                    .contains("The job wrapped has no run records")
                    .doesNotContain("The job billing.bill has no");
            await().until(() -> context.getBean(ScheduledJobs.class)
                    .find("wrapped")
                    .filter(JobStatus::declared)
                    .isEmpty());
        });
    }

    @Test
    void aLazyBeanThatNobodyUsesIsReported(CapturedOutput output) {
        node().withBean("billing", Billing.class)
                .withBean("reports", Billing.class, Billing::new, definition -> definition.setLazyInit(true))
                .withUserConfiguration(Scheduling.class)
                .run(context -> assertThat(output)
                        .contains("The jobs [reports.bill] do not run on this node until their lazy beans are created")
                        .doesNotContain("Add @EnableScheduling"));
    }

    /** Moves the scheduler's clock, so that no tolerance passes in real time. */
    private JobStatus awaitProblem(ApplicationContext context, Reason reason) {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            aheadSeconds.incrementAndGet();
                            return jobs.find("billing.bill").orElse(null);
                        },
                        job -> job != null
                                && job.problem() != null
                                && job.problem().reason() == reason);
    }

    private ApplicationContextRunner node() {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(OmniPaxosAutoConfiguration.class, OmniPaxosHealthAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.directory=" + storage);
    }

    private ApplicationContextRunner withScheduler() {
        return node().withUserConfiguration(Scheduling.class)
                .withBean("billing", Billing.class)
                .withBean(ThreadPoolTaskScheduler.class, () -> {
                    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
                    scheduler.setClock(new ClockAhead());
                    return scheduler;
                });
    }

    private final class ClockAhead extends Clock {

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Instant instant() {
            return Instant.now().plusSeconds(aheadSeconds.get());
        }
    }

    static class Billing {

        @LeaderOnly
        @Scheduled(cron = "*/5 * * * * *")
        void bill() {}

        @LeaderOnly
        @Scheduled(cron = "${remind.cron:-}")
        void remind() {}
    }

    static class Frequent {

        @LeaderOnly
        @Scheduled(fixedRate = 1000)
        void poll() {}
    }

    /** Spring does not look for scheduled methods in a scheduler. */
    static class SchedulerWithJob extends NoOpTaskScheduler {

        @LeaderOnly
        @Scheduled(cron = "@daily")
        void purge() {}
    }

    static class Once {

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Scheduled(initialDelayString = "PT1H")
        void warmUp() {}
    }

    static class Yearly {

        @LeaderOnly(timeout = "1h")
        @Scheduled(cron = "@yearly")
        void close() {}
    }

    @EnableScheduling
    static class Scheduling {}

    @EnableScheduling
    @ConditionalOnBooleanProperty("scheduling.enabled")
    static class OptionalScheduling {}
}
