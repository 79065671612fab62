package io.omnipaxos.faults.lifecycle;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.fixtures.Releases;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.springframework.web.client.RestClient;

/** Three processes of {@link LifeCycleNode} with a PostgreSQL server. Node 1 has the highest priority. */
final class Nodes implements AutoCloseable {

    static final List<Integer> ALL = List.of(1, 2, 3);

    /** The system property {@code control=true} selects the last release. */
    private static final Release RELEASE =
            Boolean.getBoolean("control") ? Release.recorded(Releases.directory()) : Release.current();

    final PostgresServer database = new PostgresServer();

    private final List<Integer> ports = FreePorts.find(ALL.size());
    private final Map<Integer, ChildProcess> processes = new TreeMap<>();
    private final RestClient http = RestClient.create();
    private final Path directory;
    private final List<String> properties = new ArrayList<>();

    /** Rises with each start, because repeated failbacks to one priority double their delay. */
    private int priority;

    record Event(long micros, int node, String text) {}

    /** @param name empty for the cluster's leadership */
    Nodes(String mode, String name, String... more) throws IOException {
        assumeTrue(database.isInstalled(), "PostgreSQL is not installed");
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "life-cycle")), mode)
                .toAbsolutePath();
        database.create();
        properties.addAll(List.of(
                "server.address=127.0.0.1",
                "spring.datasource.url=" + database.url(database.administrator()),
                "omnipaxos.fencing.initialize-schema=always",
                "omnipaxos.mode=" + mode,
                "spring.profiles.include=" + (name.isEmpty() ? "unnamed" : "named")));
        if (mode.equals("embedded")) {
            ALL.forEach(peer -> properties.add("omnipaxos.peers." + peer + "=" + url(peer)));
        } else {
            properties.add("omnipaxos.database.initialize-schema=always");
        }
        properties.addAll(List.of(more));
    }

    void startAll() {
        ALL.forEach(this::launch);
        ALL.forEach(node -> awaitEvent(node, "runner began", 0));
    }

    void start(int node, String... more) {
        long since = now();
        launch(node, more);
        awaitEvent(node, "runner began", since);
    }

    private void launch(int node, String... more) {
        List<String> command = ChildProcess.java();
        // The test kit would replace the defaults of an application.
        command.addAll(List.of(
                "-cp",
                RELEASE.classPath().stream()
                        .map(Path::toString)
                        .filter(entry -> !entry.contains("omnipaxos-spring-boot-starter-test"))
                        .collect(Collectors.joining(File.pathSeparator)),
                LifeCycleNode.class.getName(),
                "--server.port=" + ports.get(node - 1),
                "--omnipaxos.leader-priority=" + (node == 1 ? ++priority : 0)));
        if (properties.contains("omnipaxos.mode=embedded")) {
            command.add("--omnipaxos.pid=" + node);
            command.add("--omnipaxos.storage.directory=" + directory.resolve("node-" + node));
        }
        Stream.concat(properties.stream(), Stream.of(more)).forEach(property -> command.add("--" + property));
        processes.put(node, ChildProcess.start(new ProcessBuilder(command), log(node)));
    }

    ChildProcess process(int node) {
        return processes.get(node);
    }

    void stop(int node) {
        process(node).terminate();
        process(node).awaitExit();
    }

    String post(int node, String path) {
        return http.post().uri(url(node) + path).retrieve().body(String.class);
    }

    /** Returns the node that was elected last. */
    int leader() {
        return awaitEvent(0, "elected", 0).node();
    }

    /** Moves the leadership to a node, or to any other one if that is 0. Returns the new leader. */
    int transfer(int node) {
        int former = leader();
        long since = now();
        if (former == node) {
            return node;
        }
        String pid = node == 0 ? "0" : post(node, "/pid");
        patiently("a transfer")
                .until(() ->
                        leader() != former || post(former, "/transfer/" + pid).equals("true"));
        return awaitEvent(0, "elected", since).node();
    }

    /** Returns the latest such event of a node, or of any node if that is 0. */
    Event awaitEvent(int node, String text, long since) {
        return patiently(text + " on node " + node)
                .failFast(
                        "node " + node + " has exited; see " + directory,
                        () -> node != 0 && !process(node).isAlive())
                .until(
                        () -> events(since).stream()
                                .filter(event -> (node == 0 || event.node() == node)
                                        && event.text().equals(text))
                                .reduce((earlier, later) -> later),
                        Optional::isPresent)
                .orElseThrow();
    }

    List<Event> events(long since) {
        return processes.keySet().stream()
                .flatMap(node -> output(node)
                        .lines()
                        .filter(line -> line.matches(LifeCycleNode.PREFIX + "\\d+ .+"))
                        .map(line -> line.split(" ", 3))
                        .map(words -> new Event(Long.parseLong(words[1]), node, words[2])))
                .filter(event -> event.micros() >= since)
                .sorted(Comparator.comparingLong(Event::micros))
                .toList();
    }

    String output(int node) {
        try {
            return new String(Files.readAllBytes(log(node)), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    ConditionFactory patiently(String condition) {
        return await(condition + "; see " + directory).atMost(Progress.BOUND).pollInSameThread();
    }

    static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    private Path log(int node) {
        return directory.resolve("node-" + node + ".log");
    }

    private String url(int node) {
        return "http://127.0.0.1:" + ports.get(node - 1);
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
        database.close();
    }
}
