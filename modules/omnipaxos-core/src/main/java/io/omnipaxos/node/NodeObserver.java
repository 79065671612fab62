package io.omnipaxos.node;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Told of what a node does, for measurements. What an observer throws is logged and changes nothing else; what it waits
 * for, {@link #synced} holds up and the others do not.
 */
public interface NodeObserver {

    /** A batch was made durable. Called on the thread that writes: must return at once. */
    default void synced(Duration time) {}

    /**
     * A planned change of the cluster's leader, or of the holder of a name, has begun here: running work is being ended. Called on
     * a thread of its own.
     *
     * @param successor who will be asked to take over, possibly this node itself; 0 if nobody
     * @param reason begins with the name of the leadership, if it has one
     * @param over completes when this node leads no more, with whether work and callbacks ended in time; never fails
     */
    default void handover(long successor, String reason, CompletionStage<Boolean> over) {}

    /**
     * Another leader took the place of one that was lost, as this node saw it. Called on a thread of its own.
     *
     * @param noticed from the last sign of the former leader until it counted as lost
     * @param elected from then until this node promised to follow the next one, or stood itself
     * @param able from then until that one might act
     */
    default void failedOver(Duration noticed, Duration elected, Duration able) {}

    /**
     * The node has stopped itself and takes no further part until it is restarted. Called on a thread of its own, and again
     * if the call runs out of memory.
     */
    default void failed(Throwable cause) {}
}
