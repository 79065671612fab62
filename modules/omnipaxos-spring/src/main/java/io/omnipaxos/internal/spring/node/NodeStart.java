package io.omnipaxos.internal.spring.node;

/**
 * Starts the node before the web server at the latest, so that peers can be answered when its port opens. A use may start it
 * earlier.
 */
public final class NodeStart extends AbstractLifecycle {

    /** Boot starts its web servers in the phase above. */
    public static final int PHASE = Integer.MAX_VALUE - 2048 - 1;

    private final NodeLifeCycle node;

    public NodeStart(NodeLifeCycle node) {
        this.node = node;
    }

    @Override
    public void start() {
        node.start();
        super.start();
    }

    @Override
    public void stop() {
        super.stop();
        node.suspendCallbacks();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
