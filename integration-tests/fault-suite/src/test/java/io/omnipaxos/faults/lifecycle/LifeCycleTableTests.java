package io.omnipaxos.faults.lifecycle;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each cell of the election guide's table has an expectation here. One cluster meets all four events, with all kinds of work. */
@Tag("long")
@Tag("scenario")
@Isolated("Beside another cluster, the default lease of embedded mode could run out without a fault")
@ParameterizedClass
@CsvSource({"embedded, ''", "embedded, feed", "database, ''", "database, feed"})
class LifeCycleTableTests {

    private static final List<String> COLUMNS = List.of("election", "deployment", "pause", "crash");

    /**
     * For the text of a cell, the order of the events that it promises. Those of the next leader begin with a plus sign. An
     * exclamation mark excludes an event. The percent sign stands for the row's kind of work.
     */
    private static final Map<String, String> PROMISES = Map.ofEntries(
            entry("elected is called", "callback began, callback finished"),
            entry("revoked is called, and the successor waits for it", "callback revoked, +callback began"),
            entry("revoked is called after the pause", "+callback began, callback revoked"),
            entry("revoked is not called", "+callback began, !callback revoked"),
            entry("waits for the elected callbacks", "callback finished, % began"),
            entry("starts after the elected callbacks", "callback finished, % began"),
            entry(
                    "finishes its unit of work, and is then interrupted",
                    "% finished, % ended, +callback began, !% interrupted"),
            entry("is interrupted after the pause", "+callback began, % interrupted, % ended, !% finished"),
            entry("starts on the successor", "+callback finished, +% began"),
            entry("stops before the successor begins", "% ended, +callback began"),
            entry("stops after the pause", "+callback began, % ended"),
            entry("finishes before the successor begins", "% finished, +callback began, !% interrupted, !% began"),
            entry("continues after the pause", "+callback began, % finished, !% interrupted, !% began"),
            entry("is lost, and the next one runs on the successor", "+% began, !% finished"),
            entry("is true before the callbacks have returned", "isLeader true, callback finished"),
            entry("is false while the work finishes", "isLeader false, task finished, +isLeader true"),
            entry("is false after the pause", "+isLeader true, isLeader false"),
            entry("is true on the successor", "+isLeader true"));

    private static final Map<String, String> KINDS = Map.of(
            "callback",
            "callback",
            "task",
            "task",
            "lifecycle bean",
            "lifecycle",
            "job",
            "job",
            "call",
            "call",
            "`isLeader()`",
            "isLeader");

    /** By column, what happened from that event on. */
    private static final Map<String, List<String>> OBSERVED = new TreeMap<>();

    @Parameter(0)
    String mode;

    @Parameter(1)
    String name;

    @BeforeParameterizedClassInvocation
    static void meetEachEvent(String mode, String name) throws IOException {
        try (Nodes nodes =
                new Nodes(mode, name, "spring.profiles.active=all-kinds", "omnipaxos.names.rebalance-interval=0")) {
            nodes.startAll();
            long since = Nodes.now();
            int leader = nodes.transfer(nodes.leader() % 3 + 1);
            leader = awaitWork(nodes, leader, since);
            record("election", nodes, leader, since);

            since = beginFreshWork(nodes, leader);
            nodes.node(leader).pause();
            int next = awaitWork(nodes, 0, since);
            nodes.node(leader).resume();
            for (String end : List.of(
                    "job finished",
                    "call finished",
                    "task ended",
                    "lifecycle ended",
                    "callback revoked",
                    "isLeader false")) {
                nodes.awaitEvent(leader, end, since);
            }
            record("pause", nodes, leader, since);

            leader = next;
            since = beginFreshWork(nodes, leader);
            nodes.node(leader).stop();
            next = awaitWork(nodes, 0, since);
            record("deployment", nodes, leader, since);
            nodes.start(leader);

            leader = next;
            since = beginFreshWork(nodes, leader);
            nodes.node(leader).kill();
            awaitWork(nodes, 0, since);
            record("crash", nodes, leader, since);
        }
    }

    /** Calls the node as soon as it leads, and waits until all its work has begun. */
    private static int awaitWork(Nodes nodes, int expected, long since) {
        int leader = nodes.awaitEvent(expected, "callback began", since).node();
        CompletableFuture<Void> unused =
                CompletableFuture.runAsync(() -> nodes.post(leader, "/call"), work -> new Thread(work).start());
        Stream.of("task", "lifecycle", "job", "call").forEach(kind -> nodes.awaitEvent(leader, kind + " began", since));
        return leader;
    }

    /** Returns a moment at which a unit, a run and a call all have most of their work ahead. */
    private static long beginFreshWork(Nodes nodes, int leader) {
        long since = Nodes.now();
        nodes.patiently("a fresh unit and run")
                .pollInterval(Duration.ofMillis(20))
                .until(() -> Stream.of("task", "job")
                                .allMatch(kind -> nodes.events(Nodes.now() - 1_800_000).stream()
                                        .anyMatch(event -> event.node() == leader
                                                && event.text().equals(kind + " began")))
                        && nodes.events(0).stream()
                                .filter(event ->
                                        event.node() == leader && event.text().startsWith("call "))
                                .reduce((earlier, later) -> later)
                                .orElseThrow()
                                .text()
                                .equals("call finished"));
        CompletableFuture<Void> unused =
                CompletableFuture.runAsync(() -> nodes.post(leader, "/call"), work -> new Thread(work).start());
        nodes.awaitEvent(leader, "call began", since);
        return Nodes.now();
    }

    private static void record(String column, Nodes nodes, int leader, long since) {
        OBSERVED.put(
                column,
                nodes.events(since).stream()
                        .map(event -> (event.node() == leader ? "" : "+") + event.text())
                        .toList());
    }

    static List<Arguments> cells() throws IOException {
        List<Arguments> cells = new ArrayList<>();
        Files.readAllLines(Repository.file("docs/guide/leader-election.md")).stream()
                .dropWhile(line -> !line.equals("| | " + String.join(" | ", COLUMNS) + " |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(2, line.length() - 2).split(" \\| ", -1))
                .forEach(row -> IntStream.range(0, COLUMNS.size())
                        .forEach(column -> cells.add(Arguments.of(row[0], COLUMNS.get(column), row[column + 1]))));
        assertThat(cells).hasSize(KINDS.size() * COLUMNS.size());
        return cells;
    }

    @ParameterizedTest(name = "{0} at {1}: {2}")
    @MethodSource("cells")
    void cellHolds(String row, String column, String text) {
        assertThat(PROMISES).containsKey(text);
        List<String> promised =
                List.of(PROMISES.get(text).replace("%", KINDS.get(row)).split(", "));
        List<String> ordered =
                promised.stream().filter(event -> !event.startsWith("!")).toList();

        List<String> observed = OBSERVED.get(column);

        assertThat(observed.stream().filter(ordered::contains).distinct())
                .as("%s '%s': %s", mode, name, observed)
                .containsExactlyElementsOf(ordered);
        assertThat(observed).noneMatch(event -> promised.contains("!" + event));
    }
}
