package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.DRIFT;
import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.NodeEvent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Twenty seconds of locks on a database with tickets. A quarter of the seeds have no faults, and check fairness too. The others have failing
 * statements, pauses, crashes and outages, and some a synchronous failover or lost commits. A third begin without the ticket table, and
 * switch. Some end with the deletion of leftovers, a loss of tickets alone, or the restore of a backup.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class LockSimulation {

    private static final long DURATION = 20 * SECOND;

    private final SimulatedCluster cluster;
    private final LockWorkload workload;
    private final Random random;
    private final List<String> keys;
    private final boolean keeps;
    private boolean fillsPolls;
    private long latencyNanos;

    private LockSimulation(long seed) {
        cluster = new SimulatedCluster(seed);
        workload = new LockWorkload(cluster);
        cluster.notifies = seed % 2 == 0;
        random = cluster.random;
        keys = LockWorkload.KEYS.subList(0, random.nextInt(1, LockWorkload.KEYS.size() + 1));
        keeps = random.nextBoolean();
    }

    /** Runs seeds, and fails at the first one with a violation. */
    public static void run(long from, long count, int threads) {
        LongStream seeds = LongStream.range(from, from + count);
        (threads > 1 ? seeds.parallel() : seeds)
                .mapToObj(seed -> new LockSimulation(seed).firstViolation().map(first -> "seed " + seed + ": " + first))
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(found -> {
                    throw new AssertionError(found);
                });
    }

    /** Runs one seed, and passes each statement to the reader. */
    public static void transcribe(long seed, Consumer<String> reader) {
        LockSimulation simulation = new LockSimulation(seed);
        simulation.cluster.transcript = reader;
        simulation.run();
    }

    private Optional<String> firstViolation() {
        try {
            run();
        } catch (RuntimeException failure) {
            cluster.violations.add(failure + " in " + failure.getStackTrace()[0]);
        }
        return cluster.violations.stream().findFirst();
    }

    private void run() {
        int scenario = random.nextInt(8);
        workload.calm = scenario < 2;
        workload.exactClocks = workload.calm || random.nextBoolean();
        // A replica that skips to a snapshot does not learn the outcome of its commands.
        cluster.snapshotEntries = 1 << random.nextInt(workload.calm ? 6 : 2, 8);
        latencyNanos = SECOND >> random.nextInt(workload.calm ? 9 : 7, 12);
        fillsPolls = !workload.calm && random.nextInt(8) == 0;
        startReplicas(random.nextInt(3) == 0);
        for (int burst = random.nextInt(10, 50); burst > 0; burst--) {
            long at = random.nextLong(DURATION);
            long span = SECOND >> random.nextInt(9);
            if (random.nextInt(30) == 0) {
                cluster.time.after(at, () -> workload.releaseByForce(any(), anyKey()));
            }
            for (int call = random.nextInt(1, 5); call > 0; call--) {
                cluster.time.after(at + random.nextLong(10 * latencyNanos), () -> call(span));
            }
        }
        for (int action = 0; action < 15; action++) {
            cluster.time.after(random.nextLong(DURATION), this::act);
        }
        if (!workload.calm) {
            cluster.faultRate = random.nextDouble(0.05) / (1 << random.nextInt(4));
        }
        if (scenario == 2) {
            cluster.time.after(random.nextLong(DURATION / 2), this::loseData);
        } else if (scenario >= 5) {
            cluster.time.after(random.nextLong(DURATION / 2), this::failOver);
        }
        cluster.time.after(DURATION, this::endFaults);
        // A failed statement can take effect eight seconds later.
        cluster.time.pass(DURATION + (workload.calm ? 3 : 8) * SECOND);
        if (settle() && cluster.guaranteed) {
            switch (random.nextInt(12)) {
                case 0 -> checkLeftovers();
                case 1, 2 -> checkLostTickets();
                case 3 -> checkRestore();
                default -> {}
            }
        }
    }

    /** A replica without the table keeps a new cluster at level 3. */
    private void startReplicas(boolean switches) {
        if (switches) {
            Instance older = start();
            cluster.time.pass(3 * SECOND);
            // If it leaves before the others have joined, one makes a cold start, and the rest wait for a lease.
            long at = Math.max(random.nextLong(DURATION / 3), workload.calm ? SECOND : 0);
            cluster.time.after(at, older::shutDown);
            if (workload.calm) {
                cluster.replicas.remove(older);
            }
        }
        cluster.hasTicketTable = true;
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            start();
        }
        cluster.time.pass(3 * SECOND);
    }

    private Instance start() {
        double rate = workload.exactClocks ? 1 : random.nextBoolean() ? 1 + DRIFT : 1 - DRIFT;
        Instance replica = cluster.start(0, rate, 5, DRIFT);
        replica.latencyNanos = latencyNanos;
        replica.maxPollBytes = fillsPolls ? 150_000 : Long.MAX_VALUE;
        return replica;
    }

    private Instance any() {
        return cluster.replicas.isEmpty() ? start() : cluster.replicas.get(random.nextInt(cluster.replicas.size()));
    }

    private String anyKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    private void call(long span) {
        Instance replica = any();
        if (fillsPolls && random.nextInt(5) == 0) {
            replica.append(100_000);
        }
        long longest = random.nextInt(30) == 0 ? 8 * SECOND : span;
        workload.processes.get(replica).after(0, () -> {
            if (cluster.time.now() < DURATION + 5 * SECOND) {
                workload.use(replica, anyKey(), longest, keeps);
            }
        });
    }

    private void act() {
        Instance replica = any();
        long end = Math.min(DURATION + 3 * SECOND, cluster.time.now() + random.nextLong(8 * SECOND));
        switch (random.nextInt(workload.calm ? 6 : 24)) {
            case 0, 1 -> workload.releaseByForce(replica, anyKey());
            case 14 -> replica.node.snapshot();
            case 6 -> replica.kill();
            case 7 -> replica.shutDown();
            case 8 -> start();
            case 9 -> cluster.unavailableUntil = end;
            case 10 -> replica.cutOffUntil = end;
            case 11 -> replica.computer.pause(random.nextLong(8 * SECOND));
            case 12 -> replica.computer.pause(random.nextLong(SECOND));
            case 13 -> {
                cluster.hasTicketTable = random.nextInt(3) > 0;
                start();
                cluster.hasTicketTable = true;
            }
            default -> replica.append();
        }
    }

    private void endFaults() {
        cluster.faultRate = 0;
        fillsPolls = false;
        cluster.replicas.forEach(replica -> replica.maxPollBytes = Long.MAX_VALUE);
    }

    private void loseData() {
        MemoryTables earlier = cluster.tables.copy();
        cluster.time.after(random.nextLong(DURATION / 3), () -> {
            cluster.guaranteed = false;
            cluster.tables = earlier;
        });
    }

    /** As in {@link DatabaseSimulation}. */
    private void failOver() {
        cluster.promoteStandby();
        for (Instance replica : cluster.replicas) {
            long delay = random.nextInt(3) == 0 ? 0 : random.nextLong(DURATION / 3);
            replica.newPrimaryShare = random.nextBoolean() ? 0 : random.nextDouble();
            cluster.time.after(delay, () -> replica.formerPrimary = null);
        }
    }

    /** All calls end, nothing is left, and each key is free. Returns whether that holds. */
    private boolean settle() {
        Instance fresh = start();
        cluster.time.pass(2 * SECOND);
        for (int waited = 0; waited < 60 && workload.unsettled() != null; waited++) {
            cluster.time.pass(SECOND);
        }
        String unsettled = workload.unsettled();
        require(unsettled == null, String.valueOf(unsettled));
        keys.forEach(key -> lockOnce(fresh, key, 0, 35 * SECOND));
        for (Instance replica : cluster.replicas) {
            require(
                    replica.node.status().failure() == null,
                    "stopped: " + replica.node.status().failure());
            cluster.check(!reportsLoss(replica), "a loss was reported although every confirmed commit was kept");
        }
        return cluster.violations.isEmpty();
    }

    private static boolean reportsLoss(Instance replica) {
        return replica.node.status().events().stream().anyMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE);
    }

    private void lockOnce(Instance replica, String key, long keepUntil, long timeout) {
        LockWorkload.Call call = workload.acquire(replica, key, timeout, keepUntil);
        await(call.result);
        require(call.lock != null, call + " does not get a free key: " + call.result);
        if (call.lock != null) {
            workload.release(call);
            await(call.lock.release());
        }
    }

    private void await(CompletableFuture<?> result) {
        long end = cluster.time.now() + 40 * SECOND;
        while (!result.isDone() && cluster.time.now() < end) {
            cluster.time.pass(latencyNanos);
        }
    }

    private Instance newest() {
        return cluster.replicas.get(cluster.replicas.size() - 1);
    }

    private void checkLeftovers() {
        cluster.time.pass(70 * SECOND);
        require(cluster.tables.tickets.all().isEmpty(), "rows are left: " + cluster.tables.tickets.all());
    }

    /** The database loses the latest locks of a replica, and nothing of the log. */
    private void checkLostTickets() {
        Instance replica = newest();
        MemoryTables earlier = cluster.tables.copy();
        for (int left = random.nextInt(2, 5); left > 0; left--) {
            lockOnce(replica, anyKey(), 0, 2 * SECOND);
        }
        if (cluster.tables.logRows() != earlier.logRows()) {
            return;
        }
        cluster.tables = earlier;
        workload.calm = false;
        cluster.time.pass(random.nextBoolean() ? 0 : SECOND);
        keys.forEach(key -> lockOnce(replica, key, 0, 30 * SECOND));
    }

    /** The backup has a lock that was held, and lacks later ones. */
    private void checkRestore() {
        LockWorkload.Call held = workload.acquire(newest(), anyKey(), 2 * SECOND, 0);
        await(held.result);
        CompletableFuture<Backup> backup = newest().node.backup();
        await(backup);
        byte[] file = bytesOf(backup.join());
        workload.release(held);
        keys.forEach(key -> lockOnce(newest(), key, 0, SECOND));
        await(workload.acquire(newest(), anyKey(), 0, 0).result);
        List.copyOf(cluster.replicas).forEach(Instance::kill);
        cluster.time.pass(10 * SECOND);
        cluster.tables = random.nextBoolean() ? new MemoryTables() : cluster.tables.onlyTickets();
        cluster.bootstrap = new BootstrapSettings(true, 10, () -> new ByteArrayInputStream(file), null, 0, true);
        workload.calm = false;
        settle();
    }

    private byte[] bytesOf(Backup backup) {
        try (InputStream source = backup.open()) {
            return source.readAllBytes();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            cluster.violations.add(otherwise);
        }
    }
}
