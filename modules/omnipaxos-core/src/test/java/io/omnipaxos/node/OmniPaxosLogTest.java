package io.omnipaxos.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.apply.Services;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.coordination.CoordinationSettings;
import io.omnipaxos.coordination.Coordinator;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OmniPaxosLogTest extends SessionLogContract {

    private MemoryStorage storage = new MemoryStorage();
    private Services services;
    private OmniPaxosNode node;

    @Override
    protected ServiceLog open(Services toRun) {
        services = toRun;
        NodeSettings settings = NodeCluster.settingsOfOne().toBuilder()
                .drainTimeout(Duration.ofMillis(1))
                .build();
        node = new OmniPaxosNode(
                settings,
                () -> storage,
                new InMemoryNetwork().transportOf(1),
                LeadershipListener.NONE,
                List.of(),
                Host.machine(),
                ElectionAlgorithm.BALLOT,
                services);
        node.start();
        node.stand();
        NodeCluster.await(node.leadership()::isLeader, "no leader");
        return node;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try")
    void subscribersSkipCommandsOfAReleasedLock(boolean fromSnapshot) {
        Coordinator coordinator = new Coordinator(CoordinationSettings.DEFAULTS);
        open(new Services(StateMachine.NONE, List.of(coordinator), null));
        FencedLock lock = coordinator.locks().tryLock("key").orElseThrow();
        long from = fromSnapshot ? node.snapshot().join() + 1 : 1;
        try (Admission.Scope scope = lock.bind()) {
            node.append(new byte[] {1}).join();
            lock.close();
            assertThat(outcome(node.append(new byte[] {2}))).isEqualTo(AppendException.Outcome.STALE_TOKEN);
        }
        node.append(new byte[] {3}).join();
        List<Byte> seen = new CopyOnWriteArrayList<>();

        node.commits(from).subscribe(collecting(seen));
        NodeCluster.await(() -> seen.contains((byte) 3), "the last command did not arrive");

        assertThat(seen).containsExactly((byte) 1, (byte) 3);
    }

    private static Flow.Subscriber<CommittedCommand> collecting(List<Byte> seen) {
        return new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(CommittedCommand committed) {
                seen.add(committed.command().payload()[0]);
            }

            @Override
            public void onError(Throwable ended) {}

            @Override
            public void onComplete() {}
        };
    }

    /** A membership change ends the leadership of a single node too. */
    @Override
    protected Admission lead() {
        node.reconfigure(
                        new ReconfigurationRequest(new TreeSet<>(List.of(1L)), Quorums.majority(1), new TreeMap<>(), 0))
                .join();
        NodeCluster.await(node.leadership()::isLeader, "no leader");
        return node.leadership().admit();
    }

    @Override
    protected ServiceLog reload() {
        node.close();
        storage = storage.reopen();
        return open(services);
    }

    @Override
    protected void close() {
        node.close();
    }
}
