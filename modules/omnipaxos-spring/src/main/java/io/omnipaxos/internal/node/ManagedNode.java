package io.omnipaxos.internal.node;

import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import org.jspecify.annotations.Nullable;

/** The node of an application context, as its {@link NodeLifespan} controls it. Thread-safe. */
public interface ManagedNode {

    /** Returns the node of the latest start, or null if there is none yet. */
    @Nullable
    OmniPaxosNode present();

    /** Returns whether the node waits to be admitted to a running cluster. */
    boolean isJoining();

    /** Creates and starts a new node. */
    void start();

    void close();

    default boolean isRunning() {
        OmniPaxosNode node = present();
        return node != null && node.status().state() == NodeStatus.State.RUNNING;
    }

    default boolean isAlone() {
        OmniPaxosNode node = present();
        return node != null && node.status().configuration().nodes().size() == 1;
    }
}
