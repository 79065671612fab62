package io.omnipaxos.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.sample.cluster.SampleNode.Leading;
import io.omnipaxos.sample.cluster.SampleNode.Settled;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.util.FileSystemUtils;

/**
 * A cluster of real processes for one test, with their data and logs under {@code target/clusters}. Ended after the test;
 * if it failed, with the end of each log.
 */
public final class SampleCluster implements BeforeEachCallback, AfterEachCallback {

    /** A process that starts on a busy machine needs some, an election does not. */
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final int size;
    private final ProcessCluster<SampleProcess> processes = new ProcessCluster<>();
    private final List<SampleNode> nodes = new ArrayList<>();
    private boolean usesRelays;
    private Path directory;

    /** Starts nothing: each test says which nodes run, and how. */
    public SampleCluster(int size) {
        this.size = size;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        directory = Path.of("target", "clusters", context.getRequiredTestClass().getSimpleName())
                .resolve(context.getRequiredTestMethod().getName())
                .toAbsolutePath();
        FileSystemUtils.deleteRecursively(directory);
        Files.createDirectories(directory);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException()
                .ifPresent(failure -> processes.nodes().forEach(process -> printTail(process, System.err)));
        processes.close();
        nodes.clear();
    }

    private static void printTail(SampleProcess process, PrintStream out) {
        out.printf("---- the end of %s, which %s%n", process.log(), process.isAlive() ? "runs" : "has ended");
        out.println(process.tail());
    }

    /** Where the test may keep files. */
    public Path directory() {
        return directory;
    }

    /** Adds a process of any kind, which ends with the test. Not started yet. */
    public SampleProcess process(String name, String... arguments) {
        return processes.add(new SampleProcess(name, directory, arguments));
    }

    /** Puts a relay on each link between the nodes that are created afterwards. */
    public void useRelays() {
        usesRelays = true;
    }

    /** Returns the relays of all links between the other nodes. */
    public List<Relay> linksWithout(SampleNode node) {
        return processes.links().stream()
                .filter(link -> !node.process().links().contains(link))
                .toList();
    }

    /** Makes and starts all nodes with these arguments besides. */
    public void start(String... arguments) {
        start(UnpackedSample.command(), arguments);
    }

    /** Makes and starts all nodes with another application. */
    public void start(JavaCommand application, String... arguments) {
        create(application, arguments);
        processes.start();
    }

    /** Creates all nodes without starting them. Must precede any other {@linkplain #process process}. */
    public void create(JavaCommand application, String... arguments) {
        for (long pid = 1; pid <= size; pid++) {
            SampleProcess process = process("node-" + pid, arguments);
            process.use(application);
            nodes.add(new SampleNode(pid, process));
        }
        if (usesRelays) {
            processes.connectThroughRelays(Listener.WEB_SERVER);
        } else {
            processes.connect(Listener.WEB_SERVER);
        }
    }

    public List<SampleNode> nodes() {
        return List.copyOf(nodes);
    }

    public SampleNode node(long pid) {
        return nodes.get(Math.toIntExact(pid - 1));
    }

    public List<SampleNode> others(SampleNode node) {
        return nodes.stream().filter(other -> other.pid() != node.pid()).toList();
    }

    /** Waits until one of the nodes leads and all living ones follow it. */
    public Leading awaitLeader() {
        AtomicReference<Leading> found = new AtomicReference<>();
        await("one leader, seen by all").atMost(PATIENCE).untilAsserted(() -> found.set(onlyLeader()));
        return found.get();
    }

    private Leading onlyLeader() {
        List<SampleNode> living =
                nodes.stream().filter(node -> node.process().isAlive()).toList();
        List<Leading> leading = living.stream()
                .map(SampleNode::leading)
                .flatMap(Optional::stream)
                .toList();
        assertThat(leading).hasSize(1);
        Leading leader = leading.get(0);
        assertThat(living).allSatisfy(node -> assertThat(node.leader()).contains(leader.pid()));
        return leader;
    }

    /** Waits until every living node says that at least this number is settled. */
    public void awaitSettled(long number) {
        await("settled up to " + number)
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(nodes)
                        .filteredOn(node -> node.process().isAlive())
                        .allSatisfy(node -> assertThat(node.lastSettled())
                                .hasValueSatisfying(last -> assertThat(last).isGreaterThanOrEqualTo(number))));
    }

    /** Each number once, by a token that never falls, and a token belongs to one node only. */
    public static void assertSettledOnceWithoutGap(List<Settled> settlements) {
        for (int i = 0; i < settlements.size(); i++) {
            Settled settled = settlements.get(i);
            assertThat(settled.number()).isEqualTo(i + 1L);
            Settled before = settlements.get(Math.max(0, i - 1));
            assertThat(settled.token()).isGreaterThanOrEqualTo(before.token());
            if (settled.token() == before.token()) {
                assertThat(settled.pid()).isEqualTo(before.pid());
            }
        }
    }
}
