package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.Share;
import io.omnipaxos.spring.scheduling.SimulatedCluster.Started;
import io.omnipaxos.spring.scheduling.SimulatedNode.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that the cluster's leader and the holder of a name both declare, as in a deployment that changes its name. */
@Tag("component")
class JobMoveSimulationTests {

    private static final String MINUTELY = "0 * * * * *";

    private SimulatedCluster cluster = new SimulatedCluster("2027-01-01T00:00:30Z", Duration.ofSeconds(1));
    private final List<Long> tokens = new ArrayList<>();
    private final Map<Long, SimulatedNode> running = new TreeMap<>();
    private int overlaps;
    private boolean deploying;

    /** Records the token of each run, and whether it began while a node with a lease was in another run. */
    private SimulatedNode observe(SimulatedNode node, Runnable work) {
        node.work = () -> {
            long token = node.fencingToken();
            tokens.add(token);
            running.forEach((other, holder) -> overlaps += holder.holdsLease(other) ? 1 : 0);
            running.put(token, node);
            work.run();
            running.remove(token);
        };
        return node;
    }

    private SimulatedNode unnamed(String cron) {
        return observe(cluster.node().cron(cron), () -> {});
    }

    private SimulatedNode named(String cron) {
        return observe(cluster.node().named().cron(cron), () -> {});
    }

    @Test
    void aLeadershipWithALowerTokenGetsAHigherOneWhenTheJobsTokenHasEnded() {
        cluster.assignName(named(MINUTELY));
        cluster.elect(unnamed(MINUTELY));
        cluster.pass("2m");
        assertThat(cluster.renewals).isZero();

        cluster.crash(cluster.leader);
        cluster.elect(cluster.node());
        cluster.pass("2m");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00", "00:03:00", "00:04:00");
        assertThat(tokens).isSorted();
        assertThat(cluster.renewals).isEqualTo(1);
    }

    @Test
    void theClustersTokenOvertakesANameThatIsFarAheadOfTheLog() {
        cluster.nameTokenLead = 500;
        cluster.elect(unnamed(MINUTELY));
        cluster.assignName(named(MINUTELY));
        cluster.pass("1m");

        cluster.crash(cluster.holder);
        cluster.pass("1m");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:00");
        assertThat(tokens).isSorted();
        assertThat(cluster.renewals).isEqualTo(2);
    }

    @Test
    void twoLeadershipsThatStartColdAtTheSameInstantShareTheFirstRunOfAPeriod() {
        SimulatedNode old = cluster.node().fixedRate(Duration.ofMinutes(1), Duration.ZERO);
        SimulatedNode updated = cluster.node().named().fixedRate(Duration.ofMinutes(1), Duration.ZERO);
        cluster.elect(old);
        cluster.pass("3s");

        cluster.assignName(updated);
        cluster.pass("70s");

        assertThat(cluster.times()).containsExactly("00:00:30", "00:01:30");
    }

    @Test
    void aHigherTokenWaitsForTheRunOfTheOtherLeadership() {
        SimulatedNode updated = observe(
                        cluster.node().options("job", false, true).named(), () -> {})
                .cron(MINUTELY);
        cluster.elect(observe(cluster.node().options("job", false, true).cron(MINUTELY), () -> {
            cluster.assignName(updated);
            cluster.pass("70s");
        }));

        cluster.pass("3m");

        assertThat(cluster.times()).containsExactly("00:01:00", "00:03:00");
        assertThat(cluster.started.get(1).node()).isEqualTo(updated.pid);
        assertThat(cluster.record().totals().interrupted()).isZero();
        assertThat(overlaps).isZero();
    }

    @Test
    void aRunThatWasClaimedJustBeforeTheAdoptionIsAwaited() {
        SimulatedNode updated = observe(
                        cluster.node().options("job", false, true).named(), () -> {})
                .cron(MINUTELY);
        SimulatedNode old = observe(cluster.node().cron(MINUTELY), () -> cluster.pass("70s"));
        cluster.elect(old);
        cluster.pass("29s");
        updated.faults = () -> Fault.LATE;
        cluster.assignName(updated);
        updated.jobs.node().tick();
        updated.faults = () -> Fault.NONE;
        cluster.now = cluster.now.plusSeconds(1);

        old.step();
        cluster.pass("5s");

        assertThat(cluster.starts()).containsExactly("00:01:00", "00:02:11");
        assertThat(overlaps).isZero();
    }

    @Test
    void twoLeadershipsWithDifferentSchedulesDoNotTakeTheJobFromEachOther() {
        cluster.elect(unnamed("15 * * * * *"));
        cluster.assignName(named(MINUTELY));

        cluster.pass("1h");

        assertThat(cluster.started).hasSize(60).extracting(Started::node).containsOnly(cluster.holder.pid);
        assertThat(cluster.renewals).isZero();
    }

