package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.grant.SessionBound;
import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for a lock, until its protocol no longer has it. It holds what a lock means to its caller; a subclass takes and frees the
 * key. Except for the methods of {@link FencedLock}, it is used under the monitor.
 */
public abstract class LockClaim implements FencedLock, SessionBound {

    private static final Logger LOG = LoggerFactory.getLogger(LockClaim.class);

    final Locks locks;
    final SessionLease session;
    final LockTable.Request request;
    final String key;
    long keepUntilMillis;

    /** The call that waits for the grant. It is null in every state but REQUESTED. */
    Locks.@Nullable Call call;

    private volatile State state = State.REQUESTED;
    private volatile long token;
    private volatile boolean lostWithSession;

    /** Whether {@link #isHeld()} has returned false. The lock then never counts as held again. */
    private volatile boolean denied;

    private @Nullable Future<?> timer;
    private int timersCancelled;
    private @Nullable CompletableFuture<Boolean> released;

    enum State {
        REQUESTED,
        HELD,
        /** Never held again, but the key may still be taken. */
        RELEASING,
        ENDED
    }

    LockClaim(Locks locks, SessionLease session, LockTable.Request request, String key) {
        this.locks = locks;
        this.session = session;
        this.request = request;
        this.key = key;
    }

    /** Begins the request, or continues it after a failure. */
    abstract void sendRequest();

    /** Frees the key, and ends this claim. After a failure it is called again. */
    abstract void sendRelease();

    /** Stores the time until which the key is kept, and completes with whether that is committed. */
    abstract CompletableFuture<Boolean> sendKeep();

    /** The session has ended before a release was stored, so the key may be kept for longer than its holder has asked. */
    abstract void shortenKeep();

    /** Returns the number under which the log accepts a command of this lock. Precedes each such command, on any thread. */
    abstract long assignmentForCommand();

    /** Acts on a change of this request in the log. */
    void reconcile() {}

    /** Returns the command with which a stopping node removes this claim from the log, or null if it needs none. */
    @Nullable
    SessionCommand withdrawal() {
        return null;
    }

    /** Follows each change of the state. */
    void left(State former) {}

    final State state() {
        return state;
    }

    final void acquire(Locks.Call caller) {
        if (state == State.REQUESTED) {
            call = caller;
            keepUntilMillis = caller.keepUntilMillis;
            sendRequest();
        }
    }

    final boolean waits() {
        return call != null && call.remainingNanos() > 0;
    }

    final void retry(Throwable failure) {
        if (call != null) {
            locks.retry(call, failure);
        }
    }

    final void retrySuspended() {
        retry(new AppendException(AppendException.Outcome.NO_LEADER, Locks.SUSPENDED));
    }

    final void grant(long grantedToken) {
        Locks.Call caller = Objects.requireNonNull(call);
        call = null;
        cancelTimer();
        token = grantedToken;
        changeTo(State.HELD);
        locks.finish(caller, this);
    }

    /** The key was taken from an open session, which only a loss of commits does. */
    final void lose() {
        lostWithSession = true;
        abandon();
    }

    public final void revoked() {
        if (state == State.HELD) {
            abandon();
            String event = "Node " + session.attachment.label(session.attachment.node.pid()) + " lost lock "
                    + Locks.quoted(key) + " with token " + token
                    + ": an operator released it. Work that still runs under it is no longer exclusive";
            LOG.warn("{}", event);
            session.attachment.log.lockReleasedByForce(event);
        }
    }

    /** Withdraws the request, and releases the lock without keeping it if it has been granted. */
    final void abandon() {
        if (state == State.REQUESTED || state == State.HELD) {
            call = null;
            keepUntilMillis = 0;
            beginRelease();
        }
    }

    private void beginRelease() {
        cancelTimer();
        changeTo(State.RELEASING);
        sendRelease();
    }

    final void answerRelease(boolean committed) {
        if (released != null) {
            released.complete(committed);
        }
    }

    /** Returns the call that was waiting for this claim, if any. */
    final Locks.@Nullable Call sessionEnded() {
        Locks.Call caller = call;
        call = null;
        lostWithSession |= state == State.HELD;
        answerRelease(false);
        if (state != State.HELD) {
            keepUntilMillis = state == State.REQUESTED ? 0 : keepUntilMillis;
            shortenKeep();
        }
        end();
        return caller;
    }

    final void end() {
        cancelTimer();
        changeTo(State.ENDED);
        locks.forget(request);
    }

    private void changeTo(State next) {
        State former = state;
        locks.countHeld((next == State.HELD ? 1 : 0) - (former == State.HELD ? 1 : 0));
        state = next;
        left(former);
    }

    /** The task does not run if the timer is replaced or the state changes. */
    final void setTimer(long delayNanos, Runnable task) {
        cancelTimer();
        int own = timersCancelled;
        timer = session.attachment.later(delayNanos, () -> {
            if (own == timersCancelled) {
                task.run();
            }
        });
    }

    final void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
            timersCancelled++;
        }
    }

    @Override
    public String key() {
        return key;
    }

    @Override
    public long fencingToken() {
        return token;
    }

    @Override
    public boolean isHeld() {
        boolean held = leaseState() == LeaseState.HELD;
        if (!held) {
            denied = true;
        }
        return held;
    }

    @Override
    public LeaseState leaseState() {
        boolean leased = session.held() != null;
        if (denied || state != State.HELD || session.hasEnded()) {
            return LeaseState.ENDED;
        }
        return leased ? LeaseState.HELD : LeaseState.SUSPENDED;
    }

    @Override
    public boolean wasLostWithSession() {
        return lostWithSession;
    }

    @Override
    public Admission.Scope bind() {
        return locks.fences.bind(new Fence(Fence.Kind.LOCK, key(), fencingToken()), this::assignmentForCommand);
    }

    @Override
    public CompletableFuture<Boolean> keepUntil(Instant instant) {
        synchronized (locks.monitor) {
            if (released == null && state != State.RELEASING) {
                // Without a lease, the release delivers the time.
                keepUntilMillis = Locks.millis(instant);
            }
            if (leaseState() == LeaseState.ENDED) {
                return CompletableFuture.completedFuture(false);
            }
            return sendKeep().thenApply(committed -> committed && leaseState() != LeaseState.ENDED);
        }
    }

    @Override
    public boolean releaseAfter(Duration delay) {
        synchronized (locks.monitor) {
            // A lock that was reported as lost still has its key.
            if (state == State.HELD) {
                setTimer(Locks.nanos(delay), () -> {
                    var _ = releaseOnce();
                });
            }
            return leaseState() != LeaseState.ENDED;
        }
    }

    @Override
    public CompletableFuture<Boolean> release() {
        synchronized (locks.monitor) {
            CompletableFuture<Boolean> result = releaseOnce();
            return result.isDone()
                    ? result.copy()
                    : result.thenApplyAsync(committed -> committed, session.attachment.pool());
        }
    }

    @Override
    public void close() {
        ClusterWaits.confirm(releaseOnce());
    }

    /** Returns a future that is completed under the monitor. */
    final CompletableFuture<Boolean> releaseOnce() {
        synchronized (locks.monitor) {
            if (released == null) {
                boolean held = leaseState() == LeaseState.HELD;
                released = held ? new CompletableFuture<>() : CompletableFuture.completedFuture(false);
                if (state == State.HELD) {
                    beginRelease();
                } else if (session.hasEnded()) {
                    shortenKeep();
                }
            }
            return released;
        }
    }

    @Override
    public String toString() {
        return "Lock '" + key + "' with token " + token;
    }
}
