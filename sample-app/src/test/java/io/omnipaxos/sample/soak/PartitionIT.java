package io.omnipaxos.sample.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.fixtures.Relay;
import io.omnipaxos.sample.cluster.LeaderClaims;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/**
 * Real processes under load, between which single links are cut and mended, so that partial partitions move, and which
 * are killed meanwhile. Afterwards their logs are read from their disks and compared. {@code -Dsoak.seconds=3600} makes
 * it long; {@code -Dsoak.seed} repeats the order of faults.
 */
@Tag("long")
class PartitionIT {

    private static final Duration FAULTS = Duration.ofSeconds(Long.getLong("soak.seconds", 30));
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final int LONGEST_STEP_MILLIS = 4_000;

    private final Random random = new Random(Long.getLong("soak.seed", 1));
    private final Outcomes outcomes = new Outcomes();
    private final List<SoakNode> nodes = new ArrayList<>();
    private final List<Relay> links = new ArrayList<>();
    private final Set<SoakNode> killed = new LinkedHashSet<>();
    private final Map<Long, Long> writers = new TreeMap<>();
    private long starts;
    private int kills;
    private int cuts;

    @AfterEach
    void endAll() throws IOException {
        nodes.forEach(SoakNode::close);
        for (Relay link : links) {
            link.close();
        }
    }

    @Test
    void theLogsOfThreeNodesStayEqual() throws IOException {
        logsStayEqual(3);
    }

    @Test
    void theLogsOfFiveNodesStayEqual() throws IOException {
        logsStayEqual(5);
    }

    private void logsStayEqual(int size) throws IOException {
        makeCluster(size);
        nodes.forEach(this::start);
        awaitAppendsOfAll();
        Map<Long, Long> tokens;
        try (LeaderClaims claims = new LeaderClaims(nodes.stream().map(node -> node::leading))) {
            long end = System.nanoTime() + FAULTS.toNanos();
            while (System.nanoTime() < end) {
                if (random.nextInt(5) == 0) {
                    killOrStart();
                } else {
                    cutOrMend();
                }
                letWork();
                assertThat(nodes).allMatch(node -> node.isAlive() != killed.contains(node), "runs unless killed");
            }
            links.forEach(Relay::mend);
            List.copyOf(killed).forEach(this::start);
            awaitAppendsOfAll();
            claims.assertNeverTwo();
            tokens = claims.owners();
        }
        ExactlyOnce.check(nodes, outcomes);
        long applied = nodes.get(0).get("/soak/tally").json().path("index").asLong();
        nodes.forEach(SoakNode::terminate);
        try (StoredLogs logs = new StoredLogs(nodes, applied)) {
            logs.check();
            assertThat(logs.leaders()).as("tokens in the log").containsAllEntriesOf(tokens);
            outcomes.acknowledgedOfEach().forEach((writer, acknowledged) -> {
                BitSet missing = (BitSet) acknowledged.clone();
                missing.andNot(logs.commands().getOrDefault(writer, new BitSet()));
                assertThat(missing.stream())
                        .as("acknowledged to %d but not in the log", writer)
                        .isEmpty();
            });
            System.out.printf(
                    "%d nodes, %d s of faults: %d appends acknowledged, %d refused, %d of unknown outcome; %d kills, %d cuts,"
                            + " %d leaders; %d entries compared%n",
                    size,
                    FAULTS.toSeconds(),
                    outcomes.acknowledged(),
                    outcomes.refused(),
                    outcomes.unknown(),
                    kills,
                    cuts,
                    logs.leaders().size(),
                    logs.compared());
        }
    }

    private void makeCluster(int size) throws IOException {
        Path directory =
                Path.of("target", "clusters", "PartitionIT", size + "-nodes").toAbsolutePath();
        FileSystemUtils.deleteRecursively(directory);
        Files.createDirectories(directory);
        Iterator<Integer> free = FreePorts.find(size * size).iterator();
        List<Integer> ports = new ArrayList<>();
        for (int pid = 1; pid <= size; pid++) {
            ports.add(free.next());
        }
        for (int pid = 1; pid <= size; pid++) {
            List<String> arguments = new ArrayList<>(List.of(
                    "--soak.window=2",
                    "--soak.bytes=0",
                    // Two seconds: a busy machine ends few leaderships, and the faults end many.
                    "--omnipaxos.election-tick-timeout=40",
                    // The logs are compared from their first entry on.
                    "--omnipaxos.storage.snapshot-after-entries=" + Integer.MAX_VALUE,
                    "--omnipaxos.storage.snapshot-after-size=1TB"));
            for (int peer = 1; peer <= size; peer++) {
                int port = ports.get(peer - 1);
                if (peer != pid) {
                    int relay = free.next();
                    links.add(new Relay(relay, port));
                    port = relay;
                }
                arguments.add("--omnipaxos.peers." + peer + "=http://127.0.0.1:" + port);
            }
            nodes.add(new SoakNode(pid, ports.get(pid - 1), directory, arguments, outcomes));
        }
    }

    /** Every start is a writer of its own. */
    private void start(SoakNode node) {
        node.start(++starts);
        writers.put(node.pid(), starts);
        killed.remove(node);
    }

    private void killOrStart() {
        if (!killed.isEmpty() && random.nextBoolean()) {
            start(any(List.copyOf(killed)));
            return;
        }
        // A node that still starts has nothing to lose, and on a busy machine there would soon be no other.
        List<SoakNode> running = nodes.stream()
                .filter(node -> node.get("/actuator/omnipaxos").isOk())
                .toList();
        if (running.size() > nodes.size() / 2 + 1) {
            SoakNode victim = any(running);
            victim.kill();
            killed.add(victim);
            kills++;
        }
    }

    private void cutOrMend() {
        // With more than two fifths cut there is hardly ever a majority around any node.
        boolean full = links.stream().filter(Relay::isCut).count() >= links.size() * 2 / 5;
        Relay link = any(links.stream().filter(one -> one.isCut() || !full).toList());
        if (link.isCut()) {
            link.mend();
        } else {
            link.cut(any(List.of(Relay.Fault.values())));
            cuts++;
        }
    }

    private <T> T any(List<T> choice) {
        return choice.get(random.nextInt(choice.size()));
    }

    /** Goes on after some appends, or after a while, as the faults may leave no leader. */
    private void letWork() {
        long enough = outcomes.acknowledged() + 1 + random.nextInt(10_000);
        long end = System.nanoTime()
                + Duration.ofMillis(random.nextInt(LONGEST_STEP_MILLIS)).toNanos();
        await().atMost(PATIENCE).until(() -> outcomes.acknowledged() >= enough || System.nanoTime() > end);
    }

    private void awaitAppendsOfAll() {
        await("an append of each node is acknowledged")
                .atMost(PATIENCE)
                .until(() -> outcomes.acknowledgedOfEach().keySet().containsAll(writers.values()));
    }
}
