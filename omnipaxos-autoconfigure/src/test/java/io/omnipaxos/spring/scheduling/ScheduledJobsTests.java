package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Jobs on a real node with Spring's schedulers. {@link JobSimulationTests} has the rules over time. */
class ScheduledJobsTests {

    private static final String EVERY_SECOND = "* * * * * *";
    private static final String RARELY = "0 0 0 29 2 *";

    private final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
    private ConfigurableApplicationContext context;

    @AfterEach
    void close() {
        if (context != null) {
            context.getBeansOfType(Work.class, false, false)
                    .values()
                    .forEach(work -> work.result().complete(null));
            context.close();
        }
    }

    @Test
    @Tag("feature")
    void aCronJobIsRecordedAndKnowsItsScheduledTime() {
        start(Billing.class);

        RunRecord run = awaitJob("job.close", job -> job.lastRun() != null).lastRun();

        assertThat(run.outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(run.claim().scheduledAt() % 1000).isZero();
        assertThat(work().runs())
                .contains(new ScheduledRun(
                        "job.close", Instant.ofEpochMilli(run.claim().scheduledAt())));
        assertThat(jobs().all()).extracting(JobStatus::name).containsExactly("job.close");
        assertThat(jobs().all().get(0).schedules())
                .containsExactly("cron * * * * * * (Asia/Tokyo)", "cron " + RARELY + " (UTC)");
    }

    @ParameterizedTest
    @ValueSource(classes = {AsyncJob.class, ReactiveJob.class})
    void aRunLastsUntilItsWorkEndsOnAnotherThread(Class<?> type) {
        start(type);
        eventually().until(() -> work().runs().size() == 1);
        assertThat(jobs().find("job.run").orElseThrow().runningSince()).isNotNull();

        work().result().completeExceptionally(new IllegalStateException("no stock"));

        RunRecord run = awaitJob("job.run", job -> job.lastRun() != null).lastRun();
        assertThat(run.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(run.error()).contains("no stock");
    }

    @Test
    void aJobWithANameIsClaimedWithTheTokenOfThatName() {
        start(Named.class);

        JobStatus job = awaitJob("job.run", status -> status.lastRun() != null);

        assertThat(job.leadership()).isEqualTo("invoices");
        assertThat(job.lastRun().id().token())
                .isEqualTo(context.getBean(Leaderships.class).get("invoices").<Long>call(token -> token))
                .isNotEqualTo(context.getBean(Leadership.class).<Long>call(token -> token));
    }

    @Test
    void aJobWhoseNameHasNoHolderDoesNotBlockTheScheduler() {
        start(BesideAVacantName.class, "--omnipaxos.names.excluded=vacant", "--omnipaxos.health.leaderless-after=1h");

        eventually().until(() -> work().runs().size() >= 2);

        assertThat(jobs().find("job.vacant").orElseThrow().lastRun()).isNull();
    }

    @Test
    void aSchedulerWithAThreadPerRunOverlapsRunsOnRequest() {
        start(Overlapping.class, "--scheduler=perRun");

        eventually().until(() -> work().runs().size() >= 2);

        assertThat(work().runs()).doesNotHaveDuplicates();
        assertThat(work().threads()).allMatch(name -> name.startsWith("per-run-"));
    }

    @ParameterizedTest
    @ValueSource(classes = {Interruptible.class, ReturningOnInterrupt.class, AsyncReturningOnInterrupt.class})
    void aRunThatOutlastsTheDrainIsInterruptedAndRerun(Class<? extends Work> job) {
        start(job, "--omnipaxos.handover.drain-timeout=100ms");
        eventually().until(() -> work().runs().size() == 1);

        context.stop();
        context.start();

        eventually().until(() -> work().runs().size() == 2);
        assertThat(work().runs().get(1)).isEqualTo(work().runs().get(0));
        assertThat(jobs().find("export").orElseThrow().runs())
                .extracting(RunRecord::outcome)
                .containsExactly(Outcome.INTERRUPTED, Outcome.RUNNING);
    }

    @Test
    void recordsSurviveASnapshotAndARestart() {
        start(Billing.class);
        awaitJob("job.close", job -> job.lastRun() != null);
        jobs().pause("job.close").join();
        context.getBean(RestartableNode.class).snapshot().join();
        context.close();

        start(Billing.class);

        assertThat(awaitJob("job.close", JobStatus::paused).lastRun()).isNotNull();
    }

    @Test
    void onePropertyLeavesTheTimersToSpring() {
        start(Billing.class, "--omnipaxos.scheduling.record-runs=off");

        eventually().until(() -> !work().threads().isEmpty());

        assertThat(work().runs()).isEmpty();
        assertThat(context.getBeanProvider(ScheduledJobs.class).getIfAvailable())
                .isNull();
    }

    @Test
    void aTaskCanStillBeRunDirectlyAndCancelled() {
        start(Rare.class);
        eventually().until(context.getBean(Leadership.class)::isLeader);
        ScheduledTask task = context.getBean(ScheduledTaskHolder.class)
                .getScheduledTasks()
                .iterator()
                .next();

        task.getTask().getRunnable().run();
        awaitJob("job.run", job -> job.nextRun() != null);
        task.cancel();

        assertThat(work().threads()).containsExactly(Thread.currentThread().getName());
        assertThat(jobs().find("job.run").orElseThrow().declared()).isFalse();
    }

    @Test
    void aBeanThatIsInitializedAgainKeepsItsJob() {
        start(Rare.class);
        awaitJob("job.run", job -> job.nextRun() != null);
        Object bean = context.getBean("job");

        context.getAutowireCapableBeanFactory().destroyBean(bean);
        context.getAutowireCapableBeanFactory().initializeBean(bean, "job");
        jobs().requestRun("job.run").join();

        assertThat(awaitJob("job.run", job -> job.lastRun() != null).schedules())
                .hasSize(1);
    }

    /** Spring Cloud and custom scopes destroy the target, so Spring does not cancel the timers of its proxy. */
    @Test
    void theReplacementOfADestroyedTargetTakesOverItsJob() {
        start(Export.class);
        awaitJob("export", job -> job.nextRun() != null);
        Work former = work();

        context.getAutowireCapableBeanFactory().destroyBean(AopProxyUtils.getSingletonTarget(former));
        Work replacement = (Work) context.getAutowireCapableBeanFactory().initializeBean(new Export(), "job");
        jobs().requestRun("export").join();

        awaitJob("export", job -> job.lastRun() != null);
        assertThat(replacement.runs()).hasSize(1);
        assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                .hasSize(1);
    }

    @Test
    void mockedSchedulersAndExecutorsAreAccepted() {
        context = application(Rare.class, Minimal.class)
                .initializers((GenericApplicationContext starting) -> {
                    starting.registerBean("taskScheduler", TaskScheduler.class, () -> mock(TaskScheduler.class));
                    starting.registerBean(ThreadPoolTaskExecutor.class, () -> mock(ThreadPoolTaskExecutor.class));
                })
                .web(WebApplicationType.NONE)
                .run(arguments());

        assertThat(jobs().all()).hasSize(1);
    }

    @Test
    void aRunThatItsExecutorDiscardedFailsAndBlocksNoLaterRun() {
        startWithQueuedRun().clear();

        jobs().requestRun("job.run").join();
        eventually().until(() -> !queued.isEmpty());
        work().result().complete(null);
        queued.remove().run();

        assertThat(awaitJob("job.run", job -> job.runningSince() == null).runs())
                .extracting(RunRecord::outcome)
                .containsExactly(Outcome.FAILED, Outcome.SUCCEEDED);
    }

    @Test
    void aHandoverReturnsAQueuedRunWhichThenCannotStart() {
        Runnable call = startWithQueuedRun().remove();
        work().result().complete(null);
        Admission otherWork = context.getBean(Leadership.class).admit();

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(context::stop);
        try {
            awaitJob("job.run", job -> job.runs().isEmpty());
        } finally {
            call.run();
            otherWork.close();
        }

        assertThat(stopped).succeedsWithin(Duration.ofSeconds(60));
        assertThat(work().runs()).isEmpty();
        assertThat(jobs().find("job.run").orElseThrow().nextRun()).isBefore(Instant.now());
    }

    private Queue<Runnable> startWithQueuedRun() {
        context = application(AsyncJob.class, Minimal.class)
                .initializers((GenericApplicationContext starting) ->
                        starting.registerBean("taskExecutor", TaskExecutor.class, () -> queued::add))
                .web(WebApplicationType.NONE)
                .run(arguments(
                        "--omnipaxos.handover.drain-timeout=1m", "--spring.lifecycle.timeout-per-shutdown-phase=2m"));
        eventually().until(() -> !queued.isEmpty());
        return queued;
    }

    @Test
    @Tag("long")
    void aRunWhoseRetryIsRefusedHasNotSucceeded() {
        MethodInterceptor retry = call -> {
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (InterruptedException failed) {
                Leadership leadership = context.getBean(Leadership.class);
                eventually().until(() -> leadership.leaseRemaining().isEmpty());
                return call.proceed();
            }
        };
        ProxyFactory proxy = new ProxyFactory(new Interruptible());
        proxy.addAdvice(retry);
        context = new SpringApplicationBuilder(Minimal.class)
                .initializers((GenericApplicationContext starting) ->
                        starting.registerBean("job", Interruptible.class, () -> (Interruptible) proxy.getProxy()))
                .web(WebApplicationType.NONE)
                .run(arguments("--omnipaxos.handover.drain-timeout=100ms"));
        eventually().until(() -> work().runs().size() == 1);

        context.stop();
        context.start();

        eventually().until(() -> work().runs().size() == 2);
        assertThat(jobs().find("export").orElseThrow().lastRun().outcome()).isEqualTo(Outcome.INTERRUPTED);
    }

    @Test
    void aRunDoesNotWaitForAnotherBeansMethodOfTheSameName() {
        context = application(Delegating.class, Minimal.class)
                .initializers((GenericApplicationContext starting) -> starting.registerBean(Delegate.class))
                .web(WebApplicationType.NONE)
                .run(arguments("--omnipaxos.handover.drain-timeout=100ms"));

        assertThat(awaitJob("job.run", job -> job.lastRun() != null).lastRun().outcome())
                .isEqualTo(Outcome.SUCCEEDED);
    }

    @Test
    void instancesOfAPrototypeRunWithoutARecord() {
        start(Prototype.class);
        List<Work> instances = List.of(work(), work());

        eventually()
                .until(() -> instances.stream().noneMatch(work -> work.threads().isEmpty()));

        assertThat(jobs().all()).isEmpty();
    }

    @Test
    void aDuplicateOrInvalidNameFailsAtStartup() {
        assertThatThrownBy(() -> start(SameName.class)).rootCause().hasMessageContaining("'same' is used by");
        assertThatThrownBy(() -> start(SameName.class, "--job=a/b")).rootCause().hasMessageContaining("'a/b'");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void operatorsSeeAndOperateAJobOverHttp(CapturedOutput output) throws Exception {
        context = application(Rare.class, Everything.class)
                .web(WebApplicationType.SERVLET)
                .run(arguments(
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--management.endpoints.web.exposure.include=omnipaxos",
                        "--management.endpoint.omnipaxos.access=unrestricted"));
        work().result().completeExceptionally(new IllegalStateException("<b>no stock</b>"));
        awaitJob("job.run", job -> job.nextRun() != null);

        assertThat(post("{\"action\":\"pause-job\",\"job\":\" job.run \"}").statusCode())
                .isEqualTo(200);
        assertThat(post("{\"action\":\"run-job\",\"job\":\"job.run\"}").statusCode())
                .isEqualTo(200);
        awaitJob("job.run", job -> job.lastRun() != null);

        assertThat(output).contains("The job job.run was paused", "The job job.run was asked to run");
        JsonNode job = get("").path("jobs").get(0);
        assertThat(job.path("paused").asBoolean()).isTrue();
        assertThat(job.path("nextRun").isNull()).isTrue();
        assertThat(job.path("lastRun").path("trigger").asString()).isEqualTo("MANUAL");
        assertThat(job.path("lastRun").path("error").asString()).endsWith("<b>no stock</b>");
        assertThat(get("/jobs/job.run").path("history")).containsExactly(job.path("lastRun"));
        MeterRegistry meters = context.getBean(MeterRegistry.class);
        assertThat(meters.get("omnipaxos.job.failures")
                        .tag("name", "job.run")
                        .gauge()
                        .value())
                .isOne();
        assertThat(meters.get("omnipaxos.job.runs")
                        .tag("outcome", "failed")
                        .functionCounter()
                        .count())
                .isOne();

        assertThat(post("{\"action\":\"resume-job\",\"job\":\"job.run\"}").statusCode())
                .isEqualTo(200);
        assertThat(get("").path("jobs").get(0).path("nextRun").asString()).contains("-02-29T");
        HttpResponse<String> unknown = post("{\"action\":\"run-job\",\"job\":\"Job.Run\"}");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body()).contains("[job.run]");
        assertThat(post("{\"action\":\"run-job\"}").statusCode()).isEqualTo(400);
        assertThat(post("{\"action\":\"resign\",\"job\":\"job.run\"}").statusCode())
                .isEqualTo(400);
    }

    @TempDir
    Path storage;

    private void start(Class<?> job, String... arguments) {
        context = application(job, Minimal.class).web(WebApplicationType.NONE).run(arguments(arguments));
    }

    private static SpringApplicationBuilder application(Class<?> job, Class<?> configuration) {
        return new SpringApplicationBuilder(configuration)
                .initializers((GenericApplicationContext starting) -> starting.registerBean(
                        "job",
                        job,
                        definition -> definition.setScope(job == Prototype.class ? "prototype" : "singleton")));
    }

    private String[] arguments(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--spring.main.banner-mode=off",
                                "--omnipaxos.storage.directory=" + storage,
                                "--zone=Asia/Tokyo"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private JsonNode get(String path) throws Exception {
        return JsonMapper.shared().readTree(send(request(path)).body());
    }

    private HttpResponse<String> post(String body) throws Exception {
        return send(
                request("").header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                + context.getEnvironment().getProperty("local.server.port") + "/actuator/omnipaxos" + path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private JobStatus awaitJob(String name, Predicate<JobStatus> condition) {
        return eventually().until(() -> jobs().find(name).orElseThrow(), condition);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    private ScheduledJobs jobs() {
        return context.getBean(ScheduledJobs.class);
    }

    private Work work() {
        return context.getBean(Work.class);
    }

    @EnableAsync
    @EnableScheduling
    @ImportAutoConfiguration({
        OmniPaxosAutoConfiguration.class,
        TaskExecutionAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class
    })
    static class Minimal {

        @Bean(defaultCandidate = false)
        SimpleAsyncTaskScheduler perRun() {
            SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
            scheduler.setThreadNamePrefix("per-run-");
            return scheduler;
        }
    }

    @EnableScheduling
    @EnableAutoConfiguration
    static class Everything {}

    abstract static class Work {

        private final List<ScheduledRun> runs = new CopyOnWriteArrayList<>();
        private final List<String> threads = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Void> result = new CompletableFuture<>();

        void note() {
            threads.add(Thread.currentThread().getName());
            ScheduledRun.current().ifPresent(runs::add);
        }

        List<ScheduledRun> runs() {
            return runs;
        }

        List<String> threads() {
            return threads;
        }

        CompletableFuture<Void> result() {
            return result;
        }
    }

    static class Billing extends Work {

        @LeaderOnly
        @Scheduled(cron = EVERY_SECOND, zone = "${zone}")
        @Scheduled(cron = RARELY, zone = "Etc/UTC")
        @Scheduled(cron = Scheduled.CRON_DISABLED)
        void close() {
            note();
        }

        @Scheduled(cron = EVERY_SECOND)
        void onEveryNode() {}
    }

    static class Rare extends Work {

        @LeaderOnly
        @Scheduled(cron = RARELY, zone = "UTC")
        void run() {
            note();
            result().getNow(null);
        }
    }

    static class Export extends Work {

        @LeaderOnly(job = "export")
        @Scheduled(cron = RARELY)
        void run() {
            note();
        }
    }

    static class Delegating {

        private final Delegate delegate;

        Delegating(Delegate delegate) {
            this.delegate = delegate;
        }

        @LeaderOnly
        @Scheduled(fixedRateString = "1h")
        void run() {
            delegate.run();
        }
    }

    static class Delegate {

        @LeaderOnly
        CompletableFuture<Void> run() {
            return new CompletableFuture<>();
        }
    }

    static class Named {

        @LeaderOnly(name = "${missing:invoices}")
        @Scheduled(fixedRateString = "1h")
        void run() {}
    }

    static class BesideAVacantName extends Work {

        @LeaderOnly(name = "vacant")
        @Scheduled(fixedRateString = "1h")
        void vacant() {}

        @LeaderOnly
        @Scheduled(cron = EVERY_SECOND)
        void run() {
            note();
        }
    }

    static class Prototype extends Work {

        @LeaderOnly
        @Scheduled(cron = EVERY_SECOND)
        void run() {
            note();
        }
    }

    static class AsyncJob extends Work {

        @Async
        @LeaderOnly
        @Scheduled(fixedRateString = "1h")
        void run() {
            note();
            result().join();
        }
    }

    static class ReactiveJob extends Work {

        @LeaderOnly
        @Scheduled(fixedRateString = "1h")
        Mono<Void> run() {
            return Mono.delay(Duration.ZERO).doOnNext(elsewhere -> note()).then(Mono.fromFuture(result()));
        }
    }

    static class Overlapping extends Work {

        @LeaderOnly(preventOverlap = false)
        @Scheduled(cron = EVERY_SECOND, scheduler = "${scheduler}")
        void run() {
            note();
            result().join();
        }
    }

    static class Interruptible extends Work {

        @LeaderOnly(job = "export", rerunInterrupted = true)
        @Scheduled(fixedDelayString = "1h")
        void run() throws Exception {
            note();
            result().get();
        }
    }

    static class ReturningOnInterrupt extends Work {

        @LeaderOnly(job = "export", rerunInterrupted = true)
        @Scheduled(fixedDelayString = "1h")
        void run() throws ExecutionException {
            note();
            try {
                result().get();
            } catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @EnableAsync
    static class AsyncReturningOnInterrupt extends ReturningOnInterrupt {

        @Async
        @Override
        @LeaderOnly(job = "export", rerunInterrupted = true)
        @Scheduled(fixedDelayString = "1h")
        void run() throws ExecutionException {
            super.run();
        }
    }

    static class SameName {

        @LeaderOnly(job = "${job:same}")
        @Scheduled(cron = RARELY)
        void first() {}

        @LeaderOnly(job = "same")
        @Scheduled(cron = RARELY)
        void second() {}
    }
}
