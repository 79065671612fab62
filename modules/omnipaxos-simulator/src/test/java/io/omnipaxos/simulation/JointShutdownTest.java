package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes are told to shut down while one of them works under a name or a lock. */
@QuietNodes
@Tag("component")
class JointShutdownTest {

    private static final String NAME = "bills";

    private CoordinatedCluster cluster;
    private Simulation simulation;
    private List<Long> pids;

    private static LongStream seeds() {
        return Share.seeds(0, Long.getLong("shutdown.seeds", 24));
    }

    @Test
    @Tag("seeded")
    void namedWorkCanWriteUntilItEnds() {
        Share.forEachSeed(seeds(), seed -> {
            long holder = start(seed, seed % 4 == 0 ? 5 : 3);
            Leadership name = cluster.name(holder, NAME);
            Admission work = name.admit();
            FencedLock probe = lock(holder);

            shutDownAll(seed);
            writeFor(timeouts(14), probe, () -> name.holdsLease(work.fencingToken()));
            work.close();
            probe.release();

            simulation.runUntil(this::allAreDown, timeouts(2));
        });
    }

    @Test
    @Tag("seeded")
    void workUnderALockCanWriteUntilItEnds() {
        Share.forEachSeed(seeds(), seed -> {
            long other = start(seed, 3) % 3 + 1;
            FencedLock lock = lock(other);
            cluster.usesNode = pid -> pid == other;

            shutDownAll(seed);
            writeFor(timeouts(14), lock, lock::isHeld);
            assertThat(cluster.await(lock.release())).isTrue();
            cluster.usesNode = pid -> false;

            simulation.runUntil(this::allAreDown, timeouts(2));
        });
    }

    @Test
    void lockThatIsNeverReleasedDelaysTheNodesByTheDrainTimeout() {
        lock(start(1, 3));

        shutDownAll(1);

        assertThat(simulation.runUntil(this::allAreDown, timeouts(23))).isGreaterThan(timeouts(19));
    }

    @Test
    void leaderOfLastResortIsNotAnnouncedAsElected() {
        FencedLock lock = lock(start(1, 3));
        cluster.events.clear();

        pids.forEach(pid -> cluster.perform(ActionKind.SHUT_DOWN, pid));
        writeFor(timeouts(10), lock, lock::isHeld);

        assertThat(cluster.events).anyMatch(event -> event.endsWith("cluster revoked"));
        assertThat(cluster.events).noneMatch(event -> event.endsWith("cluster elected"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatStopsAloneWaitsForNoLock(boolean leads) {
        start(1, 3);
        pids.forEach(this::lock);
        long leader = Clusters.leader(simulation).pid();
        long leaving = leads ? leader : leader % 3 + 1;

        cluster.perform(ActionKind.SHUT_DOWN, leaving);

        // A follower has always waited for news of the leader's drain.
        simulation.runUntil(() -> !simulation.node(leaving).isUp(), timeouts(leads ? 0.2 : 0.9));
    }

    /** Starts a cluster in which one node declares the name, and returns its pid. */
    private long start(long seed, int members) {
        long holder = seed % members + 1;
        pids = LongStream.rangeClosed(1, members).boxed().toList();
        cluster = new CoordinatedCluster(seed, members, 0);
        cluster.waitsForLeader = true;
        cluster.names = pid -> pid == holder ? List.of(NAME) : List.of();
        simulation = cluster.simulation;
        simulation.startAll().run(timeouts(10));
        return holder;
    }

    private FencedLock lock(long pid) {
        return cluster.await(cluster.node(pid).locks().acquire("key-" + pid, Duration.ZERO))
                .orElseThrow();
    }

    /** Signals the nodes in a random order, at once or within 200 ms. */
    private void shutDownAll(long seed) {
        Random random = new Random(seed * 7919);
        List<Long> order = new ArrayList<>(pids);
        Collections.shuffle(order, random);
        int spread = List.of(1, 10, 200).get(random.nextInt(3));
        for (long pid : order) {
            cluster.perform(ActionKind.SHUT_DOWN, pid);
            simulation.run(Duration.ofMillis(random.nextInt(spread) / (order.size() - 1)));
        }
    }

    private void writeFor(Duration time, FencedLock lock, BooleanSupplier holds) {
        List<CompletableFuture<Boolean>> writes = new ArrayList<>();
        for (int step = 0; step < 20; step++) {
            writes.add(lock.keepUntil(Instant.EPOCH));
            simulation.runWhile(holds, time.dividedBy(20));
        }
        assertThat(writes).allSatisfy(write -> assertThat(write).isCompletedWithValue(true));
    }

    private boolean allAreDown() {
        return pids.stream().noneMatch(pid -> simulation.node(pid).isUp());
    }
}
