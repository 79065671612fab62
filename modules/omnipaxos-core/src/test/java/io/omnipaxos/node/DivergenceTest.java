package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.log.Command;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.file.FileStorage;
import io.omnipaxos.storage.file.FileStorageSettings;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
class DivergenceTest {

    private static final ClusterConfiguration THREE = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));

    @Test
    void aNodeWhoseStateDiffersFromTheOthersStopsAndItsStorageIsNotUsedAgain(@TempDir Path directory) {
        FileStorageSettings files = new FileStorageSettings(directory.resolve("3"), "test", 3, 1 << 16);
        InMemoryNetwork network = new InMemoryNetwork();
        List<OmniPaxosNode> nodes = new ArrayList<>();
        try {
            for (long pid = 1; pid <= 3; pid++) {
                Supplier<Storage> storage = pid == 3 ? () -> FileStorage.open(files) : MemoryStorage::new;
                OmniPaxosNode node = new OmniPaxosNode(
                        NodeCluster.unhurried(NodeCluster.settings(pid, THREE)),
                        storage::get,
                        network.transportOf(pid),
                        new Counter(pid == 3 ? 1 : 0),
                        new NodeCluster.Recorder());
                nodes.add(node);
                node.start();
                node.stand();
            }

            NodeCluster.await(() -> nodes.get(2).status().state() == NodeStatus.State.FAILED, "node 3 stops");

            assertThat(nodes.get(2).status().failure()).contains("up to index 1", "node 3", "nodes [1, 2]");
            assertThat(nodes.get(2).leadership().isLeader()).isFalse();
            NodeCluster.await(
                    () -> nodes.get(0).leadership().isLeader()
                            || nodes.get(1).leadership().isLeader(),
                    "one of the others leads");
        } finally {
            nodes.forEach(OmniPaxosNode::close);
        }
        assertThatThrownBy(() -> FileStorage.open(files))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("differs from that of the other nodes")
                .hasMessageContaining("nodes [1, 2]")
                .hasMessageContaining("Move the directory away");
    }

    /** Counts commands, from another number on one node. */
    private record Counter(long first) implements StateMachine {

        @Override
        public byte[] apply(long index, Command command) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}

        @Override
        public long fingerprint() {
            return 7 + first;
        }
    }
}
