package io.omnipaxos.internal.log.database;

import static io.omnipaxos.internal.log.database.SimulatedCluster.DRIFT;
import static io.omnipaxos.internal.log.database.SimulatedCluster.SECOND;

import io.omnipaxos.internal.coordination.SessionWorkload;
import io.omnipaxos.internal.log.database.SimulatedCluster.Instance;
import io.omnipaxos.node.NodeEvent;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Thirty seconds of random operations and faults, after which the cluster must recover. One seed in eight loses data, three
 * fail over to a synchronous standby, and one each ends with repeated outages, a restored session, and an outage of all replicas.
 */
public final class DatabaseSimulation {

    private static final long DURATION = 30 * SECOND;

    private final SimulatedCluster cluster;
    private final Random random;

    private final @Nullable SessionWorkload workload;

    /** The same with names and locks. */
    public static final class WithSessions {

        private WithSessions() {}

        /** Runs seeds, and fails at the first one with a violation. */
        public static void run(long from, long count, int threads) {
            DatabaseSimulation.run(from, count, threads, true);
        }
    }

    private DatabaseSimulation(long seed, boolean sessions) {
        cluster = new SimulatedCluster(seed);
        cluster.notifies = seed % 2 == 0;
        random = cluster.random;
        workload = sessions ? cluster.runWorkload(seed, DURATION) : null;
    }

    /** Runs seeds, and fails at the first one with a violation. */
    public static void run(long from, long count, int threads) {
        run(from, count, threads, false);
    }

    private static void run(long from, long count, int threads, boolean sessions) {
        LongStream seeds = LongStream.range(from, from + count);
        (threads > 1 ? seeds.parallel() : seeds)
                .mapToObj(seed -> new DatabaseSimulation(seed, sessions)
                        .firstViolation()
                        .map(first -> "seed " + seed + ": " + first))
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(found -> {
                    throw new AssertionError(found);
                });
    }

    /** Runs one seed, and passes each statement to the reader. */
    public static void transcribe(long seed, boolean sessions, Consumer<String> reader) {
        DatabaseSimulation simulation = new DatabaseSimulation(seed, sessions);
        simulation.cluster.transcript = reader;
        simulation.run();
    }

    private Optional<String> firstViolation() {
        try {
            run();
        } catch (RuntimeException failure) {
            cluster.violations.add(failure + " in " + Arrays.toString(failure.getStackTrace()));
        }
        return cluster.violations.stream().findFirst();
    }

