package io.omnipaxos.internal.log.database;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.SessionClient;
import io.omnipaxos.internal.coordination.SessionWorkload;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.slots.SlotTable;
import io.omnipaxos.internal.node.tickets.TicketTable;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Real nodes on simulated tables, in virtual time. A statement may be preceded or followed by a pause, fail before or after it
 * takes effect, or take effect long after it failed. After a failover, a replica may still use the former primary.
 */
final class SimulatedCluster {

    static final long SECOND = 1_000_000_000;
    static final double DRIFT = 0.15;

    final VirtualTime time = new VirtualTime();
    final Random random;
    final List<Instance> replicas = new ArrayList<>();
    final List<String> violations = new ArrayList<>();
    final BitSet acknowledged = new BitSet();
    final BitSet refused = new BitSet();

    MemoryTables tables = new MemoryTables();
    double faultRate;
    long unavailableUntil;
    long statements;
    long token;
    int snapshotEntries = 1000;
    int maxWallOffsetMillis = 600_000;
    BootstrapSettings bootstrap = BootstrapSettings.DEFAULT;

    /** Whether the database passes requests to poll on, as PostgreSQL does. */
    boolean notifies;

    /** Whether the replicas that start from now on can use the ticket table. */
    boolean hasTicketTable;

    /** Whether they can use the lock slots of earlier releases. */
    boolean hasSlotTable;

    Function<StateMachine, Services> services = Services::of;
    BiFunction<Long, Host, NodeEnvironment> hosts = (pid, computer) -> NodeEnvironment.of(computer);

    /** False once the database has lost data, which is outside the guarantees. */
    boolean guaranteed = true;

    /** Receives a line for each statement, if set. */
    @Nullable
    Consumer<String> transcript;

    private final MemoryTables initialTables = tables;
    private final Map<Long, Integer> states = new HashMap<>();
    private final TreeSet<Long> tokens = new TreeSet<>();
    private final Set<Long> sentRows = new HashSet<>();
    private long acknowledgedIndex;
    private int commands;
    private long pids;
    private @Nullable SessionWorkload workload;

