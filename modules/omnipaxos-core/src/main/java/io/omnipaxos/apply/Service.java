package io.omnipaxos.apply;

import io.omnipaxos.statemachine.StateMachine;
import java.util.Map;

/**
 * Replicated state with its own commands and its own snapshot section. A service is deterministic and does not know which log
 * is below it.
 */
public interface Service {

    /** Identifies the service in log entries and snapshots: from 2 to 126, and never reused. */
    int id();

    /** The feature level from which commands may be addressed to this service, at least 2. A new service takes a new level. */
    int featureLevel();

    /** What is unavailable below that level, for messages to operators. */
    String feature();

    /**
     * What the service adds at later levels, by level. Its state machine must be {@code FeatureLevelAware}, and keep its earlier
     * behavior and snapshot format below each of these levels.
     */
    default Map<Integer, String> laterFeatures() {
        return Map.of();
    }

    /** The feature level that is committed before this command is appended. */
    default int requiredLevel(byte[] command) {
        return featureLevel();
    }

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

    /** The highest level that this service has a use for on this node. The node can join a cluster at any level that it supports. */
    default int usableLevel() {
        return laterFeatures().keySet().stream().reduce(featureLevel(), Math::max);
    }
}
