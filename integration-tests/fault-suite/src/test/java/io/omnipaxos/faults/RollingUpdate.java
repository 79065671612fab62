package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.workload.SparseLocks;
import io.omnipaxos.internal.node.apply.Services;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Restarts the nodes in turn. It also kills one in each state with two releases. */
final class RollingUpdate {

    private RollingUpdate() {}

    static void inject(Run run) throws IOException {
        Node first = run.cluster().nodes().get(0);
        Release release = first.release();
        int version = first.version();
        roll(
                run,
                Release.current(),
                updates(run) % 3 == 0 ? first.previousVersion() : run.cluster().newVersion());
        if (!release.equals(Release.current())) {
            roll(run, release, version);
        }
    }

    /** A recorded release that has no slots yet is updated and rolled back first. The nodes stay on the current version. */
    static void switchToTickets(Run run, boolean fromSlots) throws IOException {
        if (run.cluster().hasUsedTickets()) {
            return;
        }
        if (fromSlots) {
            run.awaitHistory("a lock is granted in a slot", _ -> run.cluster().hasUsedSlots());
        } else if (!run.firstRelease().equals(Release.current())) {
            roll(run, Release.current(), run.cluster().newVersion());
            awaitLockWork(run);
            roll(run, run.firstRelease(), run.cluster().nodes().get(0).previousVersion());
        }
        roll(run, Release.current(), run.cluster().newVersion(), true);
        run.awaitHistory("the cluster uses tickets", _ -> run.cluster().hasUsedTickets());
        awaitLockWork(run);
    }

    private static void awaitLockWork(Run run) {
        run.awaitEvent(
                "a transaction commits under a lock",
                System.nanoTime(),
                event -> event.kind() == Kind.COUNT && SparseLocks.KEYS.contains(event.subject()));
    }

    private static void roll(Run run, Release release, int version) throws IOException {
        roll(run, release, version, false);
    }

    /** @param allowsTickets the last node of the earlier release is then not killed, because it could not start after the switch */
    private static void roll(Run run, Release release, int version, boolean allowsTickets) throws IOException {
        for (Node node : order(run)) {
            run.stop(List.of(node));
            node.install(release);
            node.switchVersion(version);
            if (allowsTickets) {
                node.set("omnipaxos.feature-level", Services.TICKETS_LEVEL);
            }
            run.start(List.of(node));
            run.awaitProgress();
            if (hasTwoReleases(run)) {
                List<Node> others = run.cluster().nodes().stream()
                        .filter(other -> !other.release().equals(release))
                        .toList();
                Node victim = allowsTickets && others.size() > 1 ? others.getFirst() : node;
                run.killAndRestart(allowsTickets ? victim : run.victim());
                run.awaitProgress();
            }
        }
    }

    private static boolean hasTwoReleases(Run run) {
        return run.cluster().nodes().stream().map(Node::release).distinct().count() > 1;
    }

    /** The leader's place changes with each update. It begins in the middle, where either version can succeed it. */
    private static List<Node> order(Run run) {
        Node leader = run.leader();
        List<Node> nodes = new ArrayList<>(run.cluster().nodesExcept(leader));
        nodes.add((int) (updates(run) % (nodes.size() + 1)), leader);
        return nodes;
    }

    private static long updates(Run run) {
        return run.history()
                .read()
                .of(Kind.FAULT)
                .map(fault -> Fault.valueOf(fault.subject()))
                .filter(fault ->
                        fault == Fault.ROLLING_UPDATE || fault == Fault.LOCK_SWITCH || fault == Fault.LOCK_UPDATE)
                .count();
    }
}
