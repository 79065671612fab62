package io.omnipaxos.node;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.fixtures.LeadershipContract;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.log.database.DatabaseException;
import io.omnipaxos.internal.log.database.LogTables;
import io.omnipaxos.internal.log.database.MemoryTables;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.statemachine.StateMachine;
import io.omnipaxos.storage.memory.MemoryStorage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The leadership contract on two real nodes: for the cluster's leadership and for a name, on both logs. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("component")
class NodeLeadershipsTest {

    @Nested
    class Embedded extends OnNodes {
        Embedded() {
            super(false, false);
        }
    }

    @Nested
    class Database extends OnNodes {
        Database() {
            super(true, false);
        }
    }

    @Nested
    class NamedEmbedded extends OnNodes {
        NamedEmbedded() {
            super(false, true);
        }
    }

    @Nested
    class NamedDatabase extends OnNodes {
        NamedDatabase() {
            super(true, true);
        }
    }

    abstract static class OnNodes extends LeadershipContract {

        private static final String NAME = "invoices";
        private static final CoordinationSettings WITHOUT_REBALANCING =
                new CoordinationSettings(Duration.ofSeconds(30), Duration.ZERO, 64, 1, 1, 1, Map.of());

        private final boolean database;
        private final boolean named;
        private final InMemoryNetwork network = new InMemoryNetwork();
        private final MemoryTables tables = new MemoryTables();
        private final List<OmniPaxosNode> nodes = new ArrayList<>();
        private final SlowHost firstHost = new SlowHost();
        private volatile boolean disconnected;

        OnNodes(boolean database, boolean named) {
            this.database = database;
            this.named = named;
        }

        @Override
        protected Leadership open(Options options) {
            Coordinator firstNames = new Coordinator(WITHOUT_REBALANCING);
            Coordinator secondNames = new Coordinator(WITHOUT_REBALANCING);
            LeadershipListener listener = named ? LeadershipListener.NONE : options.listener();
            OmniPaxosNode first = start(1, options, listener, List.of(options.observer()), firstHost, firstNames);
            OmniPaxosNode second = start(2, options, LeadershipListener.NONE, List.of(), new SlowHost(), secondNames);
            if (named) {
                firstNames.leaderships().addListener(NAME, options.listener());
                secondNames.leaderships().get(NAME);
            }
            Leadership leadership = named ? firstNames.leaderships().get(NAME) : first.leadership();
            first.stand();
            await(leadership::isLeader);
            second.stand();
            await(() -> first.status().peers().size() == 1);
            return leadership;
        }

        private OmniPaxosNode start(
                long pid,
                Options options,
                LeadershipListener listener,
                List<NodeObserver> observers,
                Host host,
                Coordinator coordinator) {
            NodeSettings settings =
                    NodeSettings.defaults("test", pid, ClusterConfiguration.majority(1, List.of(1L, 2L))).toBuilder()
                            .ticks(Duration.ofMillis(10), 50, 5)
                            .lease(Duration.ofMillis(500), 0.01)
                            .drainTimeout(options.drainTimeout())
                            .revokeTimeout(options.revokeTimeout())
                            .interruptsOnLoss(options.interruptsOnLoss())
                            .build();
            Services services = new Services(StateMachine.NONE, List.of(coordinator), null);
            OmniPaxosNode node = database
                    ? OmniPaxosNode.onDatabase(
                            settings,
                            connection(),
                            null,
                            new Random(pid),
                            listener,
                            observers,
                            NodeEnvironment.of(host),
                            services)
                    : new OmniPaxosNode(
                            settings,
                            MemoryStorage::new,
                            network.transportOf(pid),
                            listener,
                            observers,
                            NodeEnvironment.of(host),
                            ElectionAlgorithm.BALLOT,
                            services);
            nodes.add(node);
            node.start();
            return node;
        }

        private LogTables connection() {
            return (LogTables) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {LogTables.class}, (proxy, method, arguments) -> {
                        if (disconnected && !method.getName().equals("close")) {
                            throw new DatabaseException("disconnected", null);
                        }
                        return method.invoke(tables, arguments);
                    });
        }

        @Override
        protected void loseLease() {
            disconnected = true;
            network.isolate(1);
            firstHost.jumping = true;
        }

        @Override
        protected void close() {
            nodes.forEach(OmniPaxosNode::close);
        }
    }

    /**
     * A machine with a slow clock, so that elections are quick and a pause costs no lease. The clock can be made to jump at each
     * reading, after which no lease holds, however late it was renewed.
     */
    private static final class SlowHost implements Host {

        private static final int SLOWDOWN = 10;

        private final Host machine = Host.machine();
        private final AtomicLong offset = new AtomicLong();
        private volatile boolean jumping;

        @Override
        public ClockReading now() {
            long nanos = machine.nanos() / SLOWDOWN + offset.addAndGet(jumping ? TimeUnit.MINUTES.toNanos(1) : 0);
            return new ClockReading(nanos, TimeUnit.NANOSECONDS.toMillis(nanos));
        }

        @Override
        public ScheduledExecutorService thread(String name) {
            return machine.thread(name);
        }

        @Override
        public ExecutorService threads(String name) {
            return machine.threads(name);
        }
    }
}
