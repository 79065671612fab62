package io.omnipaxos.http.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's example as three processes. */
@Timeout(180)
@Tag("component")
class PlainNodeTest {

    private static final Pattern TOKEN = Pattern.compile("leading with token (\\d+)\\R");

    @TempDir
    private Path directory;

    private final Map<Integer, Process> nodes = new HashMap<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process node : nodes.values()) {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void threeNodesFailOverWithoutSpring() throws Exception {
        String classPath = System.getProperty("java.class.path");
        assertThat(classPath).doesNotContain("springframework");
        List<String> urls = FreePorts.find(3).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
        for (int pid = 1; pid <= 3; pid++) {
            ProcessBuilder node = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    classPath,
                    PlainNode.class.getName(),
                    String.valueOf(pid),
                    directory.resolve("data-" + pid).toString());
            node.command().addAll(urls);
            node.environment().put("SECRET", "the secret that only this test knows");
            nodes.put(
                    pid,
                    node.redirectErrorStream(true)
                            .redirectOutput(log(pid).toFile())
                            .start());
        }
        ConditionFactory patiently = await().atMost(Duration.ofMinutes(1));
        // A cluster tolerates a failure once its members have met.
        patiently.until(
                () -> nodes.keySet().stream().allMatch(pid -> output(pid).contains("reaches node")));
        int first = patiently.until(this::newestLeader, pid -> token(pid) > 0);

        nodes.get(first).destroyForcibly().waitFor();

        patiently.untilAsserted(() -> assertThat(token(newestLeader())).isGreaterThan(token(first)));
    }

    @Test
    void theManualShowsThisExample() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/omnipaxos/http/example/PlainNode.java"));

        assertThat(Files.readString(Repository.file("docs/internals/transport.md")))
                .contains(source.substring(source.indexOf("import ")));
    }

    private int newestLeader() {
        return Collections.max(nodes.keySet(), Comparator.comparingLong(this::token));
    }

    private long token(int pid) {
        return TOKEN.matcher(output(pid))
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .max()
                .orElse(0);
    }

    private String output(int pid) {
        try {
            return Files.readString(log(pid), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Path log(int pid) {
        return directory.resolve(pid + ".log");
    }
}
