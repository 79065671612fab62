package io.omnipaxos.spring.cluster;

import static io.omnipaxos.spring.cluster.RecordedServicesTests.emptyDatabase;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.newFile;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.recordingOf;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.releasedSchema;
import static io.omnipaxos.spring.cluster.WorkApplication.DUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.service.job.RunRecord.Outcome;
import io.omnipaxos.spring.scheduling.JobKey;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Continues from the fencing rows, keyed job records and run-once ids that each release wrote for a {@link WorkApplication}. They
 * were copied while work was in progress, as a crash leaves them. The recordings must never change. {@link #main} records a new
 * release.
 */
class RecordedWorkTests {

    private static final List<String> TABLES = List.of("effect", "omnipaxos_fence");
    private static final Instant LATER = DUE.plusSeconds(60);
    private static final List<JobKey> KEYS = List.of(
            JobKey.at("in the snapshot", DUE),
            JobKey.at("in the log", DUE),
            JobKey.at("committed", DUE),
            JobKey.at("uncommitted", DUE),
            JobKey.cron("paused", "0 0 0 29 2 *", "UTC"));

    static List<String> earlierReleases() {
        return RecordedServicesTests.earlierReleasesFrom("0.4.0");
    }

    static List<String> lastRelease() {
        return List.of(Releases.last());
    }

    @ParameterizedTest
    @MethodSource({"earlierReleases", "lastRelease"})
    @Tag("long")
    @Tag("releases")
    void continuesInDatabaseMode(String release) throws IOException {
        DataSource database = restore(release, "database.sql");

        try (WorkApplication application = new WorkApplication(
                database, KEYS, "omnipaxos.mode=database", "omnipaxos.database.initialize-schema=never")) {
            assertContinues(application, new JdbcTemplate(database));
        }
    }

    @Test
    void continuesFromTheLastReleaseInEmbeddedMode(@TempDir Path directory) throws IOException {
        assertContinuesInEmbeddedMode(Releases.last(), directory);
    }

    @ParameterizedTest
    @MethodSource("earlierReleases")
    @Tag("long")
    @Tag("releases")
    void continuesFromAnEarlierReleaseInEmbeddedMode(String release, @TempDir Path directory) throws IOException {
        assertContinuesInEmbeddedMode(release, directory);
    }

    private static void assertContinuesInEmbeddedMode(String release, Path directory) throws IOException {
        DataSource database = restore(release, "embedded.sql");
        try (FileSystem zip = FileSystems.newFileSystem(recorded(release, "embedded.zip"))) {
            RecordedApplicationTests.copy(zip.getPath("/"), directory);
        }

        try (WorkApplication application =
                new WorkApplication(database, KEYS, "omnipaxos.storage.directory=" + directory)) {
            assertContinues(application, new JdbcTemplate(database));
        }
    }

    private static void assertContinues(WorkApplication application, JdbcTemplate sql) {
        for (String job : List.of("bill", "export/committed", "export/uncommitted")) {
            assertThat(application.awaitSuccess(job, 2).runs())
                    .extracting(RunRecord::outcome)
                    .containsExactly(Outcome.INTERRUPTED, Outcome.SUCCEEDED);
        }
        for (String stage : List.of("in the snapshot", "in the log")) {
            assertThat(application.runOnce(stage)).as(stage).isFalse();
            application.list(JobKey.at(stage, LATER));
            application.awaitSuccess("export/" + stage, 2);
        }
        application.migrate();

        assertThat(application.jobs().record("export/paused").paused()).isTrue();
        assertThat(sql.queryForList("SELECT kind || ' ' || name FROM effect", String.class))
                .containsExactlyInAnyOrder(
                        "job bill",
                        "key committed at " + DUE,
                        "key uncommitted at " + DUE,
                        "key in the snapshot at " + DUE,
                        "key in the snapshot at " + LATER,
                        "key in the log at " + DUE,
                        "key in the log at " + LATER,
                        "once in the snapshot",
                        "once in the log",
                        "once migration");
        assertThat(sql.queryForList(
                        "SELECT resource_kind || ' ' || resource_name FROM omnipaxos_fence WHERE scheduled_time = 0",
                        String.class))
                .as("both versions fence a resource with the same row")
                .doesNotHaveDuplicates();
    }

    private static Path recorded(String release, String file) {
        return recordingOf(release).resolve("fencing-1").resolve(file);
    }

    private static DataSource restore(String release, String rows) throws IOException {
        return databaseWith(
                releasedSchema(release),
                new FileSystemResource(recorded("0.4.0", "schema-h2.sql")),
                new FileSystemResource(recorded(release, rows)));
    }

    private static DataSource databaseWith(Resource... scripts) {
        DataSource database = emptyDatabase();
        new JdbcTemplate(database).execute(WorkApplication.SCHEMA);
        new ResourceDatabasePopulator(scripts).execute(database);
        return database;
    }

    /** Records the version on the class path in the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[0], "fencing-1");
        Resource schema = new ClassPathResource("io/omnipaxos/spring/jdbc/schema-h2.sql");
        recordDatabaseMode(databaseWith(schema), target);
        recordEmbeddedMode(databaseWith(schema), target);
    }

    private static void recordDatabaseMode(DataSource database, Path target) throws IOException {
        List<String> tables = new ArrayList<>(DatabaseRows.LOG_AND_LOCK_TABLES);
        tables.addAll(TABLES);
        try (WorkApplication application = new WorkApplication(database, List.of(), "omnipaxos.mode=database")) {
            application.fill();
            Files.write(newFile(target, "database.sql"), DatabaseRows.export(database, tables));
        }
    }

    private static void recordEmbeddedMode(DataSource database, Path target) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target"), "recorded");
        try (WorkApplication application =
                new WorkApplication(database, List.of(), "omnipaxos.storage.directory=" + directory)) {
            application.fill();
            Files.write(newFile(target, "embedded.sql"), DatabaseRows.export(database, TABLES));
            try (FileSystem zip = FileSystems.newFileSystem(target.resolve("embedded.zip"), Map.of("create", "true"))) {
                RecordedApplicationTests.copy(directory, zip.getPath("/"));
            }
        }
    }
}
