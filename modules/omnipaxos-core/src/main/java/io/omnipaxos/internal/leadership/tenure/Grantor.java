package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Tenure;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Grants a {@link LocalLeadership} and takes it back: the node's log, the table of names, or a test. The grantor decides who
 * leads; the leadership decides what that means for the work in this process.
 */
public interface Grantor {

    /** Returns the pid of this node. Thread-safe. */
    long pid();

    /** Returns the leader that the grantor knows, which may be this node. Thread-safe. */
    @Nullable
    Leader knownLeader();

    /** Returns why a pid can never be a successor, or null if it can. Thread-safe. */
    default @Nullable String invalidSuccessor(long pid) {
        return pid < 1 ? "A pid is positive, but got " + pid : null;
    }

    /** Called for each admission before it is handed out. Thread-safe. */
    default void admitted(AdmittedWork work) {}

    /**
     * Requests a handover. The grantor responds, now or later, with {@link LocalLeadership#beginHandover} or
     * {@link LocalLeadership#handoverRefused}.
     *
     * @param successor the pid of the next leader, or 0 for any candidate. This node's own pid asks for a higher token
     */
    void endLeadership(long successor, boolean evenIfNobodyFollows);

    /** Starts the drain timeout of a handover that waits without one. Thread-safe. */
    default void expediteHandover() {}

    /** Called when a handover begins that the application or an operator has requested. */
    default void successorChosen(Tenure ending, long successor) {}

    /** Running work has begun to need an extended lease. Thread-safe. */
    default void extendLease() {}

    /** See {@code WorkOwner.holdsBack}. Thread-safe. */
    default boolean holdsBack(Object job) {
        return false;
    }

    /** Called when a handover begins. The release also waits for the returned future. */
    default CompletableFuture<Void> readyToRelease() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Called on any thread once work and callbacks have ended or timed out. The grantor responds later with
     * {@link LocalLeadership#revoked}, unless the tenure has already ended.
     */
    void release(Ballot ballot, long successor);

    /** Called when a handover has ended here. Completes with the pid of the node that takes over, or 0. */
    default CompletableFuture<Long> nextLeader(long successor) {
        return CompletableFuture.completedFuture(successor);
    }
}
