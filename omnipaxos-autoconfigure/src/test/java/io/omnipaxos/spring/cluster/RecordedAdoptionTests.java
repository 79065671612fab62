package io.omnipaxos.spring.cluster;

import static io.omnipaxos.spring.cluster.RecordedServicesTests.emptyDatabase;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.newFile;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.releasedSchema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Continues from the records that each release wrote for adopted ShedLock jobs. The recordings, and the names that they contain,
 * must never change. {@link #main} records a new release.
 */
class RecordedAdoptionTests {

    private static final String SEND = "reports.send";
    private static final String PRINT = "reports.print:print-north";

    @ParameterizedTest
    @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"})
    @Tag("long")
    @Tag("releases")
    void jobsKeepTheirNamesLeadershipsHistoriesAndPauses(String release) throws IOException {
        Path recorded = Path.of("src", "test", "resources", "recorded", release, "shedlock");
        DataSource database =
                databaseWith(releasedSchema(release), new FileSystemResource(recorded.resolve("rows.sql")));

        try (ConfigurableApplicationContext context = start(database)) {
            context.getBean(RestartableNode.class).readBarrier().join();
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);

            assertThat(describe(jobs)).isEqualTo(Files.readAllLines(recorded.resolve("jobs.txt")));
            assertThat(run(jobs, SEND)).containsExactly(Outcome.SUCCEEDED, Outcome.SKIPPED, Outcome.SUCCEEDED);
        }
    }

    private static List<String> describe(ScheduledJobs jobs) {
        List<String> lines = new ArrayList<>();
        for (JobStatus job : jobs.all()) {
            lines.add("job %s under %s, paused: %s".formatted(job.name(), job.leadership(), job.paused()));
            job.runs().forEach(run -> lines.addAll(ServicesApplication.describe(run)));
        }
        return lines;
    }

    /** Runs a job, and returns the outcomes of all its runs. */
    private static List<Outcome> run(ScheduledJobs jobs, String job) {
        int before = outcomes(jobs, job).size();
        jobs.requestRun(job).join();
        return await().atMost(ThreeNodes.PATIENCE).until(() -> outcomes(jobs, job), all -> all.size() > before);
    }

    private static List<Outcome> outcomes(ScheduledJobs jobs, String job) {
        return jobs.find(job).orElseThrow().runs().stream()
                .filter(run -> !run.isRunning())
                .map(RunRecord::outcome)
                .toList();
    }

    private static DataSource databaseWith(Resource... scripts) {
        DataSource database = emptyDatabase();
        new JdbcTemplate(database)
                .execute("CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3),"
                        + " locked_at TIMESTAMP(3), locked_by VARCHAR(255))");
        new ResourceDatabasePopulator(scripts).execute(database);
        return database;
    }

    private static ConfigurableApplicationContext start(DataSource database) {
        return new SpringApplicationBuilder(OmniPaxosAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "omnipaxos.cluster-id=recorded",
                        "omnipaxos.mode=database",
                        "omnipaxos.database.initialize-schema=never",
                        "omnipaxos.scheduling.adopt-shedlock=true",
                        "reports.region=north")
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(DataSource.class, () -> database);
                    beans.registerBean(LockProvider.class, () -> new JdbcTemplateLockProvider(database));
                    beans.registerBean("reports", Reports.class);
                })
                .run();
    }

    /** Records the version on the class path in the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[0], "shedlock");
        DataSource database = databaseWith(new ClassPathResource("io/omnipaxos/spring/database/schema-h2.sql"));
        try (ConfigurableApplicationContext context = start(database)) {
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
            run(jobs, SEND);
            run(jobs, PRINT);
            context.getBean(RestartableNode.class).snapshot().join();
            SimpleLock ofOldReplica = context.getBean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "send", Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow();
            run(jobs, SEND);
            ofOldReplica.unlock();
            jobs.pause(PRINT).join();
            Files.write(newFile(target, "jobs.txt"), describe(jobs));
            Files.write(newFile(target, "rows.sql"), DatabaseRows.export(database, DatabaseRows.LOG_TABLES));
        }
    }

    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Reports {

        @Scheduled(cron = "0 0 0 29 2 MON", zone = "Europe/Berlin")
        @SchedulerLock(name = "send")
        public void send() {}

        @Scheduled(fixedDelayString = "1d", initialDelayString = "1d")
        @SchedulerLock(name = "print-${reports.region}")
        public void print() {
            throw new IllegalStateException("no printer");
        }
    }
}
