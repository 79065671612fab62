package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jobs.context.ContextKeyedJobs;
import io.omnipaxos.internal.jobs.launch.PoolLauncher;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosJdbcAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** The bean {@link KeyedJobs} on a real node. {@link KeyedJobSimulationTests} has the schedules and the faults. */
class KeyedJobsTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");

    private final ApplicationContextRunner node = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory")
            .withBean(Exports.class);

    @Test
    void lazyBeansDeclareTheirJobsAndNothingIsCalledBeforeTheApplicationIsReady() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .lazyInitialization(true)
                .properties("omnipaxos.storage.type=memory", "spring.main.banner-mode=off")
                .run()) {
            assertThat(context.getBean(Application.class).beforeReady).containsExactly("export: 0", "report: 0");
            Exports exports = context.getBean(Exports.class);
            await().until(() -> !exports.runs.isEmpty());

            assertThat(exports.runs).singleElement().satisfies(run -> {
                assertThat(run).isEqualTo(new KeyedRun("export", "a/b", PAST, run.fencingToken()));
                assertThat(run.fencingToken()).isPositive();
            });
        }
    }

    @Test
    @Tag("feature")
    void keysAreAddedOperatedAndRemovedAtRunTime() {
        node.withPropertyValues("omnipaxos.scheduling.key-removal-delay=1s").run(context -> {
            KeyedJobs keyedJobs = context.getBean(KeyedJobs.class);
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
            List<JobKey> table = new CopyOnWriteArrayList<>(List.of(JobKey.at("t1", PAST)));
            List<String> runs = new CopyOnWriteArrayList<>();
            KeyedJob job = keyedJobs.declare(
                    "later",
                    KeyedJobOptions.defaults().refreshInterval(Duration.ofMillis(100)),
                    () -> table,
                    run -> runs.add(run.key()));
            await().until(() -> runs.size() == 1);
            jobs.requestRun(job.nameOf("t1")).join();
            await().until(() -> jobs.count("later", ScheduledJobs.Event.SUCCEEDED) == 2);
            assertThat(jobs.all()).extracting(JobStatus::name).containsExactly("export", "later");

            table.clear();
            await().until(() -> jobs.keys("later").isEmpty());
            assertThat(jobs.record(job.nameOf("t1")).isEmpty()).isTrue();
            assertThat(runs).containsExactly("t1", "t1");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> keyedJobs.declare("later", List::of, run -> {}))
                    .withMessageContaining("already declared");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> keyedJobs.declare("a/b", List::of, run -> {}))
                    .withMessageContaining("is invalid");
            assertThatIllegalStateException()
                    .isThrownBy(() -> keyedJobs.declare(
                            "waits", KeyedJobOptions.defaults().waitForUnfinished(), List::of, run -> {}))
                    .withMessageContaining("but no timeout");
        });
    }

    @Test
    void aRefreshInATransactionTakesEffectAfterItsCommit() {
        node.run(context -> {
            Exports exports = context.getBean(Exports.class);
            await().until(() -> exports.runs.size() == 1);
            TransactionTemplate transactions = new TransactionTemplate(new NoResourceTransactionManager());

            transactions.executeWithoutResult(transaction -> {
                assertThat(exports.job.refresh()).isCompleted();
                exports.table.add(JobKey.at("new", PAST));
            });

            await().until(() -> exports.runs.size() == 2);
        });
    }

    @Test
    void aShutdownStopsListingAndWaitsForTheRunBeforeItDestroysBeans() {
        node.run(context -> {
            Exports exports = context.getBean(Exports.class);
            ContextKeyedJobs keyedJobs = context.getBean(ContextKeyedJobs.class);
            CompletableFuture<Void> began = new CompletableFuture<>();
            CompletableFuture<Boolean> destroyedDuringRun = new CompletableFuture<>();
            KeyedJob job = keyedJobs.declare("slow", () -> List.of(JobKey.at("a", PAST)), run -> {
                began.complete(null);
                await().until(() -> !keyedJobs.isRunning());
                destroyedDuringRun.complete(exports.destroyed);
            });
            assertThat(began).succeedsWithin(PATIENCE);
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);

            context.close();

            assertThat(destroyedDuringRun).isCompletedWithValue(false);
            assertThat(jobs.record("slow/a").runs().get(0).outcome()).hasToString("SUCCEEDED");
            assertThat(job.refresh()).isCompleted();
        });
    }

    @Test
    @Tag("long")
    void inDatabaseModeOnlyAParticipatingNodeRunsKeysAndARemovedKeyLeavesNoFencingRow() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:keyed-jobs;DB_CLOSE_DELAY=-1");
        JdbcTemplate sql = new JdbcTemplate(database);
        List<JobKey> table = new CopyOnWriteArrayList<>();
        IntStream.range(0, 6).forEach(key -> table.add(JobKey.at("t" + key, PAST)));
        List<String> runs = new CopyOnWriteArrayList<>();
        KeyedJobOptions options = KeyedJobOptions.defaults().transactional().refreshInterval(Duration.ofMillis(100));
        ApplicationContextRunner replica = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(OmniPaxosAutoConfiguration.class, OmniPaxosJdbcAutoConfiguration.class))
                .withPropertyValues("omnipaxos.mode=database", "omnipaxos.scheduling.key-removal-delay=1s")
                .withBean(DataSource.class, () -> database)
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
        replica.run(worker -> replica.withPropertyValues("omnipaxos.participate=false")
                .run(observer -> {
                    ScheduledJobs observed = observer.getBean(ScheduledJobs.class);
                    observer.getBean(KeyedJobs.class)
                            .declare("bill", options, () -> table, run -> runs.add("observer"));
                    await().until(() -> observed.keys("bill").size() == 6);
                    worker.getBean(KeyedJobs.class).declare("bill", options, () -> table, run -> runs.add("worker"));
                    await().until(() ->
                            worker.getBean(ScheduledJobs.class).count("bill", ScheduledJobs.Event.SUCCEEDED) == 6);
                    assertThat(runs).hasSize(6).containsOnly("worker");
                    assertThat(sql.queryForList("SELECT * FROM omnipaxos_fence"))
                            .hasSizeGreaterThanOrEqualTo(6);

                    table.clear();
                    await().until(() -> observed.keys("bill").isEmpty());
                    assertThat(sql.queryForList("SELECT * FROM omnipaxos_fence"))
                            .isEmpty();
                }));
    }

    @Test
    void thePoolLimitsItsSpareThreadsAndReturnsToItsSize() {
        PoolLauncher threads = new PoolLauncher("export", 2, failure -> {});
        ThreadPoolExecutor pool = threads.pool();
        try {
            IntStream.range(0, 100).forEach(abandoned -> threads.addSpares(1));
            assertThat(pool.prestartAllCoreThreads()).isEqualTo(8);

            IntStream.range(0, 100).forEach(ended -> threads.addSpares(-1));
            assertThat(pool.getCorePoolSize()).isEqualTo(2);
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void aDisabledNodeAcceptsDeclarationsAndCallsNothing() {
        node.withPropertyValues("omnipaxos.enabled=false", "omnipaxos.scheduling.record-runs=false")
                .run(context -> {
                    Exports exports = context.getBean(Exports.class);

                    assertThat(exports.job.refresh()).isCompleted();
                    assertThat(exports.listings).hasValue(0);
                });
    }

    @Test
    void withoutRunRecordsTheStartFailsWithTheFix() {
        node.withPropertyValues("omnipaxos.scheduling.record-runs=false")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Remove omnipaxos.scheduling.record-runs=false"));
    }

    @Test
    void aNameThatAScheduledMethodHasFailsTheStart() {
        node.withUserConfiguration(Annotated.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("'export' is used by a keyed job and by a scheduled method"));
    }

    static class Exports implements DisposableBean {

        final List<JobKey> table = new CopyOnWriteArrayList<>(List.of(JobKey.at("a/b", PAST)));
        final List<KeyedRun> runs = new CopyOnWriteArrayList<>();
        final AtomicInteger listings = new AtomicInteger();
        final KeyedJob job;
        volatile boolean destroyed;

        Exports(KeyedJobs jobs) {
            job = jobs.declare(
                    "export",
                    KeyedJobOptions.defaults().refreshInterval(Duration.ofHours(1)),
                    () -> {
                        listings.incrementAndGet();
                        return table;
                    },
                    runs::add);
        }

        @Override
        public void destroy() {
            destroyed = true;
        }
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import(Exports.class)
    static class Application {

        final List<String> beforeReady = new CopyOnWriteArrayList<>();

        @Bean
        Object reports(KeyedJobs jobs) {
            return List.of(jobs.declare("report", List::of, run -> {}));
        }

        /** A job that has begun to list would make the runner wait for its keys. */
        @Bean
        ApplicationRunner runner(ConfigurableApplicationContext context, ScheduledJobs jobs) {
            return arguments -> {
                for (JobStatus job : jobs.all()) {
                    context.getBean(KeyedJobs.class)
                            .find(job.name())
                            .orElseThrow()
                            .refresh()
                            .join();
                    beforeReady.add(job.name() + ": " + jobs.keys(job.name()).size());
                }
            };
        }
    }

    @EnableScheduling
    static class Annotated {

        @LeaderOnly(job = "export")
        @Scheduled(cron = "0 0 2 * * *")
        void export() {}
    }

    @SuppressWarnings("serial")
    private static final class NoResourceTransactionManager extends AbstractPlatformTransactionManager {

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
