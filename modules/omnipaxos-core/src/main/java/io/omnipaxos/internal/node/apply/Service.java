package io.omnipaxos.internal.node.apply;

import io.omnipaxos.statemachine.StateMachine;

/**
 * Replicated state with its own commands and its own snapshot section. A service is deterministic and does not know which log
 * is below it.
 */
public interface Service {

    /** Identifies the service in log entries and snapshots: from 2 to 126, and never reused. */
    int id();

    /** Returns the service's state machine in its initial state. Called whenever the state is built anew. */
    StateMachine start();

    /** Whether a command without an address was written while this service was the default state machine. */
    default boolean ownsCommand(byte[] payload) {
        return false;
    }

    /**
     * Whether a snapshot without sections was written while this service was the default state machine.
     *
     * @param head the first eight bytes of the state, or fewer if it is shorter
     */
    default boolean ownsSnapshot(byte[] head) {
        return false;
    }

    /**
     * The highest feature level whose commands and snapshots this service can apply. Above level 2, its state machine must be
     * {@code FeatureLevelAware}, and keep its earlier behavior and snapshot format below each level.
     */
    default int supportedLevel() {
        return Services.SERVICES_LEVEL;
    }

    /** The highest level that this service has a use for on this node. The node can join a cluster at any level that it supports. */
    default int usableLevel() {
        return supportedLevel();
    }
}
