package io.omnipaxos.simulation;

import io.omnipaxos.internal.coordination.SessionClient;
import io.omnipaxos.internal.coordination.SessionWorkload;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/** The random scenarios of the simulator, while every node uses names and locks. */
public final class SessionSimulation {

    private static final Duration TIMEOUT = SimulationSettings.ELECTION_TIMEOUT;
    private static final int TIMEOUTS_TO_SETTLE = 80;

    private final Random random;
    private final Scenario scenario;
    private final Simulation simulation;
    private final SessionWorkload workload;

    private SessionSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        Scenario drawn = Scenario.random(seed);
        long end = drawn.plan().stream().mapToLong(Action::atMillis).max().orElse(0);
        scenario = withSessionFaults(drawn, end);
        simulation = new Simulation(
                scenario.settings(), scenario.settings().election(), this::application, Simulation.NodeTuning.NONE);
        workload = new SessionWorkload(
                seed,
                () -> simulation.now().toNanos(),
                TimeUnit.MILLISECONDS.toNanos(end),
                TIMEOUT.toNanos(),
                () -> true,
                simulation.invariants()::broken);
        workload.expiredByTheLeader();
    }

    /** Adds shutdowns with held locks, and nodes that catch up from a snapshot while their sessions last. */
    private Scenario withSessionFaults(Scenario drawn, long endMillis) {
        SimulationSettings settings = withAttainableCatchUp(drawn.settings());
        List<Action> plan = new ArrayList<>();
        long span = 3 * TIMEOUT.toMillis();
        for (int left = endMillis > 2 * span ? random.nextInt(4) : 0; left > 0; left--) {
            long from = random.nextLong(span, endMillis - span);
            long until = from + random.nextLong(span);
            long pid = 1 + random.nextInt(settings.nodes());
            if (random.nextBoolean()) {
                plan.add(Action.at(from, ActionKind.SHUT_DOWN, pid));
                plan.add(Action.at(until, ActionKind.START, pid));
                continue;
            }
            for (long other = 1; other <= settings.nodes(); other++) {
                if (other != pid) {
                    plan.add(Action.at(from, ActionKind.CUT, other, pid));
                    plan.add(Action.at((from + until) / 2, ActionKind.SNAPSHOT, other));
                    plan.add(Action.at((from + 3 * until) / 4, ActionKind.SNAPSHOT, other));
                    plan.add(Action.at(until, ActionKind.MEND, other, pid));
                }
            }
        }
        plan.addAll(drawn.plan());
        return new Scenario(
                random.nextBoolean()
                        ? settings
                        : settings.withSnapshots(5 + random.nextInt(10), settings.messageBytes()),
                plan);
    }

    /**
     * A follower drops entries that overtake others, so reordering can limit its progress to one message for each heartbeat. If the
     * messages are small and the leader keeps much longer timeouts, the sessions of lagging nodes write faster than that.
     */
    private static SimulationSettings withAttainableCatchUp(SimulationSettings drawn) {
        boolean smallMessages =
                drawn.messageBytes() < SimulationSettings.of(0, 1).messageBytes();
        return smallMessages && RandomTimeouts.isFor(drawn.seed())
                ? drawn.withLink(drawn.link().inOrder())
                : drawn;
    }

    /** Runs seeds, fails at the first one with a violation, and returns how often a name or lock was granted. */
    public static long run(long from, long count, int threads) {
        return sum(from, count, threads, seed -> new SessionSimulation(seed).run());
    }

    /** Runs any simulation in that way, and adds up its results. */
    static long sum(long from, long count, int threads, LongUnaryOperator simulation) {
        LongStream seeds = LongStream.range(from, from + count);
        AtomicReference<Violation> found = new AtomicReference<>();
        long sum = (threads > 1 ? seeds.parallel() : seeds)
                .filter(seed -> found.get() == null)
                .map(seed -> {
                    try {
                        return simulation.applyAsLong(seed);
                    } catch (AssertionError | RuntimeException thrown) {
                        found.compareAndSet(null, new Violation("seed " + seed + ": " + thrown.getMessage(), thrown));
                        return 0;
                    }
                })
                .sum();
        if (found.get() != null) {
            throw found.get();
        }
        return sum;
    }

    /** Runs one seed, and passes its transcript to the reader. */
    static void transcribe(long seed, Consumer<String> reader) {
        SessionSimulation sessions = new SessionSimulation(seed);
        sessions.simulation.transcribe(reader);
        reader.accept(sessions.run() + " grants");
    }

    private int run() {
        scenario.runUnattended(simulation, workload::backlog);
        for (int waited = 0;
                waited < TIMEOUTS_TO_SETTLE && workload.unsettled(simulation::isMember) != null;
                waited++) {
            simulation.run(TIMEOUT);
        }
        String unsettled = workload.unsettled(simulation::isMember);
        if (unsettled != null) {
            throw new Violation(unsettled + simulation.describe());
        }
        if (simulation.scaled(TIMEOUT).equals(TIMEOUT)
                && !RandomTimeouts.isFor(scenario.settings().seed())) {
            new SingleFault(simulation, workload, random).inject();
        }
        simulation.invariants().check();
        simulation.checkNodes();
        return workload.grants();
    }

    private SimulatedApplication application(SimulatedProcess process) {
        SessionClient client = workload.join(process);
        return new SimulatedApplication() {
            @Override
            public List<Service> services() {
                return client.services();
            }

            @Override
            public void start(OmniPaxosNode node) {
                SimulatedApplication.super.start(node);
                client.start(node);
            }

            @Override
            public void stop(OmniPaxosNode node, Runnable handedOver) {
                client.shuttingDown();
                SimulatedApplication.super.stop(node, handedOver);
            }

            @Override
            public void close(OmniPaxosNode node) {
                node.close();
                client.ended();
            }

            @Override
            public void killed() {
                client.ended();
            }
        };
    }
}
