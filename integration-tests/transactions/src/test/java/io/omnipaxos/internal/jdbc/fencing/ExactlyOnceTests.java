package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Fenced jobs and locks on a real node. */
@ExtendWith(OutputCaptureExtension.class)
class ExactlyOnceTests {

    private static final String RARELY = "0 0 0 29 2 *";

    private static final DriverManagerDataSource DATABASE =
            new DriverManagerDataSource("jdbc:h2:mem:exactly-once;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);

    /** What the next calls of a job's method do after their insert. */
    private static final Queue<Runnable> STEPS = new ConcurrentLinkedQueue<>();

    /** What happens to the next commits. */
    private static final Queue<Commit> COMMITS = new ConcurrentLinkedQueue<>();

    private static final AtomicInteger CALLS = new AtomicInteger();

    private static ConfigurableApplicationContext context;

    private enum Commit {
        LOST,
        UNCONFIRMED,
        /** As JPA reports it: not as a transaction exception, and the rollback that follows does nothing. */
        UNCONFIRMED_BY_JPA
    }

    @BeforeAll
    static void start() {
        JDBC.execute("create table invoice (job varchar(20), due bigint)");
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--spring.main.banner-mode=off", "--omnipaxos.storage.type=memory");
        await().until(context.getBean(Leadership.class)::isLeader);
        pauseTicks();
    }

    private static void pauseTicks() {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        await().ignoreExceptions().untilAsserted(() -> jobs.pause("tick").join());
        await().until(() -> jobs.find("tick").orElseThrow().runningSince() == null);
    }

    @AfterAll
    static void stop() {
        context.close();
        JDBC.execute("shutdown");
    }

    @BeforeEach
    void reset() {
        JDBC.update("delete from invoice");
        STEPS.clear();
        COMMITS.clear();
        CALLS.set(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNCONFIRMED", "UNCONFIRMED_BY_JPA"})
    void rerunAfterACommitThatWasNotConfirmedDoesNothing(Commit commit) {
        COMMITS.add(commit);

        assertThat(run("bill", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(CALLS).hasValue(1);
        assertThat(invoices()).hasSize(1);
    }

    @Test
    void rerunAfterACommitThatWasLostDoesTheWork() {
        COMMITS.add(Commit.LOST);

        assertThat(run("bill", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(CALLS).hasValue(2);
        assertThat(invoices()).hasSize(1);
    }

    @Test
    void refusedCommitIsAnInterruption() {
        STEPS.add(ExactlyOnceTests::replaceMark);

        assertThat(run("bill", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(invoices()).hasSize(1);
    }

    /** The holder of another leadership does not touch the row of this one. */
    @Test
    void runIsFencedByALaterRunOfItsJobUnderAnotherLeadership() {
        STEPS.add(() -> new JdbcTemplate(new DriverManagerDataSource(DATABASE.getUrl()))
                .update("update omnipaxos_fence set incarnation = incarnation / 2"
                        + " where resource_kind = 'job' and scheduled_time = 0"));

        assertThat(run("bill", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(invoices()).hasSize(1);
    }

    @Test
    void failureOfTheMethodIsNotRerun() {
        STEPS.add(() -> {
            throw new IllegalStateException("no stock");
        });

        assertThat(run("bill", 1)).containsExactly(Outcome.FAILED);
        assertThat(invoices()).isEmpty();
    }

    @Test
    void timeThatIsGivenUpIsReported(CapturedOutput output) {
        COMMITS.addAll(List.of(Commit.LOST, Commit.LOST, Commit.LOST));

        assertThat(run("bill", 3)).containsOnly(Outcome.INTERRUPTED);
        assertThat(invoices()).isEmpty();
        assertThat(output.getAll()).containsOnlyOnce("The job bill gives up its run");
    }

    @Test
    void retryRepeatsOnlyWhatHasNotCommitted() {
        COMMITS.addAll(List.of(Commit.LOST, Commit.UNCONFIRMED));

        assertThat(run("retried", 1)).containsExactly(Outcome.SUCCEEDED);
        assertThat(CALLS).hasValue(2);
        assertThat(invoices()).hasSize(1);
    }

    @Test
    void innerTransactionDoesNotStoreTheTime() {
        STEPS.add(() -> {
            separately(() -> JDBC.update("insert into invoice values ('audit', 0)"));
            COMMITS.add(Commit.LOST);
        });

        assertThat(run("bill", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(JDBC.queryForList("select job from invoice", String.class))
                .containsExactlyInAnyOrder("audit", "bill");
    }

    @Test
    void jobWithoutItsOwnTransactionIsRerunInFull() {
        STEPS.add(ExactlyOnceTests::replaceMark);

        assertThat(run("batches", 2)).containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        assertThat(JDBC.queryForList("select job from invoice", String.class))
                .containsExactlyInAnyOrder("first", "first", "second");
    }

    @Test
    void everyRequestedRunCommitsAndOldTimesAreDeleted() {
        for (int run = 0; run < 14; run++) {
            assertThat(run("bill", 1)).containsExactly(Outcome.SUCCEEDED);
        }

        assertThat(invoices()).hasSize(14).doesNotHaveDuplicates();
        assertThat(JDBC.queryForList(
                        "select scheduled_time from omnipaxos_fence where resource_name = 'bill' and scheduled_time >= ? order by 1",
                        Long.class,
                        invoices().get(0)))
                .isEqualTo(invoices().subList(3, 14));
    }

    @Test
    void operatorsRerunOfAnOldTimeCommitsOnlyIfTheFailedRunHasNot() {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        STEPS.add(() -> {
            throw new IllegalStateException("rolled back");
        });
        STEPS.add(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                throw new IllegalStateException("committed");
            }
        }));
        List<Long> failed = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            assertThat(run("bill", 1)).containsExactly(Outcome.FAILED);
            failed.add(jobs.find("bill").orElseThrow().lastRun().claim().scheduledAt());
        }
        for (int run = 0; run < 12; run++) {
            run("bill", 1);
        }

        for (long time : failed) {
            jobs.rerun("bill", Instant.ofEpochMilli(time)).join();
            await().pollInterval(Duration.ofMillis(10))
                    .until(
                            () -> jobs.find("bill").orElseThrow().lastRun(),
                            run -> run.claim().scheduledAt() == time && run.outcome() == Outcome.SUCCEEDED);
        }

        assertThat(invoices()).hasSize(14).containsOnlyOnceElementsOf(failed);
    }

    @Test
    void cronJobCommitsEachTimeOnceAcrossAnInterruption() {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        COMMITS.add(Commit.UNCONFIRMED);

        jobs.resume("tick").join();
        await().pollInterval(Duration.ofMillis(20)).until(() -> invoices().size() >= 2);
        pauseTicks();

        assertThat(invoices()).doesNotHaveDuplicates().allMatch(time -> time % 1000 == 0);
        assertThat(jobs.find("tick").orElseThrow().runs())
                .filteredOn(run -> run.claim().scheduledAt() == invoices().get(0))
                .extracting(RunRecord::outcome)
                .containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
    }

    /** The only test that uses locks of the shared node, because the first fenced lock sweeps. */
    @Test
    void sweepDeletesOnlyTheRowsOfLocksThatHaveEnded() {
        FencedLocks locks = context.getBean(FencedLocks.class);
        try (FencedLock live = locks.tryLock("live").orElseThrow()) {
            FencedLock crashed = locks.tryLock("crashed").orElseThrow();
            crashed.close();
            leaveRow("omnipaxos.memory", "live", live.fencingToken());
            leaveRow("omnipaxos.memory", "crashed", crashed.fencingToken());
            leaveRow("omnipaxos.memory", "not applied yet", crashed.fencingToken() + 1000);
            leaveRow("other", "foreign", crashed.fencingToken());

            context.getBean(Work.class).exclusive("order", ExactlyOnceTests::insertInvoice);
        }

        assertThat(invoices()).hasSize(1);
        assertThat(JDBC.queryForList(
                        "select resource_name from omnipaxos_fence where resource_kind = 'lock'", String.class))
                .containsExactlyInAnyOrder("live", "not applied yet", "foreign");
    }

    @Test
    void logInMemoryReplacesTheTokenOfAnEarlierStart() {
        Work work = context.getBean(Work.class);
        work.fenced(() -> {});
        JDBC.update("update omnipaxos_fence set token = 2 * token where resource_kind = 'leader'");

        work.fenced(ExactlyOnceTests::insertInvoice);

        assertThat(invoices()).hasSize(1);
    }

    @Test
    void deletedLogIsExplainedWithAStatementThatFixesIt() {
        try (ConfigurableApplicationContext durable = new SpringApplicationBuilder(DatabaseMode.class)
                .web(WebApplicationType.NONE)
                .run("--spring.main.banner-mode=off", "--omnipaxos.mode=database", "--omnipaxos.cluster-id=reset")) {
            await().until(durable.getBean(Leadership.class)::isLeader);
            Work work = durable.getBean(Work.class);
            work.fenced(() -> {});
            JDBC.update("update omnipaxos_fence set token = 2 * token where cluster_id = 'reset'");

            assertThatExceptionOfType(StaleTokenException.class)
                    .isThrownBy(() -> work.fenced(ExactlyOnceTests::insertInvoice))
                    .satisfies(stale -> JDBC.update(
                            stale.getMessage().substring(stale.getMessage().indexOf("DELETE"))));
            work.fenced(ExactlyOnceTests::insertInvoice);
            work.exclusive("order", ExactlyOnceTests::insertInvoice);
            JDBC.update("delete from omnipaxos_fence where cluster_id = 'reset'");
        }

        assertThat(invoices()).hasSize(2);
    }

    private static void insertInvoice() {
        JDBC.update("insert into invoice values ('direct', 0)");
    }

    private static void leaveRow(String clusterId, String key, long token) {
        JDBC.update("insert into omnipaxos_fence values (?, 0, ?, 'lock', ?, ?, 1)", key, clusterId, key, token);
    }

    /** Fails the running transaction as a successor would, but leaves this node the leader. */
    private static void replaceMark() {
        new JdbcTemplate(new DriverManagerDataSource(DATABASE.getUrl()))
                .update("update omnipaxos_fence set incarnation = incarnation / 2 where resource_kind = 'leader'");
    }

    private static void separately(Runnable statements) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(DataSourceTransactionManager.class));
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        template.executeWithoutResult(status -> statements.run());
    }

    private static List<Long> invoices() {
        return JDBC.queryForList("select due from invoice order by due", Long.class);
    }

    /** Requests a run, and returns the outcomes of its attempts. */
    private static List<Outcome> run(String job, int attempts) {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        List<RunRecord> earlier = jobs.find(job).orElseThrow().runs();
        jobs.requestRun(job).join();
        return await().pollInterval(Duration.ofMillis(10))
                .until(
                        () -> jobs.find(job).orElseThrow().runs().stream()
                                .filter(run -> !earlier.contains(run) && !run.isRunning() && !run.rerunPending())
                                .map(RunRecord::outcome)
                                .toList(),
                        outcomes -> outcomes.size() >= attempts);
    }

    private static void insert(String job) {
        JDBC.update(
                "insert into invoice values (?, ?)",
                job,
                ScheduledRun.current().orElseThrow().scheduledTime().toEpochMilli());
    }

    private static void work(String job) {
        CALLS.incrementAndGet();
        insert(job);
        Runnable step = STEPS.poll();
        if (step != null) {
            step.run();
        }
    }

    static class Jobs {

        @LeaderOnly(job = "bill", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        @Transactional
        void bill() {
            work("bill");
        }

        @LeaderOnly(job = "retried", name = "billing", fenced = true)
        @Scheduled(cron = RARELY)
        @Retryable(delay = 0)
        @Transactional
        void retried() {
            work("retried");
        }

        @LeaderOnly(job = "tick", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = "* * * * * *")
        @Scheduled(cron = "*/2 * * * * *")
        @Transactional
        void tick() {
            work("tick");
        }

        @LeaderOnly(job = "batches", fenced = true, rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        void batches() {
            separately(() -> insert("first"));
            separately(() -> work("second"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({OmniPaxosAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    @Import({Applications.Transactions.class, Jobs.class, Work.class})
    @EnableScheduling
    @EnableResilientMethods(proxyTargetClass = true)
    static class Application {

        @Bean
        @SuppressWarnings("serial")
        DataSourceTransactionManager transactionManager() {
            return new DataSourceTransactionManager(DATABASE) {
                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    Commit commit = COMMITS.poll();
                    if (commit == Commit.LOST) {
                        doRollback(status);
                    } else {
                        super.doCommit(status);
                    }
                    if (commit == Commit.UNCONFIRMED_BY_JPA) {
                        throw new DataAccessResourceFailureException("Unable to commit against JDBC Connection");
                    }
                    if (commit != null) {
                        throw new TransactionSystemException("JDBC commit failed", new SQLException("broken pipe"));
                    }
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import({Applications.Transactions.class, Work.class})
    static class DatabaseMode {

        @Bean
        DriverManagerDataSource dataSource() {
            return DATABASE;
        }

        @Bean
        DataSourceTransactionManager transactionManager() {
            return new DataSourceTransactionManager(DATABASE);
        }
    }
}
