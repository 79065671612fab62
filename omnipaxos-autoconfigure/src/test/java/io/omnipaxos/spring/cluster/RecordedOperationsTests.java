package io.omnipaxos.spring.cluster;

import static io.omnipaxos.spring.cluster.OperationsApplication.JOBS;
import static io.omnipaxos.spring.cluster.OperationsApplication.NAMES;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.emptyDatabase;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.newFile;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.recordingOf;
import static io.omnipaxos.spring.cluster.RecordedServicesTests.releasedSchema;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.service.job.RunRecord;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Continues from the unfinished times and the standby that each release stored for two nodes of an {@link OperationsApplication}.
 * Rows and files were copied while the jobs were paused and the second node was on standby. The recordings must never change.
 * {@link #main} records a new release.
 */
@ParameterizedClass
@ValueSource(strings = "0.10.0")
@Tag("long")
@Tag("releases")
class RecordedOperationsTests {

    private static final String FOLDER = "unfinished-times-1";

    private static final BiConsumer<String, Instant> FAILING = (name, time) -> {
        throw new IllegalStateException("The printer is offline");
    };

    private final String release;
    private final Path recorded;
    private final Queue<String> runs = new ConcurrentLinkedQueue<>();

    RecordedOperationsTests(String release) {
        this.release = release;
        this.recorded = recordingOf(release).resolve(FOLDER);
    }

    @Test
    void continuesInEmbeddedMode(@TempDir Path directory) throws IOException {
        for (int pid = 1; pid <= 2; pid++) {
            try (FileSystem zip = FileSystems.newFileSystem(recorded.resolve("node-" + pid + ".zip"))) {
                RecordedApplicationTests.copy(zip.getPath("/"), Files.createDirectory(storageOf(pid, directory)));
            }
        }

        List<Integer> ports = FreePorts.find(2);
        try (OperationsApplication first = peer(1, ports, directory, work("first"));
                OperationsApplication second = peer(2, ports, directory, work("second"))) {
            assertContinues("embedded", first, second);
        }
    }

    @Test
    void continuesInDatabaseMode() throws IOException {
        DataSource database = emptyDatabase();
        new ResourceDatabasePopulator(releasedSchema(release), new FileSystemResource(recorded.resolve("database.sql")))
                .execute(database);

        try (OperationsApplication first = replica(database, "never", work("first"));
                OperationsApplication second = replica(database, "never", work("second"))) {
            assertContinues("database", first, second);
        }
    }

    private void assertContinues(String mode, OperationsApplication first, OperationsApplication second)
            throws IOException {
        List<String> unfinished = Files.readAllLines(recorded.resolve(mode + "-unfinished.txt"));
        String[] standby = Files.readString(recorded.resolve(mode + "-standby.txt"))
                .strip()
                .split("=", 2);
        for (OperationsApplication node : List.of(first, second)) {
            await("a node in sync").until(node.node()::isInSync);
            assertThat(node.standbyRecords().get(standby[0])).contains(standby[1]);
            assertThat(node.unfinished()).isEqualTo(unfinished);
            await("the restart ends the standby").until(node.standby()::nodes, List::isEmpty);
        }

        putOnStandby(first);
        for (String name : NAMES) {
            List<Instant> times = first.unfinishedTimes(name);
            first.jobs().rerun(name, times.get(0)).join();
            first.jobs().dismiss(name, times.get(1)).join();

            await("the rerun of " + name)
                    .untilAsserted(
                            () -> assertThat(second.unfinishedTimes(name)).isEqualTo(times.subList(2, times.size())));
            assertThat(runs).containsExactly(name + " at " + times.get(0) + " on the second node");
            runs.clear();
        }
    }

    private BiConsumer<String, Instant> work(String node) {
        return (name, time) -> runs.add(name + " at " + time + " on the " + node + " node");
    }

    /** The request is refused until the node knows that the other one is a candidate. */
    private static void putOnStandby(OperationsApplication node) {
        await("the standby")
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof IllegalStateException)
                .until(() -> node.standby().begin(node.standby().ownPid()).join());
    }

    private static OperationsApplication peer(
            int pid, List<Integer> ports, Path directory, BiConsumer<String, Instant> work) {
        return new OperationsApplication(
                null,
                work,
                "omnipaxos.pid=" + pid,
                "omnipaxos.peers.1=http://127.0.0.1:" + ports.get(0),
                "omnipaxos.peers.2=http://127.0.0.1:" + ports.get(1),
                "omnipaxos.transport.address=127.0.0.1",
                "omnipaxos.transport.port=" + ports.get(pid - 1),
                "omnipaxos.election-tick-timeout=30",
                "omnipaxos.storage.directory=" + storageOf(pid, directory));
    }

    private static OperationsApplication replica(
            DataSource database, String initializeSchema, BiConsumer<String, Instant> work) {
        return new OperationsApplication(
                database, work, "omnipaxos.mode=database", "omnipaxos.database.initialize-schema=" + initializeSchema);
    }

    private static Path storageOf(int pid, Path directory) {
        return directory.resolve("node-" + pid);
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(ThreeNodes.PATIENCE);
    }

    /** Records the version on the class path in the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[0], FOLDER);
        recordDatabaseMode(target);
        recordEmbeddedMode(target);
    }

    private static void recordDatabaseMode(Path target) throws IOException {
        DataSource database = emptyDatabase();
        try (OperationsApplication first = replica(database, "always", FAILING);
                OperationsApplication second = replica(database, "always", FAILING)) {
            fill(first, second);
            recordState(second, target, "database");
            Files.write(
                    target.resolve("database.sql"), DatabaseRows.export(database, DatabaseRows.LOG_AND_LOCK_TABLES));
        }
    }

    private static void recordEmbeddedMode(Path target) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target"), "recorded");
        List<Integer> ports = FreePorts.find(2);
        try (OperationsApplication first = peer(1, ports, directory, FAILING);
                OperationsApplication second = peer(2, ports, directory, FAILING)) {
            fill(first, second);
            recordState(second, target, "embedded");
            for (int pid = 1; pid <= 2; pid++) {
                try (FileSystem zip =
                        FileSystems.newFileSystem(target.resolve("node-" + pid + ".zip"), Map.of("create", "true"))) {
                    RecordedApplicationTests.copy(storageOf(pid, directory), zip.getPath("/"));
                }
            }
        }
    }

    /**
     * The snapshots get the standby, times that have left their history, and counts of dropped times. The log gets further failures
     * and a dismissal for each name.
     */
    private static void fill(OperationsApplication first, OperationsApplication second) {
        await("a node in sync").until(second.node()::isInSync);
        putOnStandby(second);
        await("times that only the list has")
                .until(() -> first.unfinishedTimes("bill").size()
                                > first.jobs().record("bill").runs().size() + 1
                        && first.jobs().unfinished("export/north").dropped() > 0
                        && first.jobs().unfinished("export/south").dropped() > 0);
        // The log is kept from the last snapshot but one, so it takes two to compact it.
        for (int snapshot = 1; snapshot <= 2; snapshot++) {
            first.node().snapshot().join();
            second.node().snapshot().join();
            int before = first.unfinishedTimes("bill").size();
            await("further failures").until(() -> first.unfinishedTimes("bill").size() > before + 1);
        }

        JOBS.forEach(job -> first.jobs().pause(job).join());
        for (String name : NAMES) {
            await("the last run of " + name)
                    .until(() -> first.jobs().record(name).runs().stream().noneMatch(RunRecord::isRunning));
            first.jobs().dismiss(name, first.unfinishedTimes(name).get(1)).join();
        }
        await("equal lists").until(() -> second.unfinished().equals(first.unfinished()));
    }

    private static void recordState(OperationsApplication onStandby, Path target, String mode) throws IOException {
        String pid = Long.toString(onStandby.standby().ownPid());
        Files.write(newFile(target, mode + "-unfinished.txt"), onStandby.unfinished());
        Files.writeString(
                newFile(target, mode + "-standby.txt"),
                pid + "=" + onStandby.standbyRecords().get(pid).orElseThrow() + "\n");
    }
}
