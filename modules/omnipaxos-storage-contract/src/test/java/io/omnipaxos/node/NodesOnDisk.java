package io.omnipaxos.node;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Nodes in one process that keep their logs in directories, in many small segments, and apply words. */
final class NodesOnDisk implements AutoCloseable {

    static final String CLUSTER = "recorded";

    private static final int SEGMENT_BYTES = 4096;
    private static final int ENTRIES_OF_A_SNAPSHOT = 25;

    private final Path directory;
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Long, OmniPaxosNode> nodes = new TreeMap<>();
    private final Map<Long, Words> words = new TreeMap<>();

    /**
     * Starts none yet.
     *
     * @param directory of the directories of all nodes
     */
    NodesOnDisk(Path directory) {
        this.directory = directory;
    }

    static FileStorageSettings storage(Path directory, long pid) {
        return new FileStorageSettings(directory.resolve("node-" + pid), CLUSTER, pid, SEGMENT_BYTES);
    }

    void start(long pid, List<Long> members) {
        Words applied = new Words();
        OmniPaxosNode node = new OmniPaxosNode(
                settings(pid, members),
                () -> FileStorage.open(storage(directory, pid)),
                network.transportOf(pid),
                applied,
                new LeadershipListener() {});
        nodes.put(pid, node);
        words.put(pid, applied);
        node.start();
        node.stand();
    }

    private static NodeSettings settings(long pid, List<Long> members) {
        ClusterConfiguration configuration =
                new ClusterConfiguration(1, members, Quorums.majority(members.size()), new TreeMap<>());
        return NodeSettings.defaults(CLUSTER, pid, configuration).toBuilder()
                .ticks(Duration.ofMillis(50), 20, 5)
                .lease(Duration.ofSeconds(1), 0.01)
                .appendTimeout(NodeCluster.PATIENCE)
                .snapshots(ENTRIES_OF_A_SNAPSHOT, 1 << 20)
                .build();
    }

    void stop(long pid) {
        OmniPaxosNode node = nodes.remove(pid);
        if (node != null) {
            node.close();
        }
    }

    OmniPaxosNode node(long pid) {
        OmniPaxosNode node = nodes.get(pid);
        if (node == null) {
            throw new IllegalArgumentException("node " + pid + " does not run");
        }
        return node;
    }

    /** The words that a node has applied, in their order. */
    List<String> words(long pid) {
        return words.get(pid).all();
    }

    OmniPaxosNode awaitLeader() {
        List<OmniPaxosNode> leading = new ArrayList<>();
        NodeCluster.await(
                () -> {
                    nodes.values().stream()
                            .filter(node -> node.leadership().isLeader())
                            .forEach(leading::add);
                    return !leading.isEmpty();
                },
                "no leader");
        return leading.get(0);
    }

    /** Appends on one node; returns when all that run have applied it. */
    void append(long pid, String word) {
        node(pid).append(word.getBytes(StandardCharsets.UTF_8)).join();
        awaitWord(word);
    }

    /** On behalf of the leadership that the leader has. */
    void appendWithToken(String word) {
        OmniPaxosNode leader = awaitLeader();
        leader.leadership()
                .call(token ->
                        leader.append(word.getBytes(StandardCharsets.UTF_8)).join());
        awaitWord(word);
    }

    private void awaitWord(String word) {
        NodeCluster.await(
                () -> nodes.keySet().stream().allMatch(node -> words(node).contains(word)), word + " is missing");
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    private static final class Words implements StateMachine {

        private final List<String> words = new ArrayList<>();

        synchronized List<String> all() {
            return List.copyOf(words);
        }

        @Override
        public synchronized byte[] apply(long index, Command command) {
            words.add(new String(command.payload(), StandardCharsets.UTF_8));
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            List<String> fixed = all();
            return target -> {
                DataOutputStream out = new DataOutputStream(target);
                out.writeInt(fixed.size());
                for (String word : fixed) {
                    out.writeUTF(word);
                }
            };
        }

        @Override
        public synchronized void restore(InputStream source) throws IOException {
            words.clear();
            DataInputStream in = new DataInputStream(source);
            for (int left = in.readInt(); left > 0; left--) {
                words.add(in.readUTF());
            }
        }
    }
}
