package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.node.Elections;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in virtual time. Everything happens on the calling thread, within {@link #run} and its like; all chance comes
 * from the seed. Whatever must always hold is checked meanwhile: these methods throw a {@link Violation} if it does not.
 */
public final class Simulation {

    /** In a minute of virtual time: what sends more goes round in circles. */
    private static final long STORM = 2_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int LONGEST_FILLING = 4000;

    private final SimulationSettings settings;
    private final Timeline timeline = new Timeline();
    private final Transcript transcript = new Transcript(timeline);
    private final SplittableRandom random;
    private final Invariants invariants = new Invariants(timeline);
    private final ClusterHistories histories = new ClusterHistories(invariants);
    private final Grants grants = new Grants(invariants);
    private final RestartWaits restartWaits = new RestartWaits(invariants);
    private final Durability durability = new Durability(invariants);
    private final SimulatedNetwork network;
    private final Clients clients;
    private final Map<Long, SimulatedNode> nodes = new TreeMap<>();
    private final ActionRunner actions;
    private @Nullable Spectator spectator;
    private long nextMinuteNanos;
    private long messagesBefore;
    private Duration longestTimeout = SimulationSettings.ELECTION_TIMEOUT;
    private int largestMessageBytes;

    /** A cluster that is not started yet. */
    public Simulation(SimulationSettings settings) {
        this(settings, settings.election(), process -> SimulatedApplication.NONE, NodeTuning.NONE);
    }

    /**
     * A cluster that is not started yet.
     *
     * @param elections how leaders are found
     * @param applications makes what runs beside a node, anew for each start of a process
     * @param tuning changes the settings of single nodes
     */
    public Simulation(
            SimulationSettings settings,
            Elections elections,
            SimulatedApplication.Factory applications,
            NodeTuning tuning) {
        this.settings = settings;
        this.largestMessageBytes = settings.messageBytes();
        this.random = new SplittableRandom(settings.seed());
        this.network = new SimulatedNetwork(timeline, random.split(), settings.link(), traffic());
        this.clients = new Clients(timeline, random.split(), invariants, transcript, settings.drainNanos());

        SimulatedNode.Parts parts = new SimulatedNode.Parts(
                timeline, network, histories, grants, durability, transcript, elections, applications);
        for (long pid = 1; pid <= settings.nodes() + settings.spares(); pid++) {
            add(parts, tuning.of(settings.of(pid)));
        }
        this.actions = new ActionRunner(this, settings, timeline, transcript, random, network, clients);
    }

    /** Changes the settings of a node. */
    public interface NodeTuning {

        /** Leaves all as it is. */
        NodeTuning NONE = node -> node;

        NodeSettings of(NodeSettings node);
    }

    private void add(SimulatedNode.Parts parts, NodeSettings node) {
        double rate = 1 + (random.nextDouble() * 2 - 1) * settings.clockDrift();
        SimulatedDisk disk = settings.disks().make(random.split(), settings.syncNanos(), node);
        int filling = random.nextInt(LONGEST_FILLING);
        network.add(node.pid());
        nodes.put(node.pid(), new SimulatedNode(node, parts, new SimulatedClock(rate), disk, filling));
    }

    /** Changes the settings that a node uses from its next start. */
    void configure(long pid, NodeTuning change) {
        NodeSettings changed = change.of(node(pid).settings());
        node(pid).configure(changed);
        allowFor(changed.electionTimeout());
        largestMessageBytes = Math.max(largestMessageBytes, changed.maxMessageBytes());
    }

    /** Lets the bounds on recovery allow for this election timeout. */
    void allowFor(Duration timeout) {
        longestTimeout = Collections.max(List.of(longestTimeout, timeout));
    }

    /** Scales a bound for the default election timeout to the longest timeout that the plan has set. */
    Duration scaled(Duration bound) {
        return bound.multipliedBy(longestTimeout.toMillis()).dividedBy(SimulationSettings.ELECTION_TIMEOUT.toMillis());
    }

    private SimulatedNetwork.Watcher traffic() {
        return new SimulatedNetwork.Watcher() {
            @Override
            public void sent(Envelope envelope) {
                grants.sent(envelope);
                DurableState stored = node(envelope.from()).durableState();
                restartWaits.sent(envelope, stored, node(envelope.from())::extendedLeaseNanos, timeline.now());
                durability.sent(envelope, stored);
                if (timeline.now() >= nextMinuteNanos) {
                    nextMinuteNanos = timeline.now() + Duration.ofMinutes(1).toNanos();
                    messagesBefore = network.messages();
                }
                if (network.messages() - messagesBefore > STORM) {
                    invariants.broken("a storm of messages, now " + envelope);
                }
                if (SimulatedNetwork.contentBytes(envelope.message()) > largestMessageBytes) {
                    invariants.broken("a message larger than " + largestMessageBytes + " bytes: " + envelope);
                }
            }

            @Override
            public void carried(Envelope envelope, long arrival) {
                Spectator present = spectator;
                if (present != null) {
                    present.carried(envelope, Duration.ofNanos(arrival));
                }
            }

            @Override
            public void arrived(Envelope envelope) {
                transcript.arrived(envelope);
                grants.arrived(envelope, node(envelope.to()).clock().nanosAt(timeline.now()));
            }

            @Override
            public void lost(Envelope envelope, String why) {
                transcript.lost(envelope, why);
                Spectator present = spectator;
                if (present != null) {
                    present.lost(envelope);
                }
            }
        };
    }

    /** Starts all nodes, each within a tick from now. */
    public Simulation startAll() {
        for (SimulatedNode node : nodes.values()) {
            long tick = settings.of(node.pid()).tickInterval().toNanos();
            timeline.at(timeline.now() + random.nextLong(tick), node::start);
        }
        return this;
    }

    /**
     * Tells what happens from now on as a conversation: what is left out, how each node is, and then a line for each
     * message that arrives or is lost, for what nodes and clients tell of themselves, and for what is done to them.
     * Times are true time from the beginning. The same seed and plan give the same lines.
     *
     * @param reader gets each line, without a line end, on the calling thread; replaces an earlier one, and what that
     *     one was told is not told again where it is left out
     * @param leftOut of what only the news is told
     */
    public void transcribe(Consumer<String> reader, Background... leftOut) {
        transcript.begin(reader, leftOut);
        nodes.values().forEach(node -> transcript.told(node.pid(), node.inShort()));
    }

    /** Shows all messages from now on to somebody, on the calling thread; replaces an earlier one. */
    public void watch(Spectator newSpectator) {
        spectator = newSpectator;
    }

    // what there is

    /** True time from the beginning. */
    public Duration now() {
        return Duration.ofNanos(timeline.now());
    }

    /** All machines, by pid. */
    public Collection<SimulatedNode> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    /**
     * One machine.
     *
     * @throws IllegalArgumentException if there is none of this pid
     */
    public SimulatedNode node(long pid) {
        SimulatedNode node = nodes.get(pid);
        if (node == null) {
            throw new IllegalArgumentException("there is no node " + pid + ", but " + nodes.keySet());
        }
        return node;
    }

    /** Those that may act as leader at this instant: at most one per cluster. */
    public List<SimulatedNode> leaders() {
        return nodes.values().stream().filter(SimulatedNode::isLeader).toList();
    }

    /** Whether nothing goes from one node to the other now. */
    public boolean isCut(long from, long to) {
        return network.link(from, to).isCut(timeline.now());
    }

    /** How many leaderships there have been that were acted on. */
    public long leaderships() {
        return sum(Invariants::leaderships);
    }

    private long sum(ToLongFunction<Invariants> count) {
        return histories.all().stream().mapToLong(count).sum();
    }

    ClusterHistories histories() {
        return histories;
    }

    Invariants invariants() {
        return invariants;
    }

    Clients clients() {
        return clients;
    }

    /** What was counted so far. */
    public Report report() {
        return report(0);
    }

    Report report(long injectedFaults) {
        return new Report(
                1,
                timeline.now(),
                timeline.eventCount(),
                network.messages(),
                injectedFaults,
                leaderships(),
                clients.operations(),
                sum(Invariants::acknowledgedCount),
                sum(Invariants::decidedEntries),
                sum(Invariants::restores),
                newestConfiguration() - 1,
                actions.replacedDisks());
    }

    /** The highest id of a configuration in force on a node that runs. */
    long newestConfiguration() {
        return nodes.values().stream()
                .filter(SimulatedNode::isUp)
                .mapToLong(node -> node.node().status().configuration().id())
                .max()
                .orElse(1);
    }

    // time

    /** Lets time pass. */
    public void run(Duration time) {
        long until = timeline.now() + time.toNanos();
        while (timeline.step(until)) {
            invariants.check();
        }
    }

    /**
     * Lets time pass until the condition holds, which is looked at after every step.
     *
     * @return how long that took
     * @throws Violation if it takes longer than this
     */
    public Duration runUntil(BooleanSupplier condition, Duration atMost) {
        long start = timeline.now();
        if (!runFor(atMost, condition)) {
            throw new Violation("it did not come within " + atMost.toMillis() + " ms:" + describe());
        }
        return Duration.ofNanos(timeline.now() - start);
    }

    /**
     * Lets time pass, but no longer than until the condition holds, which is looked at after every step.
     *
     * @return whether it holds
     */
    boolean runFor(Duration time, BooleanSupplier condition) {
        long until = timeline.now() + time.toNanos();
        boolean holds = condition.getAsBoolean();
        boolean stepped = true;
        while (!holds && stepped) {
            stepped = timeline.step(until);
            invariants.check();
            holds = condition.getAsBoolean();
        }
        return holds;
    }

    /** Lets one thing happen. */
    void step() {
        boolean _ = timeline.step(Long.MAX_VALUE);
        invariants.check();
    }

    /**
     * Lets time pass, in which the condition must hold at every instant: before and after each step.
     *
     * @throws Violation if it does not
     */
    public void runWhile(BooleanSupplier condition, Duration time) {
        long until = timeline.now() + time.toNanos();
        while (timeline.advance(until)) {
            checkHolds(condition);
            timeline.act();
            invariants.check();
            checkHolds(condition);
        }
        checkHolds(condition);
    }

    private void checkHolds(BooleanSupplier condition) {
        if (!condition.getAsBoolean()) {
            throw new Violation("it ended at " + timeline.now() / NANOS_PER_MILLI + " ms:" + describe());
        }
    }

    /** Does all of it, each at its time; what is past already at once. */
    public void schedule(List<Action> plan) {
        plan.forEach(action -> timeline.at(action.atMillis() * NANOS_PER_MILLI, () -> perform(action)));
    }

    /** Does something now, whatever the time of the action is. */
    public void perform(Action action) {
        actions.perform(action);
    }

    /** Ends all faults: links carry everything, clocks are right within the bound, disks work, and all nodes run. */
    public void recover() {
        actions.recover();
    }

    // what is expected

    /** Whether every member takes part in decisions: not before a read quorum has once heard of its storage. */
    boolean allMembersVote() {
        return settings.configuration().nodes().stream()
                .allMatch(pid -> node(pid).isUp() && node(pid).node().status().withoutVote() == null);
    }

    /** Whether a node is a member of the newest configuration that anybody is in. */
    boolean isMember(long pid) {
        return nodes.values().stream()
                .filter(SimulatedNode::isUp)
                .map(node -> node.node().status().configuration())
                .max(Comparator.comparingLong(ClusterConfiguration::id))
                .filter(newest -> newest.contains(pid))
                .isPresent();
    }

    /** How much somebody knows to be decided. */
    long decidedIndex() {
        return nodes.values().stream()
                .filter(SimulatedNode::isUp)
                .mapToLong(node -> node.node().status().decidedIndex())
                .max()
                .orElse(0);
    }

    /** Whether every node knows everything that was decided. */
    boolean allHaveEverything() {
        long decided = decidedIndex();
        return nodes.values().stream()
                .allMatch(node -> node.isUp() && node.node().status().decidedIndex() == decided);
    }

    /**
     * Looks at every node.
     *
     * @throws Violation if one stopped itself without need
     */
    public void checkNodes() {
        for (SimulatedNode node : nodes.values()) {
            String failure = node.unexpectedFailure();
            if (failure != null) {
                throw new Violation(failure);
            }
        }
    }

    /** All machines and what is known of their nodes, in lines. */
    public String describe() {
        return nodes.values().stream().map(node -> "\n  " + node).collect(Collectors.joining());
    }
}
