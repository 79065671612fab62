package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The parts of a node that exist before its start and after its end.
 *
 * @param failed called once, under the loop's lock, when the node has stopped itself
 */
public record NodeContext(
        NodeSettings settings,
        NodeEnvironment environment,
        NodeView view,
        ClusterLeadership leadership,
        Services services,
        List<NodeObserver> observers,
        BiConsumer<NodeRuntime, Throwable> failed) {

    public Host host() {
        return environment.host();
    }

    public NodeDirectory directory() {
        return environment.directory();
    }
}
