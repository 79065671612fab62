package io.omnipaxos.spring.scheduling;

import static io.omnipaxos.spring.scheduling.KeyedCluster.JOB;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.service.job.JobRecord;
import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.KeyedCluster.Node;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys change at random while nodes crash, pause, lose writes, and list late or not at all. Clocks are up to two seconds wrong. */
@Tag("component")
class KeyedJobFaultTests {

    private static final int STABLE_KEYS = 3;
    private static final int CHANGING_KEYS = 6;

    private final KeyedCluster keys = new KeyedCluster(Duration.ofSeconds(1));
    private final List<String> instants = new ArrayList<>();
    private Random random;
    private boolean faulty = true;
    private int changes;

    static LongStream seeds() {
        return Share.seeds(12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("share")
    @Tag("seeded")
    void noTimeStartsTwiceEveryTimeIsAccountedForAndRemovedKeysLeaveNothing(long seed) {
        Share.withSeed(seed, this::runWithFaults);
    }

    private void runWithFaults(long seed) {
        random = new Random(seed);
        IntStream.range(0, STABLE_KEYS).forEach(i -> keys.put(JobKey.cron("stable" + i, "*/10 * * * * *", UTC)));
        faulty = false;
        IntStream.range(0, 3).forEach(i -> start().process.clockOffset = Duration.ZERO);
        keys.pass("5s");
        faulty = true;
        for (int step = 0; step < 120; step++) {
            changeKeys();
            disturb();
            keys.cluster.pass(Duration.ofSeconds(1 + random.nextInt(random.nextInt(8) == 0 ? 90 : 8)));
        }
        heal();

        assertThat(keys.started.stream().map(run -> run.key() + " " + run.scheduled()))
                .hasSizeGreaterThan(100)
                .doesNotHaveDuplicates();
        for (int i = 0; i < STABLE_KEYS; i++) {
            assertAccountedFor("stable" + i);
        }
        for (String key : instants) {
            JobRecord record = keys.record(key);
            assertThat(record.totals().started()).as(key).isOne();
            assertThat(keys.times(key).size() + record.totals().interrupted())
                    .as(key)
                    .isPositive();
        }

        keys.table.clear();
        keys.pass("90s");
        assertThat(keys.cluster.records.records()).containsOnlyKeys(JOB);
        assertThat(keys.nodes).allSatisfy(node -> {
            assertThat(node.declared).containsOnlyKeys("omnipaxos.job:" + JOB);
            assertThat(node.jobs.keys(JOB)).isEmpty();
        });
    }

    private void assertAccountedFor(String key) {
        long times = Duration.between(Instant.parse("2027-01-01T00:00:00Z"), keys.cluster.now)
                        .toSeconds()
                / 10;
        JobRecord.Totals totals = keys.record(key).totals();
        assertThat(totals.started() + totals.missed() + totals.skipped())
                .as(key)
                .isEqualTo(times);
        assertThat((long) keys.times(key).size()).isBetween(totals.started() - totals.interrupted(), totals.started());
    }

    private Node start() {
        Node node = keys.node();
        node.process.clockOffset = Duration.ofMillis(random.nextInt(4001) - 2000);
        node.process.faults =
                () -> faulty && random.nextInt(10) == 0 ? Fault.values()[1 + random.nextInt(3)] : Fault.NONE;
        node.work = key -> {
            if (faulty && random.nextInt(100) == 0) {
                crash(node);
            } else if (faulty && random.nextInt(20) == 0) {
                keys.pass("3s");
            }
        };
        return node;
    }

    private void crash(Node node) {
        if (keys.nodes.contains(node)) {
            node.crash();
            start();
        }
    }

    /** Each instant is a time of its own. It comes back only in the stale lists of nodes. */
    private void changeKeys() {
        String key = "changing" + random.nextInt(CHANGING_KEYS);
        Instant instant = keys.cluster.now.plusSeconds(random.nextInt(40) - 20).plusMillis(++changes);
        switch (random.nextInt(8)) {
            case 0 -> keys.put(JobKey.cron(key, "*/" + 5 * (1 + random.nextInt(3)) + " * * * * *", UTC));
            case 1 -> keys.put(JobKey.fixedRate(key, Duration.ofSeconds(7 + random.nextInt(2))));
            case 2, 3 -> keys.put(JobKey.at(key, instant));
            case 4 -> keys.put(JobKey.cron(key, "invalid", UTC));
            case 5 -> {
                instants.add("once" + changes);
                keys.put(JobKey.at("once" + changes, instant));
            }
            default -> keys.table.remove(key);
        }
    }

    private void disturb() {
        Node node = keys.nodes.get(random.nextInt(keys.nodes.size()));
        switch (random.nextInt(12)) {
            case 0 -> crash(node);
            case 1 -> node.freeze();
            case 2 -> node.failListing();
            case 3 -> node.setSession(false);
            case 4 -> readSlowly(node);
            case 5, 6, 7 -> node.resume();
            case 8, 9 -> node.restoreListing();
            case 10 -> {
                if (random.nextInt(4) == 0) {
                    returnWithStaleList(node);
                }
            }
            default -> suspend(node);
        }
    }

    private void suspend(Node node) {
        node.setSuspended(true);
        keys.cluster.pass(Duration.ofSeconds(random.nextInt(30)));
        node.setSuspended(false);
    }

    /** The node is away for about the removal delay, and still lists an instant that has left the table in the meantime. */
    private void returnWithStaleList(Node node) {
        String key = "gone" + changes;
        keys.put(JobKey.at(key, keys.cluster.now));
        recover();
        keys.pass("12s");
        node.failListing();
        if (random.nextBoolean()) {
            node.freeze();
        } else {
            node.setSession(false);
        }
        keys.table.remove(key);
        keys.cluster.pass(Duration.ofSeconds(55 + random.nextInt(40)));
        node.resume();
    }

    private void recover() {
        keys.nodes.forEach(node -> {
            node.resume();
            node.restoreListing();
        });
    }

    /** The next call reads the table at once, and returns up to two minutes later. */
    private void readSlowly(Node node) {
        node.supplier = () -> {
            node.restoreListing();
            Collection<JobKey> read = node.supplier.get();
            for (int waits = random.nextInt(4); waits > 0; waits--) {
                changeKeys();
                keys.cluster.pass(Duration.ofSeconds(random.nextInt(40)));
            }
            return read;
        };
    }

    /** Ends in the middle between two times of the stable keys. */
    private void heal() {
        faulty = false;
        recover();
        keys.cluster.pass(Duration.ofSeconds(65 - keys.cluster.now.getEpochSecond() % 10));
    }
}
