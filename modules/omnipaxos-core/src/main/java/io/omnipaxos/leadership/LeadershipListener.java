package io.omnipaxos.leadership;

/**
 * Notified of leadership changes after they have taken effect. Calls are made in order on a dedicated thread, never on
 * the node's event loop. {@code elected} and {@code revoked} strictly alternate. An exception from a listener is logged
 * and has no other effect.
 *
 * <p>A call that has run for the revoke timeout is interrupted if {@code revoked} waits for it, unless interrupts on loss are
 * disabled and the same token resumes within three seconds. If {@code elected} ignores the interrupt, {@code revoked} is called on
 * another thread, and again after {@code elected} has returned.
 */
public interface LeadershipListener {

    /** A listener that does nothing. */
    LeadershipListener NONE = new LeadershipListener() {};

    /** Called when this node has become the leader. */
    default void elected(Tenure tenure) {}

    /**
     * Called when this node is no longer the leader. During a handover, the successor waits for this call to return, up
     * to the revoke timeout.
     *
     * @param reason a human-readable explanation
     */
    default void revoked(Tenure tenure, String reason) {}

    /**
     * Called when all work of an ended leadership has finished, or has outlasted it by the drain timeout. This call
     * follows {@link #revoked}, and with long-running work it may also follow the next {@link #elected}. It is not made
     * after the node has stopped.
     */
    default void ended(Tenure tenure) {}

    /** Called when this node observes a different leader, or none. */
    default void changed(LeaderChange change) {}
}
