package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.log.contract.StorageText;
import io.omnipaxos.storage.file.FileStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Directories of four nodes that each release wrote: segments, snapshots, a compacted log, changes of leader and of
 * members, starts. Beside each stands what that release read in it. Never change these files: disks in production are as
 * they are. {@link #main} records those of a new release.
 */
@Timeout(120)
@ParameterizedClass
@ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"})
@Tag("component")
class RecordedNodesTest {

    private static final List<Long> FIRST_MEMBERS = List.of(1L, 2L, 3L);

    @TempDir
    private Path directory;

    private final Path recorded;

    RecordedNodesTest(String release) {
        recorded = Path.of("src", "test", "resources", "recorded", release, "disk-1");
    }

    @BeforeEach
    void copyDirectories() throws IOException {
        copy(recorded, directory);
    }

    /** Node 1 was removed, node 2 crashed, node 3 led at the end, node 4 had joined. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everythingIsReadAsItWasWritten(long pid) throws IOException {
        assertThat(textOf(directory, pid)).isEqualTo(Files.readString(recorded.resolve("node-" + pid + ".txt")));
    }

    @Test
    void theNodesGoOn() throws Exception {
        List<String> before = allWords();
        long formerToken = 0;
        for (int start = 1; start <= 2; start++) {
            try (NodesOnDisk nodes = new NodesOnDisk(directory)) {
                for (long pid = 1; pid <= 4; pid++) {
                    nodes.start(pid, FIRST_MEMBERS);
                }
                long token = nodes.awaitLeader().leadership().call(held -> held);
                nodes.appendWithToken("after start " + start);

                before.add("after start " + start);
                assertThat(token).isGreaterThan(formerToken).isGreaterThan(lastTokenOfRelease());
                for (long pid = 1; pid <= 4; pid++) {
                    assertThat(nodes.words(pid)).as("node %d", pid).isEqualTo(before);
                }
                formerToken = token;
            }
        }
    }

    private List<String> allWords() throws IOException {
        return new ArrayList<>(Files.readAllLines(recorded.resolve("words.txt")));
    }

    /** The index of the last leadership entry. */
    private long lastTokenOfRelease() throws IOException {
        return Files.readAllLines(recorded.resolve("node-3.txt")).stream()
                .filter(line -> line.matches("\\d+ leadership .*"))
                .mapToLong(line -> Long.parseLong(line.split(" ")[0]))
                .max()
                .orElseThrow();
    }

    private static String textOf(Path directory, long pid) {
        try (FileStorage storage = FileStorage.open(NodesOnDisk.storage(directory, pid))) {
            return StorageText.of(storage);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            paths.forEach(path -> {
                Path target = to.resolve(from.relativize(path).toString());
                try {
                    if (Files.isDirectory(path)) {
                        Files.createDirectories(target);
                    } else {
                        Files.copy(path, target);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    /** Records the directories of the present version in a new one, the argument. */
    public static void main(String[] arguments) throws IOException {
        Path target = Files.createDirectories(Path.of(arguments[0]));
        Path running = Files.createTempDirectory("running");
        List<String> words;
        try (NodesOnDisk nodes = new NodesOnDisk(running)) {
            FIRST_MEMBERS.forEach(pid -> nodes.start(pid, FIRST_MEMBERS));
            nodes.awaitLeader();
            appendThirty(nodes, "first");
            nodes.appendWithToken("on behalf of the first leader");
            transfer(nodes, 2);
            nodes.stop(1);
            appendThirty(nodes, "without node 1");
            nodes.start(1, FIRST_MEMBERS);
            nodes.start(4, FIRST_MEMBERS);
            nodes.append(1, "nodes 1 and 4 have caught up");
            changeMembers(nodes);
            transfer(nodes, 3);
            appendThirty(nodes, "other members");
            nodes.appendWithToken("");
            nodes.append(4, "größer als ein Sektor: " + "x".repeat(600));
            words = nodes.words(3);
            // As a crash leaves it: nothing was closed.
            copy(running.resolve("node-2"), target.resolve("node-2"));
        }
        for (long pid : List.of(1L, 3L, 4L)) {
            copy(running.resolve("node-" + pid), target.resolve("node-" + pid));
        }
        Files.write(target.resolve("words.txt"), words);
        // Reading writes, too, so it is done elsewhere.
        Path read = Files.createTempDirectory("read");
        copy(target, read);
        for (long pid = 1; pid <= 4; pid++) {
            Files.writeString(target.resolve("node-" + pid + ".txt"), textOf(read, pid));
        }
    }

    private static void appendThirty(NodesOnDisk nodes, String what) {
        for (int i = 1; i <= 30; i++) {
            nodes.append(2 + i % 2, what + " " + i);
        }
    }

    private static void transfer(NodesOnDisk nodes, long to) {
        NodeCluster.await(
                () -> nodes.node(to).leadership().isLeader()
                        || !nodes.awaitLeader().leadership().transferTo(to).join()
                                && nodes.node(to).leadership().isLeader(),
                "node " + to + " does not lead");
    }

    private static void changeMembers(NodesOnDisk nodes) {
        TreeMap<Long, String> addresses = new TreeMap<>();
        addresses.put(4L, "http://node-4.example:8080/größe");
        ReconfigurationRequest request =
                new ReconfigurationRequest(new TreeSet<>(List.of(2L, 3L, 4L)), null, addresses, 0);
        nodes.awaitLeader().reconfigure(request).join();
    }
}
