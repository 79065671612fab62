package io.omnipaxos.internal.spring.node;

import io.omnipaxos.node.OmniPaxosNode;
import java.util.List;
import java.util.function.Supplier;

/** Creates a new node for each start of a context. There is one source for each mode. */
public final class NodeSource {

    private final Supplier<Preparation> preparations;
    private final boolean logNeedsLeader;
    private final boolean needsWebServer;
    private final List<Class<?>> beanTypes;

    private NodeSource(
            Supplier<Preparation> preparations,
            boolean logNeedsLeader,
            boolean needsWebServer,
            List<Class<?>> beanTypes) {
        this.preparations = preparations;
        this.logNeedsLeader = logNeedsLeader;
        this.needsWebServer = needsWebServer;
        this.beanTypes = List.copyOf(beanTypes);
    }

    /**
     * Returns the source of nodes that replicate the log with their peers.
     *
     * @param sharesPort whether peers reach the node through the application's port
     * @param beanTypes the beans that the node needs, apart from its services and observers
     */
    public static NodeSource embedded(NodeFactory factory, boolean sharesPort, List<Class<?>> beanTypes) {
        return new NodeSource(factory::prepare, true, sharesPort, beanTypes);
    }

    /** Returns the source of nodes that write the log without a leader, as in a database. */
    public static NodeSource of(Supplier<OmniPaxosNode> nodes, List<Class<?>> beanTypes) {
        return new NodeSource(() -> Preparation.of(nodes.get()), false, false, beanTypes);
    }

    Preparation prepare() {
        return preparations.get();
    }

    /** Whether writes and sessions need a leader, and so the peers. */
    public boolean logNeedsLeader() {
        return logNeedsLeader;
    }

    boolean needsWebServer() {
        return needsWebServer;
    }

    List<Class<?>> beanTypes() {
        return beanTypes;
    }
}
