package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.inTimeouts;
import static io.omnipaxos.simulation.Clusters.perform;
import static io.omnipaxos.simulation.Clusters.timeouts;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.QuietNodes;
import io.omnipaxos.Share;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The time until a leader exists when one fault interrupts the election after another. Run more with {@code -Dseeds=}.
 *
 * <p>A case that takes 4.4 election timeouts is replayed. The slowest known one takes 5.3.
 */
@QuietNodes
@Tag("component")
class OverlappingFaultsTest {

    /** In election timeouts, as stated in docs/internals/guarantees.md. */
    private static final double BOUND = 6;

    private static final int NODES = 5;

    @Test
    void secondFaultDuringAnElectionStaysWithinTheBound() {
        Scenario scenario = Scenario.parse("""
            seed 5511
            nodes 5
            latency-nanos 7000000
            ordered true
            3402 cut 5 1
            3402 cut-both 2 5
            3402 cut-both 4 5
            3904 heal
            3904 cut 3 4
            3904 cut-both 4 5
            3904 crash 1
            """);
        Simulation simulation = new Simulation(scenario.settings()).startAll();
        simulation.schedule(scenario.plan());
        simulation.run(Duration.ofMillis(3904));

        assertThat(timeoutsUntilLeader(simulation)).isLessThan(BOUND);
    }

    @Test
    @Tag("seeded")
    void randomFaultsStayWithinTheBound() {
        DoubleStream.Builder measured = DoubleStream.builder();
        Share.forEachSeed(Long.getLong("seeds", 50), seed -> {
            double time = run(seed);
            assertThat(time).isLessThan(BOUND);
            measured.add(time);
        });
        double[] times = measured.build().sorted().toArray();

        System.out.printf(
                "overlapping faults: %d runs, p99 %.2f, max %.2f election timeouts%n",
                times.length, times[times.length * 99 / 100], times[times.length - 1]);
    }

    private static double run(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        Simulation simulation = Clusters.settled(new Simulation(SimulationSettings.of(seed, NODES)));
        for (int faults = 2 + random.nextInt(2); faults > 0; faults--) {
            simulation.run(timeouts(2 * random.nextDouble()));
            perform(simulation, ActionKind.HEAL);
            for (int cuts = 2 + random.nextInt(7); cuts > 0; cuts--) {
                long from = 1 + random.nextLong(NODES);
                perform(
                        simulation,
                        random.nextBoolean() ? ActionKind.CUT : ActionKind.CUT_BOTH,
                        from,
                        after(from, 1 + random.nextInt(NODES - 1)));
            }
        }
        long hub = 1 + random.nextLong(NODES);
        perform(simulation, ActionKind.MEND_BOTH, hub, after(hub, 1));
        perform(simulation, ActionKind.MEND_BOTH, hub, after(hub, 2));
        if (random.nextBoolean()) {
            perform(simulation, ActionKind.CRASH, after(hub, 3));
        }
        return timeoutsUntilLeader(simulation);
    }

    private static long after(long pid, int steps) {
        return (pid - 1 + steps) % NODES + 1;
    }

    /** Leases from before the last fault end within one timeout and do not count. */
    private static double timeoutsUntilLeader(Simulation simulation) {
        Duration start = simulation.now();
        simulation.run(timeouts(1));
        simulation.runFor(timeouts(2 * BOUND), () -> !simulation.leaders().isEmpty());
        return inTimeouts(simulation.now().minus(start));
    }
}
