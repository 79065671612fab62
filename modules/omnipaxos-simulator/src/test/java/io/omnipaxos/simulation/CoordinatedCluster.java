package io.omnipaxos.simulation;

import static io.omnipaxos.simulation.Clusters.timeouts;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.OlderRelease;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.support.heap.HeapBudget;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Three simulated nodes, each with a coordinator that declares the same names unless a test changes that. */
final class CoordinatedCluster {

    /** The starter's default session, in election timeouts. */
    static final double SESSION = Clusters.inTimeouts(Duration.ofNanos(
            LongRun.OPTIONS.timings(SimulationSettings.of(0, 3).of(1)).session()));

    final Simulation simulation;
    final List<String> events = new ArrayList<>();

    CoordinationSettings settings = CoordinationSettings.DEFAULTS;
    LongFunction<List<String>> names = pid -> List.of();
    /** Whether a follower that stops waits for news of the leader's drain, as in a Spring application. */
    boolean waitsForLeader;

    /** Whether an application that has handed over cannot close its node yet. */
    LongPredicate usesNode = pid -> false;

    /** Whether a node that starts now writes the stored data of feature level 2. */
    LongPredicate isOlder = pid -> false;

    NodeOptions options = LongRun.OPTIONS;
    long heapBytes = Long.MAX_VALUE;
    LongPredicate stands = pid -> true;
    Function<SimulatedProcess, List<Service>> otherServices = process -> List.of();

    private final Map<Long, Coordinator> coordinators = new TreeMap<>();

    CoordinatedCluster(long seed) {
        this(seed, 3, 0);
    }

    CoordinatedCluster(long seed, int members, int spares) {
        SimulationSettings cluster =
                SimulationSettings.of(seed, members).withSpares(spares).withDrain(timeouts(20));
        simulation = new Simulation(cluster, cluster.election(), this::application, Simulation.NodeTuning.NONE);
    }

    static List<String> numbered(int count) {
        return IntStream.range(0, count).mapToObj(number -> "name-" + number).toList();
    }

    CoordinatedCluster start(List<String> declared) {
        names = pid -> declared;
        return start();
    }

    /** Starts the nodes, and gives rebalancing a minute. */
    CoordinatedCluster start() {
        simulation.startAll().run(Duration.ofMinutes(1));
        return this;
    }

    void perform(ActionKind kind, long... arguments) {
        Clusters.perform(simulation, kind, arguments);
    }

    Coordinator node(long pid) {
        return coordinators.get(pid);
    }

    Leadership name(long pid, String name) {
        return node(pid).leaderships().find(name).orElseThrow();
    }

    /** Returns the token of each name under which a node may act. */
    Map<String, Long> held(long pid) {
        Map<String, Long> held = new TreeMap<>();
        if (simulation.node(pid).isUp()) {
            for (String name : names.apply(pid)) {
                Leadership leadership = name(pid, name);
                if (leadership.isLeader()) {
                    held.put(name, leadership.call(token -> token));
                }
            }
        }
        return held;
    }

    List<Integer> loads() {
        return LongStream.rangeClosed(1, 3).mapToObj(pid -> held(pid).size()).toList();
    }

    int assigned() {
        return loads().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns the pid of the holder, or 0. */
    long holder(String name) {
        return LongStream.rangeClosed(1, 3)
                .filter(pid -> held(pid).containsKey(name))
                .findAny()
                .orElse(0);
    }

    <T> T await(CompletableFuture<T> future) {
        simulation.runUntil(future::isDone, timeouts(30));
        return future.join();
    }

    private SimulatedApplication application(SimulatedProcess process) {
        ((SimulatedHost) process).setOptions(options.withSession(settings.sessionDuration()));
        Coordinator coordinator = new Coordinator(settings, new HeapBudget(heapBytes), true);
        coordinators.put(process.pid(), coordinator);
        for (String name : names.apply(process.pid())) {
            coordinator.leaderships().addListener(name, recorder(process.pid() + " " + name + " "));
        }
        return new SimulatedApplication() {
            @Override
            public List<Service> services() {
                Service sessions = isOlder.test(process.pid()) ? OlderRelease.of(coordinator) : coordinator;
                return Stream.concat(Stream.of(sessions), otherServices.apply(process).stream())
                        .toList();
            }

            @Override
            public void start(OmniPaxosNode node) {
                node.start();
                if (stands.test(process.pid())) {
                    node.stand();
                }
            }

            @Override
            public LeadershipListener listener() {
                return recorder(process.pid() + " cluster ");
            }

            @Override
            public void stop(OmniPaxosNode node, Runnable handedOver) {
                node.handOver()
                        .thenCompose(given -> node.takenOver()
                                .thenCompose(taken -> given || !waitsForLeader
                                        ? CompletableFuture.completedFuture(null)
                                        : node.leaderDrained()))
                        .whenComplete((drained, failure) -> closeWhenUnused(handedOver));
            }

            private void closeWhenUnused(Runnable close) {
                if (usesNode.test(process.pid())) {
                    process.after(timeouts(0.1), () -> closeWhenUnused(close));
                } else {
                    close.run();
                }
            }
        };
    }

    private LeadershipListener recorder(String prefix) {
        return new LeadershipListener() {
            @Override
            public void elected(Tenure tenure) {
                events.add(prefix + "elected");
            }

            @Override
            public void revoked(Tenure tenure, String reason) {
                events.add(prefix + "revoked");
            }

            @Override
            public void ended(Tenure tenure) {
                events.add(prefix + "ended");
            }

            @Override
            public void changed(LeaderChange change) {
                events.add(prefix + "sees "
                        + (change.leader() == null ? 0 : change.leader().pid()));
            }
        };
    }
}
