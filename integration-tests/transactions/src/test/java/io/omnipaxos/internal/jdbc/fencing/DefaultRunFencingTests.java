package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobKey;
import io.omnipaxos.spring.scheduling.KeyedJobOptions;
import io.omnipaxos.spring.scheduling.KeyedJobs;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Jobs and run-once work without any attribute for fencing, on a real node. */
class DefaultRunFencingTests {

    private static final String RARELY = "0 0 0 29 2 *";
    private static final Instant LEAP_DAY = Instant.parse("2024-02-29T00:00:00Z");

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");
    private final JdbcTemplate outside = new JdbcTemplate(database);
    private final Queue<Callable<?>> steps = new ConcurrentLinkedQueue<>();

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory")
            .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
            .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
            .withBean(Runs.class, () -> new Runs(outside, steps));

    @BeforeEach
    void createTable() {
        outside.execute("create table note (id int)");
    }

    @Test
    void checkedExceptionCommitsAsSpringsRulesSay() {
        steps.add(() -> {
            throw new IOException("no file");
        });

        application.run(context -> assertThat(run(context, "plain", 1)).containsExactly(RunRecord.Outcome.FAILED));

        assertThat(notes()).isOne();
    }

    @Test
    void interruptedRunCommitsItsPartIfNothingRepeatsIt() {
        steps.add(DefaultRunFencingTests::returnInterrupted);

        application.run(context -> assertThat(run(context, "plain", 1)).containsExactly(RunRecord.Outcome.INTERRUPTED));

        assertThat(notes()).isOne();
    }

    @Test
    void interruptedRunLeavesItsWorkToTheRerun() {
        steps.add(DefaultRunFencingTests::returnInterrupted);

        application.run(context -> assertThat(run(context, "repeated", 2))
                .containsExactly(RunRecord.Outcome.INTERRUPTED, RunRecord.Outcome.SUCCEEDED));

        assertThat(notes()).isOne();
    }

    @Test
    void retriedTimeCommitsNothingOfItsFailedAttempts() {
        steps.add(() -> {
            throw new IOException("no file");
        });

        application.run(context -> {
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
            await().until(() -> !jobs.record("retried").schedules().isEmpty());
            jobs.requestRun("retried", LEAP_DAY).join();
            await().until(() -> jobs.unfinished("retried").count() == 0);
            assertThat(jobs.record("retried").runs())
                    .extracting(RunRecord::outcome)
                    .containsExactly(RunRecord.Outcome.FAILED, RunRecord.Outcome.SUCCEEDED);
            assertThat(notes()).isOne();

            jobs.runAgain("retried", LEAP_DAY).join();
            await().until(() -> jobs.unfinished("retried").count() == 0);
            assertThat(notes()).isEqualTo(2);
        });
    }

    @Test
    void runThatHasTimedOutCanStillNoteThat() {
        application.run(context -> {
            steps.add(() -> {
                assertThatExceptionOfType(InterruptedException.class).isThrownBy(new CountDownLatch(1)::await);
                return context.getBean(JdbcTemplate.class).update("insert into note values (1)");
            });

            assertThat(run(context, "timed", 1)).containsExactly(RunRecord.Outcome.TIMED_OUT);
            await().until(() -> notes() == 1);
        });
    }

    /** Otherwise a paused run would lose its work, and the next run would send its mail again. */
    @Test
    void awaitedRunCommitsBesideTheOtherWorkOfItsSuccessor(@TempDir Path log) {
        durable(log).run(context -> {
            run(context, "plain", 1);
            writeAfterSuccessorHasRaised(context, "leader");

            assertThat(run(context, "awaited", 1)).containsExactly(RunRecord.Outcome.SUCCEEDED);
        });

        assertThat(notes()).isEqualTo(3);
    }

    @Test
    void awaitedRunIsRefusedAfterTheNextRunHasBegun(@TempDir Path log) {
        durable(log).run(context -> {
            writeAfterSuccessorHasRaised(context, "job");

            assertThat(run(context, "awaited", 1)).containsExactly(RunRecord.Outcome.INTERRUPTED);
        });

        assertThat(notes()).isOne();
    }

    /** The next run writes before and after the rows of this kind get a newer token. */
    private void writeAfterSuccessorHasRaised(ApplicationContext context, String kind) {
        JdbcTemplate fenced = context.getBean(JdbcTemplate.class);
        steps.add(() -> {
            fenced.update("insert into note values (1)");
            assertThat(outside.update("update omnipaxos_fence set token = token + 1 where resource_kind = ?", kind))
                    .isOne();
            return fenced.update("insert into note values (2)");
        });
    }

