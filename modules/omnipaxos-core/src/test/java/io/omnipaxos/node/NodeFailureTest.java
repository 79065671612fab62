package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.Storage;
import io.omnipaxos.storage.StorageException;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node reports why it failed, even if it has run out of memory or is being closed. */
@Timeout(60)
@Tag("component")
class NodeFailureTest {

    @Test
    void reportsTheCauseOnceMemoryIsAvailableAgain() throws Exception {
        AtomicBoolean full = new AtomicBoolean();
        Storage storage = new ForwardingStorage(new MemoryStorage()) {
            @Override
            public void check() {
                if (full.get()) {
                    throw new FullHeap();
                }
            }
        };
        try (NodeCluster cluster = NodeCluster.ofOne(storage, StateMachine.NONE)) {
            cluster.recorder(1).await(event -> event.startsWith("elected"));

            full.set(true);

            cluster.recorder(1).await(event -> event.startsWith("revoked"));
            assertThat(cluster.node(1).status().state()).isEqualTo(NodeStatus.State.FAILED);
            assertThat(cluster.node(1).status().failure()).contains("Java heap space");
        }
    }

    @Test
    void stopsWhenAnErrorEscapesATaskOfAnotherThread() {
        Host host = Host.machine();
        ScheduledExecutorService thread = host.thread("other");
        try (OmniPaxosNode node = new OmniPaxosNode(
                NodeCluster.settingsOfOne(),
                MemoryStorage::new,
                new InMemoryNetwork().transportOf(1),
                StateMachine.NONE,
                new NodeCluster.Recorder(),
                List.of(),
                host,
                ElectionAlgorithm.BALLOT)) {
            node.start();

            thread.execute(() -> {
                throw new OutOfMemoryError("Metaspace");
            });

            NodeCluster.await(() -> node.status().state() == NodeStatus.State.FAILED, "the node still runs");
            assertThat(node.status().failure()).contains("OutOfMemoryError: Metaspace");
        } finally {
            thread.shutdown();
        }
    }

    @Test
    void reportsAWriteThatFailsWhileTheNodeIsClosing() throws Exception {
        BlockingStorage blocking = new BlockingStorage();
        AtomicBoolean broken = new AtomicBoolean();
        StorageException diskError = new StorageException("input/output error");
        Storage storage = new ForwardingStorage(blocking) {
            @Override
            public void write(WriteBatch batch) {
                super.write(batch);
                if (broken.get()) {
                    throw diskError;
                }
            }
        };
        CompletableFuture<Throwable> observed = new CompletableFuture<>();
        NodeObserver observer = new NodeObserver() {
            @Override
            public void failed(Throwable cause) {
                observed.complete(cause);
            }
        };
        NodeCluster.Recorder recorder = new NodeCluster.Recorder();
        try (OmniPaxosNode node = new OmniPaxosNode(
                NodeCluster.settingsOfOne(),
                () -> storage,
                new InMemoryNetwork().transportOf(1),
                StateMachine.NONE,
                recorder,
                List.of(observer))) {
            node.start();
            node.stand();
            recorder.await(event -> event.startsWith("elected"));
            CompletableFuture<?> unused = blocking.appendAndBlock(node);
            broken.set(true);

            Thread closing = new Thread(node::close);
            closing.start();
            NodeCluster.await(() -> closing.getState() == Thread.State.TIMED_WAITING, "it waits for no thread");
            blocking.writeOn();
            closing.join();

            assertThat(node.status().state()).isEqualTo(NodeStatus.State.FAILED);
            assertThat(node.status().failure()).contains("input/output error");
            assertThat(observed).succeedsWithin(NodeCluster.PATIENCE).isSameAs(diskError);
        }
    }

    /** The first attempts to describe this error run out of memory too. */
    private static final class FullHeap extends OutOfMemoryError {
        private static final long serialVersionUID = 1L;

        private int attempts;

        @Override
        public String getMessage() {
            if (attempts++ < 2) {
                throw new OutOfMemoryError();
            }
            return "Java heap space";
        }
    }
}
