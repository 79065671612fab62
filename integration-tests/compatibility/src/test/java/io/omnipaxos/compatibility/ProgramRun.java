package io.omnipaxos.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.DatabaseServer;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.MariaDbServer;
import io.omnipaxos.fixtures.PostgresServer;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.springframework.util.FileSystemUtils;
import redis.embedded.RedisServer;

/** Runs programs in one JVM with its own servers. The system property {@code programs} selects them by a part of their name. */
final class ProgramRun {

    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final Library library;
    private final DatabaseServer database;
    private final Path directory;
    private final boolean withProcesses;

    private ProgramRun(Library library, String kind, DatabaseServer database, boolean withProcesses) {
        this.library = library;
        this.database = database;
        this.directory =
                Path.of("target", "runs", library.version() + "-" + kind).toAbsolutePath();
        this.withProcesses = withProcesses;
    }

    static ProgramRun onPostgres(Library library) {
        return new ProgramRun(library, "postgres", new PostgresServer("max_connections=400", "fsync=off"), false);
    }

    static ProgramRun onMariaDb(Library library) {
        return new ProgramRun(library, "mariadb", new MariaDbServer("--max-connections=400"), false);
    }

    /** Runs the programs that start processes with the default timings, which the load of the other programs would disturb, and the slow ones. */
    static ProgramRun withProcesses(Library library) {
        return new ProgramRun(library, "processes", new PostgresServer("fsync=off"), true);
    }

    /** Runs the programs, and returns a test for each result. */
    Stream<DynamicTest> run() throws IOException {
        assumeTrue(database.isInstalled(), "the database server is not installed");
        CompiledPrograms programs = CompiledPrograms.get();
        List<String> names = programs.classNames().stream()
                .filter(name -> name.contains(System.getProperty("programs", "")))
                .filter(name -> (name.endsWith("ProcessProgram") || name.contains(".Slow")) == withProcesses)
                .toList();
        if (names.isEmpty()) {
            return Stream.empty();
        }
        FileSystemUtils.deleteRecursively(directory);
        Files.createDirectories(directory);

        execute(library.classPath(programs.classesFor(library)), names);

        Properties failures = new Properties();
        try (Reader reader = Files.newBufferedReader(directory.resolve("results.properties"))) {
            failures.load(reader);
        }
        Set<String> tests = failures.stringPropertyNames();
        assertThat(names)
                .as("programs with results")
                .allMatch(name -> tests.stream().anyMatch(test -> test.startsWith(name)));
        return tests.stream().sorted().map(test -> report(test, failures.getProperty(test)));
    }

    private void execute(String classPath, List<String> names) throws IOException {
        int redisPort = FreePorts.one();
        RedisServer redis = RedisServer.newRedisServer()
                .port(redisPort)
                .bind("127.0.0.1")
                .setting("save \"\"")
                .build();
        JavaCommand command = JavaCommand.of("com.example.support.Runner", classPath)
                .options(
                        // Rare collections, because each one pauses all nodes.
                        "-Xms640m",
                        "-Xmx640m",
                        "-XX:MetaspaceSize=256m",
                        "-XX:ReservedCodeCacheSize=160m",
                        // Otherwise it is the first server's temporary directory, which later servers race to create
                        // again.
                        "-Dcatalina.home=" + directory.toAbsolutePath(),
                        "-Dspring.main.banner-mode=off",
                        "-Dspring.data.redis.host=127.0.0.1",
                        "-Dspring.data.redis.port=" + redisPort,
                        "-Dprograms.database-url=" + database.url(database.administrator()))
                .arguments(names)
                .directory(directory);
        try (database) {
            redis.start();
            database.create();
            try (ChildProcess process = command.start(log())) {
                assertThat(process.awaitExit(TIMEOUT))
                        .as(() -> ChildProcess.tail(log()))
                        .isZero();
            }
        } finally {
            redis.stop();
        }
    }

    private DynamicTest report(String test, String failure) {
        return DynamicTest.dynamicTest(
                test,
                () -> assertThat(failure)
                        .withFailMessage("%s: %s%nSee %s", test, failure, log())
                        .isEmpty());
    }

    private Path log() {
        return directory.resolve("output.log");
    }
}
