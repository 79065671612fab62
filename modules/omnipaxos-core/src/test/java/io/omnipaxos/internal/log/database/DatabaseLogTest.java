package io.omnipaxos.internal.log.database;

import static io.omnipaxos.node.NodeCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.node.runtime.SessionService;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.node.SessionLogContract;
import io.omnipaxos.statemachine.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DatabaseLogTest extends SessionLogContract {

    private final MemoryTables tables = new MemoryTables();
    private final Deque<OmniPaxosNode> nodes = new ArrayDeque<>();
    private Services running = Services.of(StateMachine.NONE);

    @Override
    protected ServiceLog open(Services toRun) {
        running = toRun;
        nodes.addFirst(start(toRun));
        await(nodes.getFirst().leadership()::isLeader, "the leadership did not move");
        return nodes.getFirst();
    }

    @Test
    void advisesARestoreIfTheLogWasDeleted() {
        open(running).snapshot().join();
        close();
        tables.truncateLog();

        OmniPaxosNode node = start(running);
        nodes.add(node);

        await(() -> String.valueOf(node.clusterStatus().advice()).contains("restore a backup"), "no advice");
        assertThat(node.leadership().isLeader()).isFalse();
    }

    private OmniPaxosNode start(Services services) {
        long pid = nodes.size() + 1L;
        NodeSettings settings =
                NodeSettings.defaults("test", pid, ClusterConfiguration.majority(1, List.of(pid))).toBuilder()
                        .ticks(Duration.ofMillis(50), 100, 1)
                        .lease(Duration.ofSeconds(5), 0.01)
                        .drainTimeout(Duration.ZERO)
                        .build();
        OmniPaxosNode node = OmniPaxosNode.onDatabase(
                settings,
                tables,
                null,
                new Random(pid),
                LeadershipListener.NONE,
                List.of(),
                NodeEnvironment.of(Host.machine()),
                services);
        node.start();
        node.stand();
        return node;
    }

    /** Passes the leadership to another replica, which returns it when it shuts down. */
    @Override
    protected Admission lead() {
        Leadership leadership = nodes.getFirst().leadership();
        Service second =
                SessionService.of(running) == null ? new Journal(5, 2) : new Coordinator(CoordinationSettings.DEFAULTS);
        OmniPaxosNode other = start(new Services(StateMachine.NONE, List.of(second), null));
        nodes.addLast(other);
        await(() -> leadership.resign().join(), "the leadership did not move");
        other.handOver().join();
        other.close();
        await(leadership::isLeader, "the leadership did not move");
        return leadership.admit();
    }

    @Override
    protected ServiceLog reload() {
        nodes.getFirst().handOver().join();
        close();
        return open(running);
    }

    @Override
    protected void close() {
        nodes.forEach(OmniPaxosNode::close);
    }
}
