package io.omnipaxos.faults;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.faults.check.Progress;
import io.omnipaxos.faults.check.Rule;
import io.omnipaxos.faults.cluster.Cluster;
import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.history.HistoryReader;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.node.Condition;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.Workload;
import io.omnipaxos.fixtures.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** A running cluster, and the steps from which faults are composed. */
record Run(
        Cluster cluster,
        Release firstRelease,
        Random random,
        Recorder recorder,
        HistoryReader history,
        AimedFaults aimed) {

    private static final Duration STATE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /** Returns the leader in half of the calls, and otherwise any node. */
    Node victim() {
        Node any = anyOf(cluster.nodes());
        return random.nextBoolean() ? leader() : any;
    }

    /** Returns the node that led most recently. */
    Node leader() {
        return holder(Workload.LEADERSHIP.subjects());
    }

    private Node holder(List<String> subjects) {
        Event latest = history.read()
                .of(Kind.HOLD)
                .filter(event -> subjects.contains(event.subject()))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        return sourceOf(latest);
    }

    private Node sourceOf(Event event) {
        return cluster.nodes().stream()
                .filter(node -> event.isFrom(node.name()))
                .findFirst()
                .orElseThrow();
    }

    void awaitLeaderOtherThan(Node node) {
        polling("another node takes over from " + node.name())
                .atMost(Progress.BOUND)
                .until(() -> !leader().equals(node));
    }

    void awaitNameHoldersOtherThan(Node node) {
        polling("other nodes take over the names of " + node.name())
                .atMost(Progress.BOUND)
                .until(() -> Workload.NAMES.subjects().stream()
                        .noneMatch(name -> holder(List.of(name)).equals(node)));
    }

    /** Waits until a node records a matching event, and returns that node. */
    Node awaitNode(String description, long since, Predicate<Event> condition) {
        return sourceOf(awaitEvent(description, since, condition));
    }

    Event awaitEvent(String description, long since, Predicate<Event> condition) {
        return polling(description)
                .atMost(Progress.BOUND)
                .until(() -> history.read().since(since).filter(condition).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    void awaitHistory(String description, Predicate<History> condition) {
        polling(description).atMost(Progress.BOUND).until(() -> condition.test(history.read()));
    }

    /** Requires that all times up to now are accounted for, and waits for that. */
    void awaitAccounts() {
        recorder.record(Kind.ACCOUNTS_DUE, "jobs", Instant.now().getEpochSecond());
        awaitHistory(
                "every time is accounted for, and the keys have settled",
                events -> Stream.of(
                                Rule.REMOVED_KEYS_VANISH,
                                Rule.KEYS_SPREAD,
                                Rule.ONCE_SUCCEEDS,
                                Rule.EVERY_TIME_ACCOUNTED)
                        .allMatch(rule -> rule.check(events).isEmpty()));
    }

    /** Waits until the record of the transactional job accounts for all times up to now. */
    void awaitSettledJob() {
        if (cluster.hasTransactions()) {
            long now = Instant.now().getEpochSecond();
            awaitNode(
                    "the job has no unfinished times",
                    System.nanoTime(),
                    event -> event.kind() == Kind.JOB_SETTLED && Long.parseLong(event.subject()) > now);
        }
    }

    /** Ends the appends, waits until all nodes have applied them, and lets one report them. Returns the index of the last command. */
    long awaitCommandReport() throws IOException {
        for (Node node : cluster.nodes()) {
            apply(node, Condition.END_OF_APPENDS);
        }
        long since = System.nanoTime();
        List<String> indexes = polling("all nodes have applied the same")
                .atMost(Progress.BOUND)
                .until(
                        () -> appliedIndexes(since),
                        all -> all.size() == cluster.nodes().size()
                                && Set.copyOf(all).size() == 1);
        apply(cluster.nodes().getFirst(), Condition.COMMAND_REPORT);
        return Long.parseLong(indexes.getFirst());
    }

    /** Returns the latest index of each process that has recorded one. */
    private List<String> appliedIndexes(long since) {
        return List.copyOf(history.read()
                .since(since)
                .filter(event -> event.kind() == Kind.DIGEST)
                .collect(Collectors.toMap(Event::source, Event::subject, (_, later) -> later))
                .values());
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Starts the nodes, and waits until they have caught up. */
    void start(List<Node> nodes) throws IOException {
        long since = System.nanoTime();
        for (Node node : nodes) {
            cluster.start(node);
        }
        nodes.forEach(node -> awaitState(node, NodeApplication.READY, since));
    }

    void killAndRestart(Node victim) throws IOException {
        victim.kill();
        proceedWithout(victim);
        start(List.of(victim));
    }

    /** Shuts the nodes down gracefully, all at once. */
    void stop(List<Node> nodes) {
        ProcessCluster.stop(nodes);
    }

    /** Activates a condition, and waits until the node confirms it. */
    void apply(Node node, Condition condition) throws IOException {
        long since = System.nanoTime();
        node.activate(condition);
        awaitState(node, condition.name(), since);
    }

    void awaitState(Node node, String state, long since) {
        awaitOn(
                node,
                "reaches the state " + state,
                since,
                event -> event.subject().equals(state));
    }

    /** Waits until the current process of a node records a matching event. It may still be starting. */
    void awaitOn(Node node, String description, long since, Predicate<Event> condition) {
        node.await(description, STATE_TIMEOUT)
                .dontCatchUncaughtExceptions()
                .pollInterval(POLL_INTERVAL)
                .until(() -> history.read()
                        .since(since)
                        .anyMatch(event -> event.source().equals(node.source()) && condition.test(event)));
    }

    /** Lets the workloads run for a random time between two multiples of the lease. */
    void proceed(double minLeases, double maxLeases) {
        proceed(minLeases + random.nextDouble() * (maxLeases - minLeases));
    }

    void proceed(double leases) {
        proceed(Duration.ofMillis((long) (Cluster.LEASE.toMillis() * leases)));
    }

    static void proceed(Duration time) {
        polling("time passes").pollDelay(time).forever().until(() -> true);
    }

    /** Keeps a node's outage up for about a lease at most, or until the other nodes have taken over its work. */
    void proceedWithout(Node victim) {
        if (random.nextInt(3) > 0) {
            awaitProgress(cluster.nodesExcept(victim));
        }
        proceed(0.1, 1.2);
    }

    void awaitProgress() {
        awaitProgress(cluster.nodes());
    }

    /**
     * Requires progress of the workloads and of the given nodes, and waits for it. The transactional workloads need all nodes, because an
     * absent node can keep rows locked.
     */
    void awaitProgress(List<Node> nodes) {
        String names = nodes.stream().map(Node::name).collect(Collectors.joining(","));
        List<Event> dues = cluster.groups().stream()
                .filter(group -> !group.isTransactional() || nodes.containsAll(cluster.nodes()))
                .map(group -> recorder.record(group.due(), names, 0))
                .toList();
        polling("all workloads make progress")
                .atMost(Progress.BOUND.plusSeconds(1))
                .failFast(() -> nodes.forEach(Node::requireAlive))
                .until(() -> dues.stream()
                        .allMatch(due -> Progress.missing(history.read(), due).isEmpty()));
    }

    static ConditionFactory polling(String description) {
        return await(description).dontCatchUncaughtExceptions().pollInterval(POLL_INTERVAL);
    }
}
