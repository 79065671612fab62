package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.internal.protocol.identity.StoredIdentity;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Runs a plan with operator actions, in which several clusters may exist and an {@link Operator} repairs the damage. */
final class OperatedRun {

    private static final Duration TIMEOUT = SimulationSettings.ELECTION_TIMEOUT;
    private static final Duration SAMPLE = TIMEOUT.dividedBy(5);
    /** How long leaders of two clusters may overlap while the network has no faults. */
    private static final Duration DETECTION = TIMEOUT.multipliedBy(2);
    /** How long the operator waits before each step. */
    private static final Duration REACTION = TIMEOUT.multipliedBy(3);
    /** How long a cluster may take to recover by itself. */
    private static final Duration PATIENCE = TIMEOUT.multipliedBy(100);

    private static final int MAX_STEPS = 8;

    private final Simulation simulation;
    private final Operator operator;
    private boolean networkFaults;
    private Duration lastWithoutOverlap = Duration.ZERO;

    OperatedRun(SimulationSettings settings) {
        simulation = new Simulation(settings);
        simulation.histories().separate();
        simulation.startAll();
        operator = new Operator(simulation, settings.configuration());
        networkFaults = !settings.link().equals(settings.link().healed());
    }

    Simulation simulation() {
        return simulation;
    }

    /** Performs a plan whose times count from now. */
    OperatedRun play(List<Action> plan) {
        long millis = 0;
        for (Action action :
                plan.stream().sorted(Comparator.comparingLong(Action::atMillis)).toList()) {
            run(Duration.ofMillis(action.atMillis() - millis), () -> false);
            millis = action.atMillis();
            switch (action.kind()) {
                case CUT, CUT_BOTH, ISOLATE, FLAP, SLOW_LINK, BAD_LINK, NARROW_LINK, SLOW_LOG, RECOVER_AROUND ->
                    networkFaults = true;
                case HEAL -> networkFaults = false;
                case REPAIR -> repair();
                default -> {}
            }
            simulation.perform(action);
        }
        return this;
    }

    /** Repairs the cluster, and checks that it accepts a write and that the responses of each cluster are linearizable. */
    Simulation finish() {
        repair();
        long acknowledged = simulation.report().acknowledged();
        await("no write is acknowledged", () -> {
            simulation.leaders().forEach(simulation.clients()::put);
            return simulation.report().acknowledged() > acknowledged;
        });
        simulation
                .histories()
                .all()
                .forEach(checks -> checks.checkLinearizable(simulation.clients().history()));
        simulation.invariants().check();
        return simulation;
    }

    private void repair() {
        simulation.checkNodes();
        simulation.recover();
        networkFaults = false;
        for (int step = 0; step < MAX_STEPS; step++) {
            run(simulation.scaled(REACTION), operator::isDone);
            await(
                    "a cluster with a quorum has no leader",
                    () -> !simulation.leaders().isEmpty()
                            || simulation.nodes().stream().noneMatch(this::hasQuorum));
            if (operator.isDone()) {
                return;
            }
            await("no node gives advice that applies", () -> operator.isDone() || operator.followAdvice());
        }
        await("following the advice does not repair the cluster", operator::isDone);
    }

    /** Returns whether the node's cluster must lead regardless of stray nodes, judged by the storages alone. */
    private boolean hasQuorum(SimulatedNode node) {
        Invariants cluster = node.checks();
        ClusterConfiguration members = node.node().status().configuration();
        long voters = members.nodes().stream()
                .map(simulation::node)
                .filter(member -> member.checks() == cluster && votesIn(member, members))
                .count();
        return cluster != null
                && voters
                        >= Math.max(members.quorums().read(), members.quorums().write())
                && 2 * voters > members.nodes().size();
    }

    private static boolean votesIn(SimulatedNode node, ClusterConfiguration members) {
        Membership stored = node.durableState().membership();
        return stored != null
                && stored.eligible()
                && stored.configuration().matches(members)
                && StoredIdentity.of(stored).supersededBy() == 0
                && node.storageId().equals(stored.identities().getOrDefault(node.pid(), node.storageId()))
                && members.nodes()
                        .containsAll(node.node().settings().configuration().nodes());
    }

    private void await(String otherwise, BooleanSupplier condition) {
        if (!run(simulation.scaled(PATIENCE), condition)) {
            throw violation(otherwise);
        }
    }

    /** Lets time pass until the condition holds, and returns whether it does. */
    private boolean run(Duration time, BooleanSupplier condition) {
        boolean holds = false;
        for (Duration left = time; !holds && left.compareTo(Duration.ZERO) > 0; left = left.minus(SAMPLE)) {
            simulation.run(left.compareTo(SAMPLE) < 0 ? left : SAMPLE);
            checkOverlap();
            holds = condition.getAsBoolean();
        }
        if (!time.isZero()) {
            simulation.checkNodes();
        }
        return holds;
    }

    private void checkOverlap() {
        List<SimulatedNode> leaders = simulation.leaders();
        if (networkFaults
                || leaders.stream()
                        .noneMatch(one -> leaders.stream().anyMatch(other -> one != other && compete(one, other)))) {
            lastWithoutOverlap = simulation.now();
        } else if (simulation.now().minus(lastWithoutOverlap).compareTo(simulation.scaled(DETECTION)) > 0) {
            throw violation("two clusters lead side by side");
        }
    }

    /** Returns whether one leader's cluster consists of nodes that the other is configured with, and one contacts the other. */
    private static boolean compete(SimulatedNode one, SimulatedNode other) {
        List<Long> configured = one.node().settings().configuration().nodes();
        List<Long> members = one.node().status().configuration().nodes();
        return configured.equals(other.node().settings().configuration().nodes())
                || (members.size() == 1 ? configured : members)
                        .containsAll(other.node().status().configuration().nodes());
    }

    private Violation violation(String what) {
        return new Violation(what + ", at " + simulation.now().toMillis() + " ms:"
                + simulation.nodes().stream()
                        .map(node -> "\n  " + node
                                + (node.isUp() ? ", " + node.node().clusterStatus() : ""))
                        .collect(Collectors.joining()));
    }
}
