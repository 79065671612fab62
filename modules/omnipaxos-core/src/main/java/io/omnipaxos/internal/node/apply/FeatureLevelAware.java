package io.omnipaxos.internal.node.apply;

/** The state machine of a service whose commands or snapshot format depend on the feature level. */
public interface FeatureLevelAware {

    /**
     * Sets the level under which the following commands are applied and snapshots are taken. Called on the applying thread in
     * the initial state, at each entry that raises the level, and after each restore.
     */
    void setFeatureLevel(int level);
}
