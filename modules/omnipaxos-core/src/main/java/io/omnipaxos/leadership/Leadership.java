package io.omnipaxos.leadership;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Provides the current leader, and admits leader-only work with a fencing token. Thread-safe. No method blocks, except
 * to run the work that is passed to it.
 */
public interface Leadership {

    /**
     * Returns whether this node may start leader-only work at this instant. Each call compares the lease with the
     * clock, so a lost event or a stalled thread cannot keep the result true.
     *
     * <p>In work that runs only under a name or a key, the Spring bean answers for that leadership, as {@link #fencingToken()} does.
     *
     * <p>If this method or {@link #holdsLease} returns false on an elected node, or {@link #admit} refuses work, the listeners
     * receive {@code revoked}, and {@code elected} when the lease is back, however briefly it has lapsed. {@link #leader} and
     * {@link #leaseState} do not have that effect.
     */
    boolean isLeader();

    /** Returns the leader as far as this node knows. Returns this node only while {@link #isLeader()} is true. */
    Optional<Leader> leader();

    /**
     * The token of the leader-only work that the calling thread is running, or has inherited through a
     * {@link WorkContext}. In work that runs only under names, the Spring bean returns the token of the innermost name.
     *
     * @throws NotLeaderException outside leader-only work, or if the admission that this thread has bound is closed
     */
    long fencingToken();

    /**
     * The token of the leader-only work that the calling thread is running.
     *
     * @return empty where {@link #fencingToken()} would throw
     */
    default OptionalLong findFencingToken() {
        try {
            return OptionalLong.of(fencingToken());
        } catch (NotLeaderException outside) {
            return OptionalLong.empty();
        }
    }

    /** Returns the time until the lease expires unless it is renewed, or empty if this node does not hold it. */
    Optional<Duration> leaseRemaining();

    /**
     * Returns whether the leadership with this token still holds its lease, including during a handover, when it admits
     * no new work. The default implementation returns whether this node holds a lease with any token.
     *
     * <p>A leadership that resumes keeps its token, so the result can become true again. A loop on this condition can therefore
     * still be running when the next elected callback starts another. With Spring, put the loop into a {@code @WhileLeader} method.
     */
    default boolean holdsLease(long fencingToken) {
        return leaseRemaining().isPresent();
    }

    /**
     * Returns the state of the leadership with this token. Unlike {@link #holdsLease}, it tells an outage, after which the
     * leadership may continue, from its end. Calling it has no effect on the outcome of a job's run.
     */
    default LeaseState leaseState(long fencingToken) {
        return holdsLease(fencingToken) ? LeaseState.HELD : LeaseState.ENDED;
    }

    /**
     * Runs work if this node is the leader. A handover waits for the work, up to the drain timeout.
     *
     * @param work receives the fencing token, which it should send with every write
     * @return the result of the work
     * @throws NotLeaderException if this node does not lead; nothing was run
     */
    default <T> T call(LongFunction<T> work) {
        try (Admission admission = admit();
                Admission.Scope _ = admission.bind()) {
            return work.apply(admission.fencingToken());
        }
    }

    /** As {@link #call(LongFunction)} for work without a result. */
    default void run(java.util.function.LongConsumer work) {
        this.<Boolean>call(token -> {
            work.accept(token);
            return Boolean.TRUE;
        });
    }

    /**
     * Admits work that finishes asynchronously, for example with a future. A handover waits until the admission is
     * closed, up to the drain timeout.
     *
     * <p>Running leader-only work may call other leader-only work: such a nested call is also admitted during a
     * handover, when {@link #isLeader()} is false.
     *
     * @throws NotLeaderException if this node does not lead
     */
    Admission admit();

    /**
     * Gives up the leadership. Running work is drained first, and then the most up-to-date follower takes over.
     *
     * <p>In embedded mode, this node becomes a candidate again after another node has, or after four election timeouts.
     * If no node can take over, it keeps the leadership; only a shutdown releases it regardless.
     *
     * @return completes with true once the leadership is given up, or with false if this node is not the leader or no
     *     candidate is in sync
     */
    CompletableFuture<Boolean> resign();

    /**
     * Transfers the leadership to a specific node. Running work is drained first.
     *
     * @param pid the successor
     * @return completes with true once the leadership is handed over. Completes with false if this node is not the
     *     leader or is the successor itself, or if the successor is not in sync or not a candidate. Fails with
     *     {@link IllegalArgumentException} if there is no such node
     */
    CompletableFuture<Boolean> transferTo(long pid);
}