    private void run() {
        cluster.faultRate = random.nextDouble(0.06);
        cluster.snapshotEntries = 1 << random.nextInt(1, 7);
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            start();
        }
        for (int action = 0; action < 60; action++) {
            cluster.time.after(random.nextLong(DURATION), this::act);
        }
        int scenario = random.nextInt(8);
        boolean losesData = scenario == 0;
        if (losesData) {
            cluster.time.after(random.nextLong(DURATION / 2), this::loseData);
        } else if (scenario <= 3) {
            cluster.time.after(random.nextLong(DURATION / 2), this::failOver);
        }
        cluster.time.after(DURATION, () -> cluster.faultRate = 0);
        cluster.time.pass(DURATION + 3 * SECOND);
        checkRecovery(start(), losesData);
        if (workload != null) {
            for (int waited = 0; waited < 60 && workload.unsettled(pid -> true) != null; waited++) {
                cluster.time.pass(SECOND);
            }
            String unsettled = workload.unsettled(pid -> true);
            require(unsettled == null, String.valueOf(unsettled));
        }
        switch (scenario) {
            case 5 -> checkRepeatedOutages();
            case 6 -> checkRestoredSession();
            case 7 -> checkSharedOutage();
            default -> {}
        }
    }

    private Instance start() {
        return cluster.start(
                random.nextInt(2), random.nextBoolean() ? 1 + DRIFT : 1 - DRIFT, random.nextInt(4) == 0 ? 3 : 5, DRIFT);
    }

    private void loseData() {
        MemoryTables earlier = random.nextInt(8) == 0 ? new MemoryTables() : cluster.tables.copy();
        cluster.time.after(random.nextLong(DURATION / 3), () -> {
            cluster.guaranteed = false;
            cluster.tables = earlier;
        });
    }

    /**
     * Each replica reaches the new primary at its own time and without an error, as it does behind a proxy. Until then, some reach
     * either server with each statement.
     */
    private void failOver() {
        if (cluster.tables.readCluster() == null) {
            return;
        }
        cluster.promoteStandby();
        for (Instance replica : cluster.replicas) {
            long delay = random.nextInt(3) == 0 ? 0 : random.nextLong(DURATION / 3);
            replica.newPrimaryShare = random.nextBoolean() ? 0 : random.nextDouble();
            cluster.time.after(delay, () -> replica.formerPrimary = null);
        }
    }

    private void act() {
        Instance replica =
                cluster.replicas.isEmpty() ? start() : cluster.replicas.get(random.nextInt(cluster.replicas.size()));
        int action = random.nextInt(60);
        switch (action) {
            case 0 -> replica.kill();
            case 1 -> replica.shutDown();
            case 2, 3 -> start();
            case 4 -> cluster.unavailableUntil = Math.min(DURATION, cluster.time.now() + random.nextLong(7 * SECOND));
            case 5, 6, 7 -> {
                Future<?> unused = replica.node.leadership().resign();
            }
            case 10, 11 ->
                replica.cutOffUntil = Math.min(DURATION, cluster.time.now() + random.nextLong(4 * SECOND, 8 * SECOND));
            case 8, 9 -> {
                Future<?> unused = replica.node.snapshot();
            }
            default -> {
                if (action < 25) {
                    replica.read();
                } else if (action < 40 && replica.node.leadership().isLeader()) {
                    replica.node.leadership().run(token -> replica.append());
                } else {
                    replica.append();
                }
            }
        }
    }

    private void checkRecovery(Instance fresh, boolean lostData) {
        cluster.time.pass((lostData ? 12 : 2) * SECOND);
        for (int waited = 0; waited < 15 && cluster.leaders().isEmpty(); waited++) {
            cluster.time.pass(SECOND);
        }
        require(cluster.leaders().size() == 1, "not exactly one leader at the end");
        long snapshot = fresh.node.status().snapshots().index();
        int last = fresh.append();
        cluster.time.pass(SECOND);
        boolean hasNewSnapshot = fresh.node.status().snapshots().index() > snapshot;
        if (hasNewSnapshot && !cluster.acknowledged.get(last) && !cluster.refused.get(last)) {
            // A writer that skips to a snapshot never sends its command again (rule 3 of DatabaseReplica).
            last = fresh.append();
            cluster.time.pass(SECOND);
        }
        require(cluster.acknowledged.get(last), "no append at the end");
        for (Instance replica : cluster.replicas) {
            require(
                    replica.node.status().failure() == null,
                    "stopped: " + replica.node.status().failure());
            require(replica.applied.equals(fresh.applied), "states differ at the end");
            require(replica.highestIndex <= fresh.highestIndex, "indexes did not rise");
            cluster.check(
                    replica.node.status().events().stream()
                            .noneMatch(event -> event.kind() == NodeEvent.Kind.DIFFERENCE),
                    "a loss was reported although every confirmed commit was kept");
        }
        require(!cluster.refused.intersects(fresh.applied), "a refused command was applied");
        cluster.acknowledged.andNot(fresh.applied);
        cluster.check(cluster.acknowledged.isEmpty(), "an acknowledged command was lost");
    }

    /** Returns the leader, once another replica can succeed it. */
    private Instance leaderWithSuccessor() {
        start();
        cluster.time.pass(2 * SECOND);
        return cluster.leaders().get(0);
    }

    private void checkRepeatedOutages() {
        leaderWithSuccessor().kill();
        for (int outages = 0; outages < 20 && cluster.leaders().isEmpty(); outages++) {
            cluster.unavailableUntil = cluster.time.now() + random.nextLong(SECOND / 2, SECOND);
            cluster.time.pass(5 * SECOND / 2);
        }
        require(!cluster.leaders().isEmpty(), "repeated outages keep a dead leader");
    }

    /** A backup brings back the session of a replaced leader, which reconnects after the others have logged the loss. */
    private void checkRestoredSession() {
        Instance replaced = leaderWithSuccessor();
        int elections = replaced.elections;
        long token = replaced.node.leadership().call(own -> own);
        MemoryTables backup = cluster.tables.copy();
        replaced.cutOffUntil = Long.MAX_VALUE;
        cluster.time.pass(7 * SECOND);
        cluster.guaranteed = false;
        cluster.tables = backup;
        cluster.time.pass(random.nextLong(3 * SECOND / 2, 3 * SECOND));
        replaced.latencyNanos = SECOND / 100;
        replaced.cutOffUntil = 0;
        cluster.time.pass(SECOND);
        require(
                replaced.elections == elections || replaced.ownToken != token,
                "a leadership resumed after its loss was logged");
    }

    /** Each replica reconnects within the shortest lease of the first one. */
    private void checkSharedOutage() {
        // By then, the sessions of all replicas that have ended are closed.
        cluster.time.pass(15 * SECOND);
        Instance leader = cluster.leaders().get(0);
        long token = leader.node.leadership().call(own -> own);
        long outage = random.nextLong(20 * SECOND);
        cluster.replicas.forEach(replica ->
                replica.cutOffUntil = cluster.time.now() + outage + 3 * SECOND + random.nextLong(3 * SECOND));
        cluster.time.pass(outage + 12 * SECOND);
        require(leader.node.leadership().holdsLease(token), "an outage of all replicas moved the leadership");
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            cluster.violations.add(otherwise);
        }
    }
}
