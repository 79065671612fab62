package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.election.Election;
import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.internal.protocol.election.VotingElection;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.LeaseMessage.Released;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** A second simulation of a scenario. It answers questions about the nodes without any code of the playground. */
final class Witness implements Spectator {

    /**
     * The answer to a heartbeat that asked for a grant, unless the leader has released the lease since.
     *
     * @param askedAt when the heartbeat arrived
     * @param unchangedSince when the follower's election last changed its term or its leader
     */
    record Answer(long follower, Ballot leader, boolean granted, Duration askedAt, Duration unchangedSince) {}

    private record Opinion(long term, Ballot leader, boolean happy) {}

    private record Heartbeat(long receiver, Ballot ballot, long round) {}

    private record Grant(long grantor, long leader) {}

    private final ElectionAlgorithm algorithm;
    private final Simulation simulation;
    private final boolean hasFaultyClocks;
    private final Map<Long, Election> elections = new HashMap<>();
    private final Map<Heartbeat, Long> requestedNanos = new HashMap<>();
    private final Map<Grant, Long> grantedUntilNanos = new HashMap<>();
    private final Map<Heartbeat, Duration> askedAt = new HashMap<>();
    private final Map<Long, Opinion> opinions = new HashMap<>();
    private final Map<Long, Duration> unchangedSince = new HashMap<>();
    private final Set<Ballot> released = new HashSet<>();
    private final List<Answer> answers = new ArrayList<>();

    /** A status is expensive, and the checks of one frame ask for it many times. */
    private final Map<Long, NodeStatus> statuses = new HashMap<>();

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
        statuses.clear();
        if (millis > 0) {
            simulation.runWhile(this::noteOpinions, Duration.ofMillis(millis).minus(now()));
        }
    }

    /** Runs after every step, and never ends the run. */
    private boolean noteOpinions() {
        elections.forEach((pid, election) -> {
            Opinion opinion = new Opinion(term(pid), election.leader(), election.happy());
            if (!opinion.equals(opinions.put(pid, opinion))) {
                unchangedSince.put(pid, now());
            }
        });
        return true;
    }

    Duration now() {
        return simulation.now();
    }

    /** Returns the answers since the last call. */
    List<Answer> takeAnswers() {
        List<Answer> taken = List.copyOf(answers);
        answers.clear();
        return taken;
    }

    @Override
    public void carried(Envelope envelope, Duration arrival) {
        if (envelope.message() instanceof LeaderHeartbeat heartbeat) {
            long longest = (long) (heartbeat.leaseNanos() * (1 + 2 * SimulationSettings.CONFIGURED_DRIFT));
            Heartbeat sent = new Heartbeat(envelope.to(), heartbeat.ballot(), heartbeat.round());
            requestedNanos.put(sent, longest);
            if (heartbeat.happy()) {
                askedAt.put(sent, arrival);
            }
        } else if (envelope.message() instanceof Released release) {
            released.add(release.ballot());
        } else if (envelope.message() instanceof HeartbeatAnswer answer && !released.contains(answer.ballot())) {
            long follower = envelope.from();
            Duration asked = askedAt.get(new Heartbeat(follower, answer.ballot(), answer.round()));
            if (asked != null) {
                Duration unchanged = unchangedSince.getOrDefault(follower, now());
                answers.add(new Answer(follower, answer.ballot(), answer.granted(), asked, unchanged));
            }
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
        return statuses.computeIfAbsent(pid, _ -> simulation.node(pid).node().status());
    }

    Election election(long pid) {
        return elections.get(pid);
    }

    /** Returns starting, down, paused, stopped or running. */
    String condition(long pid) {
        SimulatedNode node = simulation.node(pid);
        if (now().isZero()) {
            return "starting";
        }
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

    /** Whether a node follows a leader in that leader's present ballot, and has its log. */
    boolean isInStep(long pid, long leader) {
        Ballot ballot = election(leader).leader();
        return follows(pid, leader)
                && status(pid).promise().equals(ballot)
                && !rejects(pid, ballot)
                && status(pid).phase() == NodeStatus.Phase.ACCEPT;
    }

    /** Whether a node has moved on to a higher ballot or term. */
    boolean rejects(long pid, Ballot ballot) {
        Ballot followed = elections.containsKey(pid) ? election(pid).leader() : Ballot.NONE;
        return promise(pid).isAbove(ballot)
                || followed.isAbove(ballot)
                || (term(pid) > ballot.n() && followed.configurationId() == ballot.configurationId());
    }

    /** Returns 0 in Ballot Leader Election. */
    long term(long pid) {
        return elections.get(pid) instanceof VotingElection voting ? voting.term() : 0;
    }

    boolean arrives(long from, long to) {
        return isRunning(from) && isRunning(to) && !simulation.isCut(from, to);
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
