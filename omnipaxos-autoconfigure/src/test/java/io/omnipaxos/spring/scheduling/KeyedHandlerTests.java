package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeadershipScope;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** What the handler of a keyed job sees on a real node, and what becomes of its failures. */
@ExtendWith(OutputCaptureExtension.class)
class KeyedHandlerTests {

    private static final Instant TIME = Instant.parse("2020-01-01T00:00:00Z");
    private static final AnnotationConfigApplicationContext CONTEXT = new AnnotationConfigApplicationContext();
    private static final SimpleMeterRegistry METERS = new SimpleMeterRegistry();
    private static final ClassLoader LOADER = new ClassLoader(KeyedHandlerTests.class.getClassLoader()) {};
    private static final List<Object> EVENTS = new CopyOnWriteArrayList<>();

    private final Work work = CONTEXT.getBean(Work.class);

    @BeforeAll
    static void start() {
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(DefaultMeterObservationHandler.builder(METERS)
                        .includeActiveObservationLongTaskTimer(true)
                        .build());
        TestPropertyValues.of("omnipaxos.storage.type=memory").applyTo(CONTEXT);
        CONTEXT.setClassLoader(LOADER);
        CONTEXT.registerBean(ObservationRegistry.class, () -> observations);
        CONTEXT.register(Work.class, Connection.class, OmniPaxosAutoConfiguration.class);
        CONTEXT.refresh();
    }

    @AfterAll
    static void stop() {
        CONTEXT.close();
    }

    private static RunRecord run(String job, KeyedJobs.Handler handler) {
        CONTEXT.getBean(KeyedJobs.class).declare(job, () -> List.of(JobKey.at("tenant", TIME)), handler);
        return await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(
                        () -> CONTEXT.getBean(ScheduledJobs.class)
                                .record(job + "/tenant")
                                .runs(),
                        runs -> !runs.isEmpty() && runs.get(0).outcome() != Outcome.RUNNING)
                .get(0);
    }

    @Test
    void moreDueKeysThanPlacesAllRunOnOneThread() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g");
        List<String> seen = new CopyOnWriteArrayList<>();

        CONTEXT.getBean(KeyedJobs.class)
                .declare(
                        "narrow",
                        KeyedJobOptions.defaults().concurrency(1),
                        () -> keys.stream().map(key -> JobKey.at(key, TIME)).toList(),
                        run -> seen.add(run.key()));

        await().atMost(Duration.ofSeconds(30)).until(() -> seen.size() >= keys.size());
        assertThat(seen).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void handlerGetsTheInstantAsItWasListed() {
        Instant listed = TIME.plusNanos(123_456);
        List<Instant> seen = new CopyOnWriteArrayList<>();

        CONTEXT.getBean(KeyedJobs.class)
                .declare("precise", () -> List.of(JobKey.at("tenant", listed)), run -> seen.add(run.scheduledTime()));

        await().atMost(Duration.ofSeconds(30)).until(() -> !seen.isEmpty());
        assertThat(seen).containsExactly(listed);
    }

    @Test
    void handlerAndItsTasksHaveTheTokenOfTheKey(CapturedOutput output) {
        List<Object> seen = new CopyOnWriteArrayList<>();
        Leadership leadership = CONTEXT.getBean(Leadership.class);

        RunRecord record = run(
                "context",
                run -> seen.addAll(List.of(
                        run,
                        leadership.fencingToken(),
                        work.later(leadership::fencingToken).join(),
                        ScheduledRun.current().orElseThrow(),
                        Thread.currentThread().getContextClassLoader())));

        long token = record.id().token();
        assertThat(seen)
                .containsExactly(
                        new KeyedRun("context", "tenant", TIME, token),
                        token,
                        token,
                        new ScheduledRun("context/tenant", TIME),
                        LOADER);
        assertThat(output).doesNotContain("The handler of the keyed job context has returned");
        assertThat(CONTEXT.getBean(Leaderships.class).status()).isEmpty();
        assertThat(EVENTS).isEmpty();
    }

