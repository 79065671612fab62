package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.fixtures.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Cuts and mends single links, so that partial partitions move, and meanwhile kills and starts nodes. */
final class MovingPartition {

    private static final Duration DURATION = Duration.ofSeconds(30);

    private final Run run;
    private final List<Node> nodes;
    private final List<Relay> links;
    private final List<Node> killed = new ArrayList<>();

    MovingPartition(Run run) {
        this.run = run;
        this.nodes = run.cluster().nodes();
        this.links = run.cluster().links();
    }

    void inject() {
        long end = System.nanoTime() + DURATION.toNanos();
        while (System.nanoTime() < end) {
            if (run.random().nextInt(5) == 0) {
                killOrStart();
            } else {
                cutOrMend();
            }
            run.proceed(0, 0.6);
            nodes.stream().filter(node -> !killed.contains(node)).forEach(Node::requireAlive);
        }
        links.forEach(Relay::mend);
        killed.forEach(run.cluster()::start);
        nodes.forEach(node -> run.awaitState(node, NodeApplication.READY, Long.MIN_VALUE));
    }

    private void killOrStart() {
        if (!killed.isEmpty() && run.random().nextBoolean()) {
            run.cluster().start(killed.remove(run.random().nextInt(killed.size())));
            return;
        }
        // A node that still starts has nothing to lose, and on a busy machine there would soon be no other.
        Set<String> started =
                run.history().read().of(Kind.MEMBERS).map(Event::source).collect(Collectors.toSet());
        List<Node> running = nodes.stream()
                .filter(node -> node.isAlive() && started.contains(node.source()))
                .toList();
        if (running.size() > nodes.size() / 2 + 1) {
            killed.add(run.anyOf(running));
            killed.getLast().kill();
        }
    }

    private void cutOrMend() {
        // With more than two fifths cut, there is hardly ever a majority around any node.
        boolean full = links.stream().filter(Relay::isCut).count() >= links.size() * 2 / 5;
        Relay link =
                run.anyOf(links.stream().filter(one -> one.isCut() || !full).toList());
        if (link.isCut()) {
            link.mend();
        } else {
            link.cut(run.anyOf(List.of(Relay.Fault.values())));
        }
    }
}
