package io.omnipaxos.internal.node.apply;

/** The state machine of a service that follows the token of the cluster's leadership. */
public interface LeaderTokenAware {

    /** Sets the token of the newest leadership entry. Called on the applying thread at each such entry, and after each restore. */
    void setLeaderToken(long token);
}