    SimulatedCluster(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    void check(boolean holds, String otherwise) {
        if (!holds && guaranteed) {
            violations.add(otherwise + " at " + time.now() / 1_000_000 + " ms");
        }
    }

    /** Makes the replicas that start from now on use names and locks. */
    SessionWorkload runWorkload(long seed, long untilNanos) {
        workload = new SessionWorkload(
                seed,
                time::now,
                untilNanos,
                2 * SECOND,
                () -> guaranteed,
                broken -> violations.add(broken + " at " + time.now() / 1_000_000 + " ms"));
        return workload;
    }

    Instance start(int priority) {
        return start(priority, 1, 5, 0.01);
    }

    Instance start(int priority, double clockRate, int leaseSeconds, double drift) {
        Instance replica = new Instance(priority, clockRate, leaseSeconds, drift);
        replica.node.start();
        replica.connected = true;
        replica.node.stand();
        if (replica.process != null) {
            replica.process.start(replica.node);
        }
        replicas.add(replica);
        return replica;
    }

    /**
     * Promotes the synchronous standby, which has every commit that was confirmed. All replicas stay with the former primary,
     * where changes become visible but are never confirmed, until {@link Instance#formerPrimary} is cleared.
     */
    void promoteStandby() {
        MemoryTables former = tables.copy();
        replicas.forEach(replica -> replica.formerPrimary = former);
    }

    List<Instance> leaders() {
        return replicas.stream()
                .filter(replica -> replica.node.leadership().isLeader())
                .toList();
    }

    private void checkLeases() {
        int holders = 0;
        for (Instance replica : replicas) {
            holders += replica.node.leadership().leaseRemaining().isPresent() ? 1 : 0;
        }
        check(holders <= 1, "two leaders");
    }

    /** A process, whose state is the set of commands that it has applied. */
    final class Instance implements StateMachine, LeadershipListener {

        final VirtualTime.Computer computer;
        final OmniPaxosNode node;
        final boolean usesTicketTable = hasTicketTable;
        final boolean usesSlotTable = hasSlotTable;
        BitSet applied = new BitSet();
        long highestIndex;
        long applyNanos;
        long latencyNanos;
        long cutOffUntil;
        long ownToken;
        int elections;

        /** Polls with more bytes time out. */
        long maxPollBytes = Long.MAX_VALUE;

        long statements;
        Runnable beforeRestore = () -> {};

        @Nullable
        MemoryTables formerPrimary;

        /** The share of statements that reach the new primary although {@link #formerPrimary} is set. */
        double newPrimaryShare;

        private final @Nullable SessionClient process;
        private Runnable pollSoon = () -> {};
        private boolean connected;
        private boolean defers;
        private @Nullable DatabaseException deferredFailure;

        Instance(int priority, double clockRate, int leaseSeconds, double drift) {
            long pid = ++pids;
            URI url = URI.create("http://replica-" + pid + ".invalid");
            computer = time
            .new Computer(clockRate, random.nextInt(maxWallOffsetMillis), SimulatedCluster.this::checkLeases);
            NodeSettings settings =
                    NodeSettings.defaults("test", pid, ClusterConfiguration.majority(1, List.of(pid))).toBuilder()
                            .priority(priority)
                            .ticks(Duration.ofMillis(100L * leaseSeconds), 10, 1)
                            .lease(Duration.ofSeconds(leaseSeconds), drift)
                            .snapshots(snapshotEntries, 1 << 20)
                            .bootstrap(bootstrap)
                            .build();
            Object tickets = java.lang.reflect.Proxy.newProxyInstance(
                    TicketTable.class.getClassLoader(),
                    new Class<?>[] {TicketTable.class},
                    (_, method, arguments) -> send(method, arguments));
            LogTables connection = (LogTables) java.lang.reflect.Proxy.newProxyInstance(
                    LogTables.class.getClassLoader(),
                    new Class<?>[] {LogTables.class, SlotTable.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "slots" -> usesSlotTable ? proxy : null;
                        case "tickets" -> usesTicketTable ? tickets : null;
                        case "close" -> null;
                        case "onPollRequest" -> {
                            pollSoon = (Runnable) arguments[0];
                            yield null;
                        }
                        case "requestPolls" -> {
                            requestPolls();
                            yield null;
                        }
                        case "deferWrites" -> {
                            defers = pid % 2 == 0 && usesTicketTable;
                            deferredFailure = null;
                            yield null;
                        }
                        case "renewSession", "insertRow", "free", "poll", "pollWithSlots" ->
                            connected ? sendOrDefer(method, arguments) : execute(tables, method, arguments);
                        default -> connected ? send(method, arguments) : execute(tables, method, arguments);
                    });
            process = workload == null ? null : workload.join(computer);
            Services toRun = process == null ? services.apply(this) : new Services(this, process.services(), null);
            node = OmniPaxosNode.onDatabase(
                    settings, connection, url, random, this, List.of(), hosts.apply(pid, computer), toRun);
        }

        private void requestPolls() {
            if (notifies) {
                delay();
                replicas.forEach(replica -> time.after(SECOND / 50, replica.pollSoon));
            }
        }

        /** Only the next statement reports the failure of a deferred write. */
        private @Nullable Object sendOrDefer(Method statement, Object[] arguments) {
            defers &= !statement.getName().startsWith("poll");
            DatabaseException earlier = deferredFailure;
            deferredFailure = null;
            if (earlier != null) {
                throw earlier;
            }
            try {
                return send(statement, arguments);
            } catch (DatabaseException failure) {
                if (!defers) {
                    throw failure;
                }
                deferredFailure = failure;
                return null;
            }
        }

        private @Nullable Object send(Method statement, Object[] arguments) {
            statements++;
            if (++SimulatedCluster.this.statements > 100_000) {
                throw new IllegalStateException("statements without end");
            }
            if (statement.getName().equals("insertRow")) {
                check(sentRows.add(((LogTables.LogRow) arguments[0]).checksum()), "a lost row could be inserted again");
            }
            delay();
            if (computer.isDead()
                    || time.now() < Math.max(unavailableUntil, cutOffUntil)
                    || random.nextDouble() < faultRate) {
                if (!computer.isDead() && faultRate > 0 && random.nextBoolean()) {
                    time.after(random.nextLong(8 * SECOND), () -> executeLate(statement, arguments));
                }
                throw new DatabaseException("timed out", null);
            }
            MemoryTables server = server();
            MemoryTables before = server == tables ? null : server.copy();
            Object result = execute(server, statement, arguments);
            boolean unconfirmed = before != null && !server.hasSameRows(before);
            delay();
            if (result instanceof LogTables.Poll poll
                    && poll.rows().values().stream()
                                    .mapToLong(row -> row.content().length)
                                    .sum()
                            > maxPollBytes) {
                throw new DatabaseException("timed out", null);
            }
            if (unconfirmed) {
                throw new DatabaseException("the wait for the standby was cancelled", null);
            }
            if (computer.isDead() || random.nextDouble() < faultRate) {
                throw new DatabaseException("the response was lost", null);
            }
            return result;
        }

        private void executeLate(Method statement, Object[] arguments) {
            try {
                execute(server(), statement, arguments);
            } catch (DatabaseException _) {
                // Nobody waits for its outcome.
            }
        }

        private MemoryTables server() {
            return formerPrimary == null || random.nextDouble() < newPrimaryShare ? tables : formerPrimary;
        }

        private @Nullable Object execute(MemoryTables server, Method statement, Object[] arguments) {
            if (transcript != null) {
                // An array prints its identity. The checksums of rows and snapshots cover its content.
                String values = Arrays.toString(arguments).replaceAll("\\[B@\\w+", "bytes");
                transcript.accept(time.now() + " " + computer.now() + " " + statement.getName() + values);
            }
            try {
                return statement.invoke(
                        statement.getDeclaringClass() == TicketTable.class ? server.tickets : server, arguments);
            } catch (ReflectiveOperationException failure) {
                if (failure.getCause() instanceof DatabaseException refused) {
                    throw refused;
                }
                throw new IllegalStateException(failure);
            }
        }

        private void delay() {
            if (latencyNanos > 0) {
                time.pass(latencyNanos);
            }
            double chance = random.nextDouble();
            if (chance < faultRate / 4) {
                long nanos = random.nextLong(9 * SECOND);
                computer.pause(random.nextBoolean() ? nanos : 0);
                time.pass(nanos);
            } else if (chance < faultRate * 4) {
                time.pass(random.nextLong(SECOND / 5));
            }
        }

        int append() {
            return append(Integer.BYTES);
        }

        int append(int bytes) {
            int command = commands++;
            Future<?> unused = node.append(
                            ByteBuffer.allocate(bytes).putInt(command).array())
                    .handle((done, failure) -> {
                        if (failure == null) {
                            acknowledged.set(command);
                            acknowledgedIndex = Math.max(acknowledgedIndex, done.index());
                        } else if (((AppendException) failure).outcome() != AppendException.Outcome.UNKNOWN) {
                            refused.set(command);
                        }
                        return command;
                    });
            return command;
        }

        void read() {
            long required = acknowledgedIndex;
            Future<?> unused = node.readBarrier().thenAccept(index -> check(index >= required, "stale read"));
        }

        void kill() {
            replicas.remove(this);
            computer.kill();
            ended();
        }

        void shutDown() {
            Future<?> unused = node.handOver().thenRun(() -> {
                node.close();
                replicas.remove(this);
                ended();
            });
        }

        private void ended() {
            if (process != null) {
                process.ended();
            }
        }

        @Override
        public void elected(Tenure tenure) {
            elections++;
            boolean resumes = tenure.fencingToken() == ownToken;
            ownToken = tenure.fencingToken();
            check(tokens.add(ownToken) || resumes, "a token was used twice");
            if (node.leadership().holdsLease(tenure.fencingToken())) {
                check(ownToken > token || (resumes && ownToken == token), "the token did not rise");
                token = tenure.fencingToken();
            }
        }

        @Override
        public byte[] apply(long index, Command command) {
            if (applyNanos > 0) {
                time.pass(applyNanos);
            }
            int number = ByteBuffer.wrap(command.payload()).getInt();
            if (applied.get(number)) {
                violations.add("a command was applied twice");
            }
            applied.set(number);
            highestIndex = Math.max(highestIndex, index);
            check(states.computeIfAbsent(index, first -> applied.hashCode()) == applied.hashCode(), "states differ");
            Long newer = tokens.higher(command.fencingToken());
            check(command.fencingToken() == 0 || newer == null || newer > index, "a stale token was accepted");
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            byte[] state = applied.toByteArray();
            return target -> target.write(state);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            beforeRestore.run();
            BitSet restored = BitSet.valueOf(source.readAllBytes());
            check(tables != initialTables || applied.stream().allMatch(restored::get), "the state moved backwards");
            applied = restored;
        }
    }
}
