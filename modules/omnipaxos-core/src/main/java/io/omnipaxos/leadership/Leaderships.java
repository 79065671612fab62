package io.omnipaxos.leadership;

import java.util.List;
import java.util.Optional;

/**
 * Named leaderships. Each name has at most one holder at any instant, and its own rising fencing token. Names are spread over
 * the nodes that declare them, independently of the cluster's leader. Thread-safe; no method blocks.
 *
 * <p>Only members hold names. A joining node takes none until it is admitted, and a removed node drains and releases
 * its names. Both can take locks. A member that has lost its disk can hold names and locks, because they need no vote.
 *
 * <p>Each step of rebalancing moves at most a tenth of a node's names, rounded up. If the holder runs only some of a
 * name's scheduled methods, a node with one of the others begins to prefer the name after a minute. A node that runs
 * none of them holds the name only while no other node can, even if it prefers the name. Rebalancing leaves a name
 * where {@code resign} or {@code transferTo} has moved it, and may move another name the other way.
 *
 * <p>The prefix {@code omnipaxos.job:} is reserved for the keys of keyed jobs. They have no events or meters, and do
 * not count as names. The keys of each job are spread by themselves, up to 2,000 in a step.
 *
 * <p>Names are spread evenly by count. Rebalancing skips a name while work is running under it; a leader task does not count, and is
 * interrupted. If no running node may take a name, it is vacant, which the health details report. Pods that share one configuration can
 * select a list by host name, as in {@code omnipaxos.names.preferred=${placement.${HOSTNAME}:}} with {@code placement.app-0=invoices}.
 */
public interface Leaderships {

    /**
     * Declares a name on this node, which makes the node a candidate for it, and returns its leadership. Every call with the
     * same name returns the same object. Names are case-sensitive.
     *
     * @throws IllegalArgumentException if the name is blank or too long
     * @throws IllegalStateException if this node has declared the maximum number of names
     */
    Leadership get(String name);

    /**
     * Declares a name as {@link #get} does, and adds a listener for it. The calls for one name are made one at a time and in
     * order; those for different names may run concurrently. If this node already holds the name, the listener first receives
     * {@link LeadershipListener#elected}.
     */
    Registration addListener(String name, LeadershipListener listener);

    /**
     * Ends this node's candidacy for a name until {@link #reinstate} or the end of the application. If the node holds the name, it
     * drains its work and hands the name over, even if no other node is a candidate. The name is declared if necessary, and
     * keeps its listeners; {@link #get} and {@link #addListener} do not undo the withdrawal.
     *
     * @throws UnsupportedOperationException if an implementation other than this library's does not override this method
     */
    default void withdraw(String name) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot withdraw a name");
    }

    /** Declares a name as {@link #get} does, and undoes its {@linkplain #withdraw withdrawal}. Placement settings still apply. */
    default void reinstate(String name) {
        get(name);
    }

    /** Returns the leadership of a name if this node has declared it. Declares nothing. */
    Optional<Leadership> find(String name);

    /**
     * Returns the holder of a name as far as this node knows; this node is returned only while it may start work.
     * Declares nothing.
     */
    Optional<Leader> leader(String name);

    /** Returns every name that this node or a running peer has declared, sorted by name. */
    List<NameStatus> status();

    /**
     * Returns the innermost named leadership or lock that the calling thread has bound or inherited. Empty if there is none, or
     * if the cluster's leadership is bound within it.
     */
    Optional<Fence> currentFence();

    /** Returns the name of the calling thread's innermost leadership, ignoring locks. Empty if that is the cluster's. */
    Optional<String> currentName();

    /** The registration of a listener. */
    interface Registration extends AutoCloseable {

        /** Removes the listener. The name stays declared. */
        @Override
        void close();
    }
}
