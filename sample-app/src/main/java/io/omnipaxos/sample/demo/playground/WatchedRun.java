package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.protocol.election.TermBallots;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.message.ElectionMessage;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.simulation.Action;
import io.omnipaxos.simulation.Scenario;
import io.omnipaxos.simulation.SimulatedApplication;
import io.omnipaxos.simulation.SimulatedNode;
import io.omnipaxos.simulation.Simulation;
import io.omnipaxos.simulation.Spectator;
import io.omnipaxos.simulation.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One run of a scenario, told as events. The same scenario gives the same run, so nothing is kept between two requests: each
 * runs it from the beginning.
 */
final class WatchedRun {

    /** A tick of the nodes. */
    static final long FRAME_MILLIS = 50;

    /** Takes what happens. */
    interface Events {

        /** Takes one of them, and says whether somebody still listens. */
        boolean tell(String name, Object data);
    }

    /** From when on this is so. */
    private record Leadership(long at, List<Long> believers, List<Long> leaders) {}

    /** A message on its way; {@code until} is -1 if it gets lost. */
    record Dot(double at, double until, long from, long to, String kind) {}

    /** An action of the plan, as the timeline marks it. */
    private record Mark(long at, String text, boolean fault) {}

    private final Scenario scenario;
    private final Believers believers;
    private final Simulation simulation;
    private final Events events;

    WatchedRun(Scenario scenario, Priorities priorities, Events events) {
        this.scenario = scenario;
        this.events = events;
        this.believers = new Believers(scenario.settings().election());
        this.simulation =
                new Simulation(scenario.settings(), believers, process -> SimulatedApplication.NONE, priorities);
    }

    /** Runs until a time and tells the actions and who led all the while, and everything else from another time on, in milliseconds. */
    void run(long from, long until) {
        simulation.startAll().schedule(scenario.plan());
        for (Action action : scenario.plan()) {
            if (action.atMillis() <= until) {
                var _ = events.tell(
                        "mark",
                        new Mark(
                                action.atMillis(),
                                action.toString(),
                                action.kind().isFault()));
            }
        }
        Leadership told = new Leadership(-1, List.of(), List.of());
        try {
            for (long now = 0; now <= until; now += FRAME_MILLIS) {
                List<Frame.Node> nodes =
                        simulation.nodes().stream().map(this::node).toList();
                Leadership leadership = leadershipOf(now, nodes);
                boolean changed = !leadership.believers().equals(told.believers())
                        || !leadership.leaders().equals(told.leaders());
                boolean listens = (!changed || events.tell("leadership", leadership))
                        && (now < from || events.tell("frame", frame(now, nodes)));
                if (!listens) {
                    return;
                }
                told = leadership;
                if (now >= from) {
                    simulation.watch(dots);
                }
                simulation.run(Duration.ofMillis(FRAME_MILLIS));
            }
            events.tell("end", Map.of("at", until));
        } catch (Violation broken) {
            events.tell(
                    "broken",
                    Map.of("at", simulation.now().toMillis(), "message", String.valueOf(broken.getMessage())));
        }
    }

    private static Leadership leadershipOf(long now, List<Frame.Node> nodes) {
        return new Leadership(
                now,
                nodes.stream().filter(Frame.Node::believes).map(Frame.Node::pid).toList(),
                nodes.stream().filter(Frame.Node::leads).map(Frame.Node::pid).toList());
    }

    private Frame frame(long now, List<Frame.Node> nodes) {
        List<List<Long>> cuts = new ArrayList<>();
        for (SimulatedNode from : simulation.nodes()) {
            for (SimulatedNode to : simulation.nodes()) {
                if (from != to && simulation.isCut(from.pid(), to.pid())) {
                    cuts.add(List.of(from.pid(), to.pid()));
                }
            }
        }
        Explanation explanation = new Explanation(scenario.settings().election(), NodeFacts.of(simulation, believers));
        return new Frame(now, nodes, cuts, quorums(), explanation.text());
    }

    private Quorums quorums() {
        return simulation.nodes().stream()
                .filter(SimulatedNode::isUp)
                .map(node -> node.node().status().configuration())
                .max(Comparator.comparingLong(ClusterConfiguration::id))
                .map(ClusterConfiguration::quorums)
                .orElse(scenario.settings().quorums());
    }

    private Frame.Node node(SimulatedNode node) {
        if (!node.isUp()) {
            String state = NodeFacts.conditionOf(node, simulation).name().toLowerCase(Locale.ROOT);
            return new Frame.Node(node.pid(), state, false, false, 0, "", 0, 0, 0, false, null, 0, 0);
        }
        NodeStatus status = node.node().status();
        Ballot promise = node.durableState().promise();
        Leader leader = status.leader();
        return new Frame.Node(
                node.pid(),
                node.isPaused() ? "paused" : "up",
                believers.believesToLead(node.pid()),
                node.isLeader(),
                believers.waited(node.pid()),
                status.phase().name(),
                promise.n(),
                believers.newest(node.pid()).n(),
                promise.pid(),
                !promise.isNone() && TermBallots.isVote(promise),
                leader == null ? null : leader.pid(),
                status.acceptedIndex(),
                status.decidedIndex());
    }

    private final Spectator dots = new Spectator() {

        @Override
        public void carried(Envelope envelope, Duration arrival) {
            tell(envelope, millis(arrival));
        }

        @Override
        public void lost(Envelope envelope) {
            tell(envelope, -1);
        }

        private void tell(Envelope envelope, double until) {
            var _ = events.tell(
                    "message",
                    new Dot(
                            millis(simulation.now()),
                            until,
                            envelope.from(),
                            envelope.to(),
                            kindOf(envelope.message())));
        }

        private static double millis(Duration time) {
            return time.toNanos() / 1e6;
        }
    };

    /** What the legend distinguishes. */
    static String kindOf(Message message) {
        return switch (message) {
            case ElectionMessage.VoteRequest _ -> "request";
            case ElectionMessage.Vote _ -> "vote";
            case ElectionMessage _ -> "heartbeat";
            case LeaseMessage _ -> "lease";
            case ReplicationMessage.Prepare _, ReplicationMessage.PrepareRequest _ -> "prepare";
            case ReplicationMessage.Promise _, ReplicationMessage.NotAccepted _ -> "promise";
            case ReplicationMessage _ -> "accept";
            default -> "other";
        };
    }
}
