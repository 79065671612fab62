package io.omnipaxos.faults;

import io.omnipaxos.faults.cluster.Node;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.node.NodeApplication;
import io.omnipaxos.faults.workload.OnceWork;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Updates two nodes to a new version. The first is killed during {@code @RunOnce} work, which the second must complete. Then both are
 * rolled back.
 */
final class FailedUpdate {

    private FailedUpdate() {}

    static void inject(Run run) throws IOException {
        Node first = run.victim();
        Node second = run.anyOf(run.cluster().nodesExcept(first));
        int version = run.cluster().newVersion();
        String id = run.anyOf(List.of(OnceWork.MIGRATION, OnceWork.SEED)) + version;
        Files.createFile(OnceWork.trap(run.cluster().directory(), id));

        update(run, first, version);
        await(run, first, Kind.ONCE_BEGIN, id);
        update(run, second, version);
        await(run, second, Kind.ONCE_DECLARED, id);
        run.proceed(0.1, 0.4);
        first.kill();
        await(run, second, Kind.ONCE_DONE, id);
        run.awaitState(second, NodeApplication.READY, Long.MIN_VALUE);

        first.switchVersion(first.previousVersion());
        run.start(List.of(first));
        run.stop(List.of(second));
        second.switchVersion(second.previousVersion());
        run.start(List.of(second));
    }

    /** Does not wait until the node is ready, which the work prevents. */
    private static void update(Run run, Node node, int version) throws IOException {
        run.stop(List.of(node));
        node.switchVersion(version);
        run.cluster().start(node);
    }

    private static void await(Run run, Node node, Kind kind, String id) {
        run.awaitOn(
                node,
                "records " + kind + " " + id,
                Long.MIN_VALUE,
                event -> event.kind() == kind && event.subject().equals(id));
    }
}
