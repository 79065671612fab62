package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Each seed runs a random scenario of the simulator while leaders begin and end fenced runs, so that the invariants cover
 * extended leases and deferred readmissions. An {@link OrdinaryDay} and {@link ChangingLeases} follow.
 */
public final class LongWorkSimulation {

    private final SplittableRandom random;
    private final Scenario scenario;
    private final Duration end;
    private final NodeOptions options;
    private long runs;

    private LongWorkSimulation(long seed) {
        random = new SplittableRandom(~seed);
        scenario = Scenario.random(seed);
        end = Duration.ofMillis(
                scenario.plan().stream().mapToLong(Action::atMillis).max().orElse(0));
        // Most of the drawn faults outlast only the shorter extensions.
        options = new NodeOptions(timeouts(random.nextInt(2, 6)));
    }

    /** Runs seeds, fails at the first one with a violation, and returns how many runs began in the random scenarios. */
    public static long run(long from, long count, int threads) {
        return SessionSimulation.sum(from, count, threads, seed -> {
            long runs = new LongWorkSimulation(seed).run();
            new OrdinaryDay(seed).run();
            new ChangingLeases(seed).run();
            return runs;
        });
    }

    private long run() {
        Simulation simulation = new Simulation(
                scenario.settings(), scenario.settings().election(), this::application, Simulation.NodeTuning.NONE);
        // Doubles the bound of 14 timeouts: a leader gets a grace of seven, and another after an outage.
        simulation.allowFor(timeouts(2));
        scenario.runUnattended(simulation);
        return runs;
    }

    private SimulatedApplication application(SimulatedProcess process) {
        // The others have a configured lease.
        if (random.nextInt(8) > 0) {
            ((SimulatedHost) process).setOptions(options);
        }
        return new SimulatedApplication() {
            @Override
            public void start(OmniPaxosNode node) {
                SimulatedApplication.super.start(node);
                work(process, node.leadership());
            }
        };
    }

    private void work(SimulatedProcess process, Leadership leadership) {
        Duration length = timeouts(random.nextDouble(random.nextBoolean() ? 0.5 : 8));
        if (process.reachedTime().plus(length).compareTo(end) < 0
                && LeadershipView.of(leadership).admitsWork()) {
            runs++;
            process.after(length, LongRun.fenced(leadership)::end);
        }
        process.after(timeouts(random.nextDouble(0.1, 6)), () -> work(process, leadership));
    }
}
