package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.scheduling.ScheduledRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** A backup has an interrupted run, whose time commits afterwards. The application's database is not restored. */
class RestoredTimesTests {

    private static final DriverManagerDataSource DATABASE =
            new DriverManagerDataSource("jdbc:h2:mem:restored-times;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);
    private static final AtomicBoolean INTERRUPTS = new AtomicBoolean();

    @TempDir
    Path directory;

    private ConfigurableApplicationContext context;

    @AfterEach
    void stop() {
        context.close();
        JDBC.execute("shutdown");
    }

    @Test
    void timeIsKeptAlthoughTheRestoredRecordDoesNotListItsSuccess() throws IOException {
        Instant time = restoreAfterFurtherRuns(0, 3);
        for (int run = 0; run < 12; run++) {
            requestRun();
        }

        assertThat(rerun(time).outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(invoicesOf(time)).isOne();
        assertThat(JDBC.queryForList("select token from omnipaxos_fence where scheduled_time > 0 and token < 1000000"))
                .hasSize(4);
    }

    @Test
    void timeThatIsNoLongerStoredRunsOnlyAfterTheOperatorWasTold() throws IOException {
        Instant time = restoreAfterFurtherRuns(22, 1);

        RunRecord refused = rerun(time);
        assertThat(refused.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(refused.error()).contains("before a backup was restored");
        assertThat(invoicesOf(time)).isOne();

        JDBC.update("delete from invoice");
        assertThat(rerun(time).outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(invoicesOf(time)).isOne();
    }

    /** The tokens jump at each start of all replicas in database mode, as they do at a restore. */
    @Test
    void restartIsNoRestore() {
        JDBC.execute("create table invoice (due bigint)");
        startReplica();
        INTERRUPTS.set(true);
        Instant time = Instant.ofEpochMilli(requestRun().claim().scheduledAt());
        for (int life = 0; life < 3; life++) {
            for (int run = 0; run < 12; run++) {
                requestRun();
            }
            context.close();
            startReplica();
        }

        assertThat(rerun(time).outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(invoicesOf(time)).isOne();
        assertThat(JDBC.queryForList("select token from omnipaxos_fence where scheduled_time > 0"))
                .hasSizeLessThan(13);
    }

    private void startReplica() {
        start(builder -> builder.initializers(
                        starting -> starting.getBeanFactory().registerSingleton("dataSource", DATABASE))
                .run("--spring.main.banner-mode=off", "--omnipaxos.mode=database"));
    }

    private Instant restoreAfterFurtherRuns(int failures, int successes) throws IOException {
        JDBC.execute("create table invoice (due bigint)");
        start("old");
        INTERRUPTS.set(true);
        Instant time = Instant.ofEpochMilli(requestRun().claim().scheduledAt());
        Path file = directory.resolve("backup");
        try (InputStream backup =
                context.getBean(RestartableNode.class).backup().join().open()) {
            Files.copy(backup, file);
        }
        assertThat(rerun(time).outcome()).isEqualTo(Outcome.SUCCEEDED);
        for (int run = 0; run < failures + successes; run++) {
            INTERRUPTS.set(run < failures);
            requestRun();
        }
        context.close();
        start("new", "omnipaxos.recovery.restore-from=" + file);
        return time;
    }

    private void start(String storage, String... properties) {
        start(builder -> builder.properties(properties)
                .run("--spring.main.banner-mode=off", "--omnipaxos.storage.directory=" + directory.resolve(storage)));
    }

    private void start(Function<SpringApplicationBuilder, ConfigurableApplicationContext> run) {
        context = run.apply(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE));
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        await().pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .untilAsserted(() -> jobs.pause("bill").join());
    }

    private RunRecord requestRun() {
        return awaitRun(jobs -> jobs.requestRun("bill").join());
    }

    private RunRecord rerun(Instant time) {
        return awaitRun(jobs -> jobs.rerun("bill", time).join());
    }

    private RunRecord awaitRun(Consumer<ScheduledJobs> request) {
        ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
        RunRecord before = jobs.find("bill").orElseThrow().lastRun();
        request.accept(jobs);
        return await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(
                        () -> jobs.find("bill").orElseThrow().lastRun(),
                        run -> run != null && !run.equals(before) && !run.isRunning());
    }

    private static int invoicesOf(Instant time) {
        return JDBC.queryForObject("select count(*) from invoice where due = ?", Integer.class, time.toEpochMilli());
    }

    static class Billing {

        @LeaderOnly(job = "bill", fenced = true)
        @Scheduled(cron = "0 0 0 29 2 *")
        @Transactional
        void bill() throws InterruptedException {
            JDBC.update(
                    "insert into invoice values (?)",
                    ScheduledRun.current().orElseThrow().scheduledTime().toEpochMilli());
            if (INTERRUPTS.getAndSet(false)) {
                throw new InterruptedException();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @Import({Applications.Transactions.class, Billing.class})
    @EnableScheduling
    static class Application {

        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(DATABASE);
        }
    }
}