    @Test
    void eachLeadershipTakesALateJobFromALiveTokenOnlyOnce() {
        cluster.elect(unnamed(MINUTELY));
        cluster.assignName(named(MINUTELY));
        cluster.pass("1s");

        cluster.holder.submit(() -> cluster.pass("1m"));
        cluster.pass("1s");
        assertThat(cluster.started).extracting(Started::node).containsExactly(cluster.leader.pid);
        cluster.leader.submit(() -> {
            cluster.holder.submit(() -> cluster.pass("1h"));
            cluster.pass("1s");
        });
        cluster.pass("1s");

        assertThat(cluster.renewals).isEqualTo(2);
    }

    @Test
    void theRenewalWaitsForOtherWorkUntilARunIsDue() {
        cluster.elect(unnamed(MINUTELY));
        cluster.assignName(named(MINUTELY));
        cluster.pass("1s");
        var otherWork = cluster.leader.admit();

        cluster.crash(cluster.holder);
        cluster.pass("28s");
        assertThat(cluster.leader.isLeader()).isTrue();
        cluster.pass("1s");
        assertThat(cluster.leader.isLeader()).isFalse();

        otherWork.close();
        cluster.pass("1s");
        assertThat(cluster.times()).containsExactly("00:01:00");
    }

    @Test
    void aJobWithoutRecordedRunsAlsoFollowsTheHighestToken() {
        Duration period = Duration.ofSeconds(2);
        cluster.elect(observe(cluster.node().fixedRate(period, Duration.ZERO), () -> {}));
        cluster.pass("10s");
        assertThat(cluster.appends).as("the adoption").isOne();

        SimulatedNode updated = observe(cluster.node().named().fixedRate(period, Duration.ZERO), () -> {});
        cluster.assignName(updated);
        cluster.pass("20s");
        assertThat(cluster.appends).as("one adoption for each leadership").isEqualTo(2);
        cluster.crash(updated);
        cluster.pass("10s");

        assertThat(tokens).isSorted();
        assertThat(tokens.stream().distinct()).hasSize(3);
    }

    /** {@code -Dseeds=100000} runs more. */
    @Test
    @Tag("share")
    @Tag("seeded")
    void underRandomFaultsTheTokenNeverFallsAndNoRunsOverlap() {
        AtomicInteger renewals = new AtomicInteger();
        Share.forEachSeed(40, seed -> {
            runWithFaults(seed);
            renewals.addAndGet(cluster.renewals);
        });
        if (Share.hasDefaultSeeds()) {
            assertThat(renewals).hasPositiveValue();
        }
    }

    private void runWithFaults(long seed) {
        Random random = new Random(seed);
        cluster = new SimulatedCluster("2027-01-01T00:00:00.500Z", Duration.ofMillis(500));
        tokens.clear();
        overlaps = 0;
        deploying = true;
        cluster.elect(faultyNode(random, false));
        for (int round = 0; round < 20; round++) {
            deploy(random);
            cluster.pass(Duration.ofMillis(random.nextInt(9000)));
        }
        deploying = false;
        cluster.elect(cluster.holder == null ? unnamed("*/2 * * * * *") : cluster.node());
        cluster.pass("1m");
        int renewals = cluster.renewals;
        int started = cluster.started.size();
        cluster.pass("1m");

        assertThat(tokens).isSorted();
        assertThat(overlaps).isZero();
        assertThat(cluster.started).hasSizeGreaterThan(started);
        assertThat(cluster.renewals).isEqualTo(renewals);
    }

    private SimulatedNode faultyNode(Random random, boolean named) {
        SimulatedNode node = cluster.node().options("job", false, true);
        (named ? node.named() : node).cron(random.nextBoolean() ? "*/2 * * * * *" : "*/3 * * * * *");
        node.faults = () -> random.nextInt(5) == 0 ? Fault.values()[random.nextInt(4)] : Fault.NONE;
        return observe(node, () -> {
            if (random.nextInt(3) == 0) {
                if (deploying && random.nextBoolean()) {
                    deploy(random);
                }
                cluster.pass(Duration.ofMillis(random.nextInt(7000)));
            }
        });
    }

    private void deploy(Random random) {
        cluster.nameTokenLead = random.nextInt(4);
        switch (random.nextInt(4)) {
            case 0 -> cluster.elect(faultyNode(random, false));
            case 1 -> cluster.elect(cluster.node());
            case 2 -> cluster.assignName(faultyNode(random, true));
            default -> cluster.assignName(null);
        }
    }
}
