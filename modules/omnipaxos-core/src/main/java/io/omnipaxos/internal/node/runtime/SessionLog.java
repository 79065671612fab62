package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a log adds to {@link ServiceLog} for the service that keeps sessions. The log closes a session that is no longer
 * renewed, but never while a lease that it has confirmed for the session holds. Thread-safe; no method blocks.
 */
public interface SessionLog {

    /** Returns the value that identifies this process in a session that it opens, or 0 if it cannot open one now. */
    long owner();

    /** Returns whether the log still waits for its first leader, so that a failed append does not indicate an outage. */
    default boolean isStarting() {
        return false;
    }

    /** Returns whether this process is a member of its cluster. Only members hold names. */
    default boolean isMember() {
        return true;
    }

    /** Returns whether this process writes much more slowly than the others, so that it holds names only as a last resort. */
    default boolean hasSlowDisk() {
        return false;
    }

    /** Returns what decides whether this process is the last choice for a name. */
    default Eligibility eligibility() {
        return new Eligibility(NodeDirectory.NONE);
    }

    /** Returns whether this process has just been frozen, so that a failure is worth another attempt. */
    default boolean isResuming() {
        return false;
    }

    /** Returns the duration of a session on this log, given the configured one. */
    Duration duration(Duration configured);

    /** As {@link ServiceLog#append}, but without the tokens that are bound to the calling thread. */
    CompletableFuture<Committed> append(int service, byte[] command);

    /** As {@link ServiceLog#readBarrier}. The default is for a log whose only process applies each entry as it is committed. */
    default CompletableFuture<?> readBarrier() {
        return CompletableFuture.completedFuture(null);
    }

    /** Records an event of the kind {@code NodeEvent.Kind.LOCK_RELEASE}. */
    default void lockReleasedByForce(String description) {}

    /**
     * Renews a session of this process. A confirmation may be late, repeated or missing, so the caller simply asks again.
     *
     * @param confirmed receives the lease, on any thread; must not block
     */
    void renew(Session session, Consumer<Lease> confirmed);

    /** Returns whether this process learns of the commands of others only by polling. */
    default boolean isPolled() {
        return false;
    }

    /** Asks a {@linkplain #isPolled polled} log to look for new commands now, unless it has done so within this time. */
    default void poll(long maxAgeNanos) {}

    /** Returns what a log in a database offers to locks, or null for another log. */
    default @Nullable LockDatabase database() {
        return null;
    }

    /** Tells the log of a process that is shutting down whether its names or locks still need a leader and a quorum. */
    default void draining(boolean draining) {}
    /** Returns the observer for the handovers of names. Its methods must not block or throw. */
    default NodeObserver observer() {
        return new NodeObserver() {};
    }

    /** Returns whether this process must stop using a session before its lease ends, because the log has lost entries. */
    default boolean isLost(Session session) {
        return false;
    }
}
