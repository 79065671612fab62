package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.election.Election;
import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.simulation.ActionKind;
import io.omnipaxos.simulation.Scenario;
import io.omnipaxos.simulation.SimulatedApplication;
import io.omnipaxos.simulation.SimulatedNode;
import io.omnipaxos.simulation.Simulation;
import io.omnipaxos.simulation.SimulationSettings;
import io.omnipaxos.simulation.Spectator;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A second simulation of a scenario. It answers questions about the nodes without any code of the playground. */
final class Witness implements Spectator {

    private record Heartbeat(long receiver, Ballot ballot, long round) {}

    private record Grant(long grantor, long leader) {}

    private final ElectionAlgorithm algorithm;
    private final Simulation simulation;
    private final boolean hasFaultyClocks;
    private final Map<Long, Election> elections = new HashMap<>();
    private final Map<Heartbeat, Long> requestedNanos = new HashMap<>();
    private final Map<Grant, Long> grantedUntilNanos = new HashMap<>();

    Witness(Scenario scenario) {
        algorithm = scenario.settings().election();
        Elections recorded = (settings, boot) -> (configuration, promise) -> {
            Election election = algorithm.of(settings, boot).of(configuration, promise);
            elections.put(settings.pid(), election);
            return election;
        };
        simulation = new Simulation(
                scenario.settings(), recorded, process -> SimulatedApplication.NONE, Simulation.NodeTuning.NONE);
        hasFaultyClocks = scenario.plan().stream()
                .anyMatch(action -> action.kind() == ActionKind.SUSPEND || action.kind() == ActionKind.DRIFT);
        simulation.watch(this);
        simulation.startAll().schedule(scenario.plan());
    }

    void advanceTo(long millis) {
        if (millis > 0) {
            simulation.run(Duration.ofMillis(millis).minus(simulation.now()));
        }
    }

    @Override
    public void carried(Envelope envelope, Duration arrival) {
        if (envelope.message() instanceof LeaderHeartbeat heartbeat) {
            long longest = (long) (heartbeat.leaseNanos() * (1 + 2 * SimulationSettings.CONFIGURED_DRIFT));
            requestedNanos.put(new Heartbeat(envelope.to(), heartbeat.ballot(), heartbeat.round()), longest);
        }
        noteGrant(envelope);
    }

    @Override
    public void lost(Envelope envelope) {
        noteGrant(envelope);
    }

    private void noteGrant(Envelope envelope) {
        if (envelope.message() instanceof HeartbeatAnswer answer && answer.granted()) {
            // A paused node starts its grant late, but never after it has answered.
            long until = simulation.now().toNanos()
                    + requestedNanos.getOrDefault(new Heartbeat(envelope.from(), answer.ballot(), answer.round()), 0L);
            grantedUntilNanos.merge(new Grant(envelope.from(), answer.ballot().pid()), until, Math::max);
        }
    }

    /** Whether the messages show a grant that may still run. True time does not bound a grant on a faulty clock. */
    boolean grants(long grantor, long leader) {
        Long until = grantedUntilNanos.get(new Grant(grantor, leader));
        return until != null && (hasFaultyClocks || simulation.now().toNanos() < until);
    }

    ElectionAlgorithm algorithm() {
        return algorithm;
    }

    List<Long> nodes(Predicate<Long> condition) {
        return simulation.nodes().stream()
                .map(SimulatedNode::pid)
                .filter(condition)
                .toList();
    }

    List<Long> leaseHolders() {
        return simulation.leaders().stream().map(SimulatedNode::pid).toList();
    }

    NodeStatus status(long pid) {
        return simulation.node(pid).node().status();
    }

    Election election(long pid) {
        return elections.get(pid);
    }

    /** Returns down, paused, stopped or running. */
    String condition(long pid) {
        SimulatedNode node = simulation.node(pid);
        if (!node.isUp() || node.isPaused()) {
            return node.isUp() ? "paused" : "down";
        }
        return status(pid).state() == NodeStatus.State.RUNNING ? "running" : "stopped";
    }

    boolean isRunning(long pid) {
        return condition(pid).equals("running");
    }

    boolean reaches(long from, long to) {
        return isRunning(from)
                && isRunning(to)
                && status(from).configuration().nodes().containsAll(List.of(from, to))
                && (from == to || (!simulation.isCut(from, to) && !simulation.isCut(to, from)));
    }

    /** Whether the nodes that this one reaches and that meet the condition are enough for its next step. */
    boolean hasQuorum(long pid, Predicate<Long> condition) {
        if (!isRunning(pid)) {
            return false;
        }
        NodeStatus status = status(pid);
        boolean needsWriteQuorum = leaseHolders().contains(pid) || isPrepared(pid);
        int needed = needsWriteQuorum
                ? status.configuration().quorums().write()
                : status.configuration().quorums().read();
        return nodes(other -> reaches(pid, other) && condition.test(other)).size() >= needed;
    }

    boolean isPrepared(long pid) {
        return follows(pid, pid)
                && status(pid).phase() == NodeStatus.Phase.ACCEPT
                && status(pid).promise().equals(election(pid).leader());
    }

    boolean reachesQuorum(long pid) {
        return hasQuorum(pid, other -> true);
    }

    boolean follows(long pid, long leader) {
        Election election = elections.get(pid);
        return simulation.node(pid).isUp()
                && election != null
                && election.happy()
                && election.leader().pid() == leader
                && election.leader().n() > 0
                && !TermBallots.isVote(election.leader());
    }

    Ballot promise(long pid) {
        return simulation.node(pid).durableState().promise();
    }

    boolean isBehind(long pid, long other) {
        DurableState own = simulation.node(pid).durableState();
        DurableState others = simulation.node(other).durableState();
        return others.acceptedRound().equals(own.acceptedRound())
                ? others.acceptedIndex() > own.acceptedIndex()
                : others.acceptedRound().isAbove(own.acceptedRound());
    }

    @Override
    public String toString() {
        return simulation.describe();
    }
}