    @Test
    void checkedExceptionFailsTheRunAndIsObservedWithoutTheKey(CapturedOutput output) {
        RunRecord record = run("checked", run -> {
            throw new IOException("disk full");
        });

        assertThat(record.outcome()).isEqualTo(Outcome.FAILED);
        await().untilAsserted(() -> assertThat(output).contains("java.io.IOException: disk full", "\tat io.omnipaxos"));
        assertThat(METERS.get("tasks.scheduled.execution")
                        .tag("code.function", "checked")
                        .timer()
                        .getId()
                        .getTags())
                .extracting(Tag::getValue)
                .containsExactly("checked", KeyedJobs.class.getName(), "IOException", "IOException", "ERROR");
    }

    @Test
    void errorFailsTheRun(CapturedOutput output) {
        RunRecord record = run("error", run -> {
            throw new NoClassDefFoundError("Exporter");
        });

        assertThat(record.outcome()).isEqualTo(Outcome.FAILED);
        await().untilAsserted(() -> assertThat(output).contains("java.lang.NoClassDefFoundError: Exporter"));
    }

    @Test
    void asyncMethodThatOutlastsTheHandlerIsReported(CapturedOutput output) {
        CompletableFuture<Long> release = new CompletableFuture<>();

        run("async", run -> {
            var unused = work.later(release::join);
        });
        release.complete(0L);

        assertThat(output).contains("keyed job async has returned before the @Async method Work.later()");
    }

    @Test
    void leaderOnlyMethodIsReportedEvenOnTheLeader(CapturedOutput output) {
        await().until(CONTEXT.getBean(Leadership.class)::isLeader);

        assertThat(run("nested", work::run).outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(output).contains("The keyed job nested calls the leader-only method Work.run()");
    }

    @Test
    void leadershipScopedBeanIsRefused(CapturedOutput output) {
        RunRecord record =
                run("scoped", run -> CONTEXT.getBean(Connection.class).use());

        assertThat(record.outcome()).isEqualTo(Outcome.FAILED);
        await().untilAsserted(() -> assertThat(output).contains("so the keyed job scoped cannot use it"));
    }

    @Test
    void fencedJobWithoutATransactionManagerIsRefused() {
        KeyedJobs jobs = CONTEXT.getBean(KeyedJobs.class);

        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() ->
                        jobs.declare("unmanaged", KeyedJobOptions.defaults().fenced(), List::of, run -> {}))
                .withMessageContaining(
                        "of the job unmanaged cannot be fenced: there is no JDBC or JPA transaction manager");
    }

    @Test
    void missingTableFailsStartupWithItsStatement() {
        application(KeyedJobOptions.defaults().transactional())
                .withPropertyValues("omnipaxos.fencing.initialize-schema=never")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                failure -> assertThat(failure.faults().get(0).action())
                                        .contains("omnipaxos.fencing.initialize-schema=always", "omnipaxos_fence")));
    }

    @Test
    void rerunsWithoutAnOwnTransactionAndAnExcludedJobAreChecked(CapturedOutput output) {
        application(KeyedJobOptions.defaults().fenced().rerunInterrupted())
                .withPropertyValues("omnipaxos.names.excluded=export,exprot")
                .run(context -> assertThat(output)
                        .contains("The keyed job export is fenced and repeats runs", "lists 'exprot'")
                        .doesNotContain("lists 'export'"));
    }

    private static ApplicationContextRunner application(KeyedJobOptions options) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.type=memory")
                .withBean(KeyedJobOptions.class, () -> options)
                .withBean(Export.class)
                .withBean(
                        DataSourceTransactionManager.class,
                        () -> new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    }

    static class Export {

        Export(KeyedJobs jobs, KeyedJobOptions options) {
            jobs.declare("export", options, List::of, run -> {});
        }
    }

    @EnableAsync(proxyTargetClass = true)
    public static class Work {

        @Async
        public CompletableFuture<Long> later(LongSupplier task) {
            return CompletableFuture.completedFuture(task.getAsLong());
        }

        @LeaderOnly
        public void run(KeyedRun run) {}

        @EventListener
        public void elected(NamedLeaderElectedEvent event) {
            EVENTS.add(event);
        }
    }

    @LeadershipScope
    public static class Connection {

        public void use() {}
    }
}
