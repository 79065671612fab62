package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.apply.Journal;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.node.BootstrapSettings;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Nodes with services of different feature levels in virtual time. */
final class MixedCluster {

    static final List<Long> PIDS = List.of(1L, 2L, 3L);

    private final Timeline timeline = new Timeline();
    private final SplittableRandom random;
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, Instance> instances = new TreeMap<>();
    private double loss;

    /** Receives a node when its application is told that it leads. */
    Consumer<OmniPaxosNode> elected = node -> {};

    /** Sees each message at its arrival, and returns whether it is lost. */
    Predicate<Envelope> isLost = envelope -> false;

    /** By default that of a trial, in which members can come late. */
    BootstrapSettings bootstrap = BootstrapSettings.DEFAULT.withQuorum();

    MixedCluster(long seed) {
        this(seed, PIDS);
    }

    MixedCluster(long seed, List<Long> members) {
        random = new SplittableRandom(seed);
        members.forEach(pid -> disks.put(pid, new MemoryDisk(random.split(), 100_000)));
    }

    /** Restarts a node with a journal for each level from 2 up to the supported one. */
    void start(long pid, int supportedLevel, Integer configuredLevel) {
        kill(pid);
        Instance instance = new Instance(pid, supportedLevel, configuredLevel);
        instances.put(pid, instance);
        instance.node.start();
        instance.node.stand();
    }

    void kill(long pid) {
        Instance instance = instances.remove(pid);
        if (instance != null) {
            instance.host.kill();
            disks.get(pid).crash(timeline.now(), true);
        }
    }

    void loseDisk(long pid) {
        kill(pid);
        disks.get(pid).replace();
    }

    void loseMessages(double share) {
        loss = share;
    }

    OmniPaxosNode node(long pid) {
        return instances.get(pid).node;
    }

    String text(long pid, int service) {
        return instances.get(pid).journals.get(service - 1).text();
    }

    List<Integer> levels() {
        return instances.values().stream()
                .map(instance -> instance.node.featureLevel())
                .toList();
    }

    void run(long millis) {
        long until = timeline.now() + millis * 1_000_000;
        while (timeline.advance(until)) {
            timeline.act();
        }
    }

    /** Runs so many tasks, writes and deliveries, but for at most a second. */
    void runSteps(int steps) {
        long until = timeline.now() + 1_000_000_000;
        for (int step = 0; step < steps && timeline.advance(until); step++) {
            timeline.act();
        }
    }

    private final class Instance implements Transport, LeadershipListener {

        private final List<Journal> journals;
        private final SimulatedHost host;
        private final OmniPaxosNode node;
        private Transport.Receiver receiver;

        Instance(long pid, int supportedLevel, Integer configuredLevel) {
            journals = IntStream.rangeClosed(1, supportedLevel)
                    .mapToObj(level -> new Journal(level, level))
                    .toList();
            host = new SimulatedHost(pid, timeline, new SimulatedClock(1), lease -> {});
            NodeSettings settings =
                    NodeSettings.defaults("test", pid, ClusterConfiguration.majority(7, List.copyOf(disks.keySet())))
                            .toBuilder()
                            .snapshots(8, 1 << 20)
                            .bootstrap(bootstrap)
                            .build();
            Services services =
                    new Services(journals.get(0), List.copyOf(journals.subList(1, supportedLevel)), configuredLevel);
            node = new OmniPaxosNode(
                    settings,
                    () -> disks.get(pid).open(host),
                    this,
                    this,
                    List.of(),
                    NodeEnvironment.of(host),
                    ElectionAlgorithm.BALLOT,
                    services);
        }

        @Override
        public void elected(Tenure tenure) {
            elected.accept(node);
        }

        @Override
        public void start(Transport.Receiver started) {
            receiver = started;
        }

        @Override
        public void send(List<Envelope> envelopes) {
            host.whenReached(() -> envelopes.forEach(envelope ->
                    timeline.at(timeline.now() + random.nextLong(100_000, 3_000_000), () -> deliver(envelope))));
        }

        private void deliver(Envelope envelope) {
            Instance target = instances.get(envelope.to());
            if (target != null && random.nextDouble() >= loss && !isLost.test(envelope)) {
                target.receiver.received(envelope);
            }
        }

        @Override
        public void members(ClusterConfiguration configuration) {}

        @Override
        public Map<Long, PeerConnection> connections() {
            return Map.of();
        }

        @Override
        public void close() {}
    }
}
