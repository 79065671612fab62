package io.omnipaxos.faults.lifecycle;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import io.omnipaxos.fixtures.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    private final ProcessCluster<ProcessNode> processes;
    private final RestClient http = RestClient.create();
    private final Path directory;

    /** Rises with each start, because repeated failbacks to one priority double their delay. */
    private int priority;

    record Event(long micros, int node, String text) {}

    /** @param name empty for the cluster's leadership */
    Nodes(String mode, String name, String... more) throws IOException {
        assumeTrue(database.isInstalled(), "PostgreSQL is not installed");
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "life-cycle")), mode)
                .toAbsolutePath();
        database.create();
        String classPath = JavaCommand.classPath(RELEASE.classPath().stream());
        processes = ProcessCluster.of(
                ALL.size(), directory, JavaCommand.withoutTestKit(LifeCycleNode.class.getName(), classPath));
        processes.set(List.of(
                "spring.datasource.url=" + database.url(database.administrator()),
                "omnipaxos.fencing.initialize-schema=always",
                "omnipaxos.mode=" + mode,
                "spring.profiles.include=" + (name.isEmpty() ? "unnamed" : "named")));
        if (mode.equals("embedded")) {
            processes.connect(Listener.WEB_SERVER);
        } else {
            processes.nodes().forEach(node -> node.listen(Listener.WEB_SERVER));
            processes.set("omnipaxos.database.initialize-schema", "always");
        }
        processes.set(List.of(more));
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
        node(node).set("omnipaxos.leader-priority", node == 1 ? ++priority : 0);
        node(node).start(Stream.of(more).map(property -> "--" + property).toArray(String[]::new));
    }

    ProcessNode node(int node) {
        return processes.node(node);
    }

    String post(int node, String path) {
        return http.post().uri(node(node).url() + path).retrieve().body(String.class);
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
        return (node == 0
                        ? patiently(text)
                        : node(node).await(text, Progress.BOUND).pollInSameThread())
                .until(
                        () -> events(since).stream()
                                .filter(event -> (node == 0 || event.node() == node)
                                        && event.text().equals(text))
                                .reduce((earlier, later) -> later),
                        Optional::isPresent)
                .orElseThrow();
    }

    List<Event> events(long since) {
        return ALL.stream()
                .flatMap(node -> node(node)
                        .output()
                        .lines()
                        .filter(line -> line.matches(LifeCycleNode.PREFIX + "\\d+ .+"))
                        .map(line -> line.split(" ", 3))
                        .map(words -> new Event(Long.parseLong(words[1]), node, words[2])))
                .filter(event -> event.micros() >= since)
                .sorted(Comparator.comparingLong(Event::micros))
                .toList();
    }

    ConditionFactory patiently(String condition) {
        return await(condition + "; see " + directory).atMost(Progress.BOUND).pollInSameThread();
    }

    static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public void close() {
        processes.close();
        database.close();
    }
}