    @Test
    void seedRunsAgainOnlyInADatabaseWithoutItsRow(@TempDir Path log) {
        ApplicationContextRunner durable = durable(log);
        durable.run(context -> context.getBean(Runs.class).seed());
        durable.run(context -> context.getBean(Runs.class).seed());
        durable.withPropertyValues("omnipaxos.fencing.table-name=other")
                .run(context -> context.getBean(Runs.class).seed());
        assertThat(notes()).isOne();

        outside.execute("drop all objects");
        createTable();
        durable.run(context -> context.getBean(Runs.class).seed());
        durable.run(context -> context.getBean(Runs.class).seed());

        assertThat(notes()).isOne();
    }

    @Test
    void seedWhoseRowWasNeverSeenDoesNotRunAgain(@TempDir Path log) {
        ApplicationContextRunner durable = durable(log);
        durable.withPropertyValues("omnipaxos.fencing.all-methods=false")
                .run(context -> context.getBean(Runs.class).seed());

        durable.run(context -> context.getBean(Runs.class).seed());

        assertThat(notes()).isOne();
    }

    @Test
    void writesOfARunOnceTaskAreFenced() {
        application.run(context -> context.getBean(RunOnceTasks.class).run("task", Duration.ofMinutes(1), () -> {
            context.getBean(JdbcTemplate.class).update("insert into note values (1)");

            assertThat(fencedNames()).containsExactly("omnipaxos.run-once:task");
        }));

        assertThat(notes()).isOne();
    }

    @Test
    void keyedJobIsFencedUnlessItOptsOut() {
        application.run(context -> {
            for (String job : List.of("bare", "optedOut")) {
                KeyedJobOptions options = KeyedJobOptions.defaults();
                context.getBean(KeyedJobs.class)
                        .declare(
                                job,
                                job.equals("bare") ? options : options.unfenced(),
                                () -> List.of(JobKey.at("key", Instant.EPOCH.plusSeconds(1))),
                                run -> context.getBean(JdbcTemplate.class).update("insert into note values (1)"));
            }

            await().until(() -> notes() == 2);
            assertThat(fencedNames()).singleElement().asString().contains("bare");
        });
    }

    private ApplicationContextRunner durable(Path log) {
        return application.withPropertyValues("omnipaxos.storage.type=file", "omnipaxos.storage.directory=" + log);
    }

    private List<String> fencedNames() {
        return outside.queryForList(
                "select distinct resource_name from omnipaxos_fence where scheduled_time = 0", String.class);
    }

    private static boolean returnInterrupted() {
        Thread.currentThread().interrupt();
        return true;
    }

    private int notes() {
        return outside.queryForObject("select count(*) from note", Integer.class);
    }

    private static List<RunRecord.Outcome> run(ApplicationContext context, String job, int count) {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        await().until(() -> jobs.find(job)
                .filter(status -> status.recorded() && status.nextRun() != null)
                .isPresent());
        jobs.requestRun(job).join();
        return await().until(
                        () -> jobs.record(job).runs().stream()
                                .filter(run -> !run.isRunning())
                                .map(RunRecord::outcome)
                                .toList(),
                        outcomes -> outcomes.size() >= count);
    }

    @EnableScheduling
    @EnableTransactionManagement
    static class Runs {

        private final JdbcTemplate jdbc;
        private final Queue<Callable<?>> steps;

        Runs(JdbcTemplate jdbc, Queue<Callable<?>> steps) {
            this.jdbc = jdbc;
            this.steps = steps;
        }

        @LeaderOnly(job = "plain")
        @Scheduled(cron = RARELY)
        @Transactional
        public void plain() throws Exception {
            write();
        }

        @LeaderOnly(job = "repeated", rerunInterrupted = true)
        @Scheduled(cron = RARELY)
        @Transactional
        public void repeated() throws Exception {
            write();
        }

        @LeaderOnly(job = "retried", maxRetries = 1, delay = "10ms")
        @Scheduled(cron = RARELY, zone = "UTC")
        @Transactional
        public void retried() throws Exception {
            write();
        }

        @LeaderOnly(job = "timed", timeout = "1s")
        @Scheduled(cron = RARELY)
        public void timed() throws Exception {
            steps.remove().call();
        }

        @LeaderOnly(job = "awaited", waitForUnfinished = true, timeout = "1h")
        @Scheduled(cron = RARELY)
        public void awaited() throws Exception {
            steps.remove().call();
        }

        @RunOnce(value = "seed", waitFor = "1m")
        @Transactional
        public void seed() throws Exception {
            write();
        }

        private void write() throws Exception {
            jdbc.update("insert into note values (1)");
            Callable<?> step = steps.poll();
            if (step != null) {
                step.call();
            }
        }
    }
}
