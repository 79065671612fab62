package io.omnipaxos.spring.node;

import io.omnipaxos.internal.node.AbstractLifecycle;
import io.omnipaxos.internal.node.NodeLifespan;

/**
 * Starts the node before the web server at the latest, so that peers can be answered when its port opens. Its
 * {@link NodeLifespan} may start it earlier, and ends it later.
 */
public final class NodeStart extends AbstractLifecycle {

    /** Boot starts its web servers in the phase above. */
    public static final int PHASE = Integer.MAX_VALUE - 2048 - 1;

    private final RestartableNode node;

    public NodeStart(RestartableNode node) {
        this.node = node;
    }

    @Override
    public void start() {
        node.expectFirstLeader();
        node.lifespan().ifPresentOrElse(NodeLifespan::startNode, node::start);
        super.start();
    }

    @Override
    public void stop() {
        super.stop();
        node.lifespan().ifPresentOrElse(NodeLifespan::suspendCallbacks, node::close);
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
