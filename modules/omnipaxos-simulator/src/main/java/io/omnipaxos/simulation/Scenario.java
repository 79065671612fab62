package io.omnipaxos.simulation;

import io.omnipaxos.node.ElectionAlgorithm;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A run that can be repeated: a cluster, and what is done to it. At the end everything is healed, and the cluster must
 * recover: one leader, every node with everything that was decided, and new commands decided.
 *
 * @param settings of the cluster
 * @param plan what is done to it, in any order
 */
public record Scenario(SimulationSettings settings, List<Action> plan) {

    /** Seeds from this one on draw operator actions. */
    static final long FIRST_OPERATOR_SEED = 1_000_000_000_000L;

    private static final Duration TIMEOUT = SimulationSettings.ELECTION_TIMEOUT;
    /** Two restarts of an election that was disturbed by what still was on its way, with restart waits. */
    private static final Duration TO_LEAD = TIMEOUT.multipliedBy(14);

    /** A leader bears a follower that has promised a higher ballot for four timeouts before it stands above that. */
    private static final Duration TO_AGREE = TIMEOUT.multipliedBy(10);
    /**
     * Elections with votes may need several, as candidates of the same term take votes from each other, and wait longer where
     * those that have just given leadership up have the only logs that are up to date.
     */
    private static final Duration TO_LEAD_BY_VOTES = TIMEOUT.multipliedBy(100);
    /** Looking at every node after every step would take longer than the steps. */
    private static final Duration GLANCE = TIMEOUT.dividedBy(5);

    private static final int SHRINKING_RUNS = 1000;

    public Scenario {
        plan = List.copyOf(plan);
    }

    /** The scenario of a seed: cluster, faults and work drawn from it, always the same. */
    public static Scenario random(long seed) {
        return seed >= FIRST_OPERATOR_SEED ? RandomOperations.of(seed) : RandomScenario.of(seed);
    }

    /** The same scenario with another election. */
    public Scenario withElection(ElectionAlgorithm election) {
        return new Scenario(settings.withElection(election), plan);
    }

    /**
     * Reads what {@link #toString} writes: lines such as «nodes 5» for the settings, all of which may be left out, and
     * then lines such as «1200 crash 3».
     *
     * @throws IllegalArgumentException if it is none; the message says what is wrong
     */
    public static Scenario parse(String text) {
        return ScenarioText.parse(text);
    }

    /** A shorter scenario that fails as well, if this one fails. Takes some hundred runs. */
    public Scenario shrunk() {
        return Shrinker.shrink(this, scenario -> scenario.violation() != null, SHRINKING_RUNS);
    }

    /** What is broken when this is run, null if nothing is. */
    @Nullable
    Violation violation() {
        try {
            Report _ = run();
            return null;
        } catch (Violation broken) {
            return broken;
        } catch (RuntimeException thrown) {
            return new Violation(thrown.toString(), thrown);
        }
    }

    /**
     * Runs it.
     *
     * @return what was counted
     * @throws Violation if something happened that must not
     */
    public Report run() {
        Simulation simulation = plan.stream().anyMatch(action -> action.kind().needsOperator())
                ? new OperatedRun(settings).play(plan).finish()
                : runUnattended(new Simulation(settings));
        return simulation.report(
                plan.stream().filter(action -> action.kind().isFault()).count());
    }

    /** Unlike other faults, a stall cannot be ended early. */
    private static long endMillis(Action action) {
        return action.atMillis() + (action.kind() == ActionKind.STALL_DISK ? action.argument(1) : 0);
    }

    /** Runs the plan on a cluster that has not been started, and lets it recover. */
    Simulation runUnattended(Simulation simulation) {
        return runUnattended(simulation, () -> 0);
    }

    /** @param backlog returns the number of commands that the nodes' applications still wait for */
    Simulation runUnattended(Simulation simulation, IntSupplier backlog) {
        simulation.startAll().schedule(plan);
        long end = plan.stream().mapToLong(Scenario::endMillis).max().orElse(0);
        simulation.run(Duration.ofMillis(end).plus(GLANCE));
        simulation.checkNodes();
        Action last = plan.isEmpty() ? null : plan.getLast();
        boolean leadsInStar = settings.election() == ElectionAlgorithm.BALLOT;
        if (leadsInStar && last != null && last.kind() == ActionKind.RECOVER_AROUND && simulation.allMembersVote()) {
            // It may turn out that the node in the middle is no member any more: then nobody needs to lead.
            await(
                    simulation,
                    () -> simulation.leaders().size() == 1 || !simulation.isMember(last.argument(0)),
                    TO_LEAD,
                    "nobody leads in a star");
        }
        recover(simulation, leadsInStar ? TO_LEAD : TO_LEAD_BY_VOTES, backlog);
        simulation.invariants().checkLinearizable(simulation.clients().history());
        return simulation;
    }

    private static void recover(Simulation simulation, Duration toLead, IntSupplier backlog) {
        simulation.recover();
        await(simulation, () -> simulation.leaders().size() == 1, toLead, "nobody leads");
        long decided = simulation.decidedIndex();
        await(
                simulation,
                () -> decidesMoreThan(decided, simulation) && simulation.allHaveEverything(),
                TO_AGREE,
                backlog,
                "not every node has everything");
        simulation.checkNodes();
    }

    /** A leader that is giving leadership up refuses, so it is tried again. */
    private static boolean decidesMoreThan(long decided, Simulation simulation) {
        boolean more = simulation.decidedIndex() > decided;
        if (!more) {
            simulation.leaders().forEach(simulation.clients()::put);
        }
        return more;
    }

    private static void await(Simulation simulation, BooleanSupplier condition, Duration bound, String otherwise) {
        await(simulation, condition, bound, () -> 0, otherwise);
    }

    /** Distant nodes cannot be level with the leader while its log grows, so the bound restarts with each new minimum of the backlog. */
    private static void await(
            Simulation simulation, BooleanSupplier condition, Duration bound, IntSupplier backlog, String otherwise) {
        Duration atMost = simulation.scaled(bound);
        Duration deadline = simulation.now().plus(atMost);
        int minimum = backlog.getAsInt();
        while (!condition.getAsBoolean()) {
            int waiting = backlog.getAsInt();
            if (waiting < minimum) {
                minimum = waiting;
                deadline = simulation.now().plus(atMost);
            }
            if (simulation.now().compareTo(deadline) > 0) {
                throw new Violation(
                        otherwise + " " + atMost.toMillis() + " ms after all was healed:" + simulation.describe());
            }
            simulation.run(GLANCE);
        }
    }

    /** As {@link #parse} reads it. */
    @Override
    public String toString() {
        return ScenarioText.of(this);
    }
}
