package io.omnipaxos.exploration;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.replica.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One state of the model: nodes, network and true time. It is deterministic, so a schedule determines everything that happens.
 *
 * <p>All nodes tick at the same true time, and are woken between ticks exactly when they ask for it. Messages travel in rounds: each
 * node handles all that have arrived, and its responses form the next round.
 */
final class Cluster {

    private static final int WARM_UP_TIMEOUTS = 6;

    /** Far more rounds than an election or a catch-up needs. */
    private static final int MAX_ROUNDS_PER_INSTANT = 200;

    private final Setup setup;
    private final long tickNanos;
    private final Defect defect;
    private final List<Node> nodes = new ArrayList<>();
    private final Network network;
    private final DecidedLog log;
    private final Operator operator;
    private final Observers observers;
    private long now;
    private int rounds;
    private long moments;
    private boolean needsExtendedLease;

    Cluster(Setup setup) {
        this(setup, Defect.NONE, Observers::invariants);
    }

    Cluster(Setup setup, Defect defect, Function<Cluster, List<Observer>> invariants) {
        this.setup = setup;
        this.tickNanos = setup.tickNanos();
        this.defect = defect;
        this.network = new Network(setup.spare());
        this.log = new DecidedLog(this, setup.firstConfiguration());
        this.operator = new Operator(this);
        this.needsExtendedLease = setup.has(Setup.Option.EXTENDED);
        setup.firstConfiguration().nodes().forEach(pid -> addNode());
        List<Observer> all = new ArrayList<>(invariants.apply(this));
        all.add(log);
        this.observers = new Observers(all);
    }

    /** Starts the nodes at different ticks, so that their election rounds are not aligned, and lets them elect a leader. */
    void warmUp() {
        for (Node node : nodes) {
            node.start();
            if (node.pid() % 2 == 1) {
                advanceToNextTick();
            }
        }
        while (now < warmUpTime()) {
            advanceToNextTick();
        }
    }

    /** Returns the true time at which a schedule begins, unless the setup is cold. */
    static long warmUpTime() {
        return WARM_UP_TIMEOUTS * Setup.TIMEOUT;
    }

    // time

    /**
     * Runs to the next moment at which a disturbance can occur. These are the end of each tick's messages and, while no node holds a
     * lease, each round of a change of leader or configuration.
     */
    void advance() {
        moments++;
        do {
            if (hasArrivals()) {
                deliverRound();
            } else {
                passTime();
            }
        } while (hasArrivals() ? !isChangingLeader() : now % tickNanos != 0);
    }

    void advanceToNextTick() {
        long next = nextTickTime();
        while (now < next || hasArrivals()) {
            advance();
        }
    }

    private long nextTickTime() {
        return (now / tickNanos + 1) * tickNanos;
    }

    private boolean hasArrivals() {
        return network.nextArrival() <= now;
    }

    private boolean isChangingLeader() {
        return leader() == null
                && network.isArriving(
                        now, envelope -> node(envelope.to()).isHealthy() && changesLeader(envelope.message()));
    }

    private static boolean changesLeader(Message message) {
        return message instanceof LeaseMessage.Released
                || message instanceof ReplicationMessage.Prepare
                || message instanceof ReplicationMessage.Promise
                || message instanceof ReplicationMessage.AcceptSync
                || message instanceof ReplicationMessage.AcceptDecide
                || message instanceof ReplicationMessage.Accepted
                || message instanceof LearningMessage.Ahead;
    }

    private void deliverRound() {
        if (++rounds > MAX_ROUNDS_PER_INSTANT) {
            throw new Violation("The nodes exchange messages without end");
        }
        for (Envelope envelope : network.takeArrivals(now)) {
            Host host = node(envelope.to()).host();
            if (host != null) {
                host.receive(envelope);
            }
        }
        forEachHost(Host::readInbox);
    }

    private void passTime() {
        long tickTime = nextTickTime();
        long next = Math.min(tickTime, network.nextArrival());
        for (Node node : nodes) {
            next = Math.min(next, wakeTimeOf(node));
        }
        now = Math.max(now + 1, next);
        rounds = 0;
        if (now == tickTime) {
            observers.ticking();
            boolean withClient = ticks() % (2L * setup.heartbeatTicks()) == 0;
            forEachHost(host -> host.tick(withClient));
            return;
        }
        for (Node node : nodes) {
            if (wakeTimeOf(node) <= now) {
                submit(node, Input.Woken::new);
            }
        }
    }

    private static long wakeTimeOf(Node node) {
        Host host = node.host();
        return host == null ? Long.MAX_VALUE : host.wakeTime();
    }

    // what hosts and disturbances do

    void send(Node sender, Envelope envelope) {
        observers.sent(sender, envelope);
        network.send(envelope, now);
    }

    /** Steps an input of a node that is running, and returns whether it is. */
    boolean submit(Node node, Function<ClockReading, Input> input) {
        Host host = node.host();
        return host != null && host.submit(input.apply(node.now()));
    }

    /** Ends a process. The nodes that reach its machine find that nothing listens there. */
    boolean crash(Node node) {
        if (node.host() == null) {
            return false;
        }
        node.crash();
        neighborsOf(node).forEach(other -> submit(other, at -> new Input.Gone(node.pid(), at)));
        return true;
    }

    /** Starts a process in place of the present one, if any. */
    void restart(Node node) {
        node.start();
        neighborsOf(node).forEach(other -> submit(other, at -> new Input.Reconnected(node.pid(), at)));
    }

    private List<Node> neighborsOf(Node node) {
        return nodes.stream()
                .filter(other -> other != node && network.connects(node.pid(), other.pid()))
                .toList();
    }

    boolean isHealthy() {
        return network.isHealthy() && nodes.stream().allMatch(node -> node.isHealthy() && !node.isWithdrawn());
    }

    /** Ends every fault of a link, a process or a disk. Clocks keep their rates. */
    void heal() {
        network.heal(now);
        for (Node node : nodes) {
            Host host = node.host();
            if (host == null) {
                restart(node);
            } else {
                node.setSuspended(false);
                host.resume();
            }
        }
    }

    void toggleExtendedLease() {
        needsExtendedLease = !needsExtendedLease;
    }

    Node addNode() {
        Node node = new Node(this, nodes.size() + 1L);
        nodes.add(node);
        return node;
    }

    private void forEachHost(Consumer<Host> action) {
        for (Node node : nodes) {
            Host host = node.host();
            if (host != null) {
                action.accept(host);
            }
        }
    }

    // the state

    /** Returns the node whose lease holds now, or null. */
    @Nullable
    Node leader() {
        for (Node node : nodes) {
            if (node.validLease() != null) {
                return node;
            }
        }
        return null;
    }

    /** Returns how many members of a configuration meet a condition. */
    int count(ClusterConfiguration configuration, Predicate<Node> condition) {
        int count = 0;
        for (long pid : configuration.nodes()) {
            count += condition.test(node(pid)) ? 1 : 0;
        }
        return count;
    }

    Node node(long pid) {
        return nodes.get((int) pid - 1);
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Returns the true time in nanoseconds. */
    long now() {
        return now;
    }

    long ticks() {
        return now / tickNanos;
    }

    /** Returns how often {@link #advance} was called. */
    long moments() {
        return moments;
    }

    boolean needsExtendedLease() {
        return needsExtendedLease;
    }

    Setup setup() {
        return setup;
    }

    Defect defect() {
        return defect;
    }

    Network network() {
        return network;
    }

    DecidedLog log() {
        return log;
    }

    Operator operator() {
        return operator;
    }

    Observer observers() {
        return observers;
    }
}
