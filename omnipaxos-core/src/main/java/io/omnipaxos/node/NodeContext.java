package io.omnipaxos.node;

import io.omnipaxos.apply.Services;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The parts of a node that exist before its start and after its end.
 *
 * @param failed called once, under the loop's lock, when the node has stopped itself
 */
record NodeContext(
        NodeSettings settings,
        Host host,
        NodeView view,
        ClusterLeadership leadership,
        Services services,
        List<NodeObserver> observers,
        BiConsumer<NodeRuntime, Throwable> failed) {}
