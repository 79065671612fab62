package io.omnipaxos.coordination;

import io.omnipaxos.internal.tenure.SessionBound;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.service.session.LockTable;
import io.omnipaxos.service.session.SessionCommand;
import io.omnipaxos.service.session.SessionCommand.LockAction;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for a lock in the log, from its first command until the table no longer has it. Except for the methods of
 * {@link FencedLock}, used under the monitor.
 */
final class LockClaim implements FencedLock, SessionBound {

    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private final Locks locks;
    private final SessionLease session;
    private final LockTable.Request request;
    private final String key;

    private volatile State state = State.REQUESTED;
    private volatile long token;
    private volatile boolean lostWithSession;

    /** Whether {@link #isHeld()} has returned false. */
    private volatile boolean denied;

    private long keepUntilMillis;
    private Locks.@Nullable Call call;
    private @Nullable Future<?> timer;
    private int timersCancelled;
    private @Nullable CompletableFuture<Boolean> released;

    private enum State {
        REQUESTED,
        HELD,
        /** Never held again, but the table may still have it. */
        RELEASING,
        ENDED
    }

    LockClaim(Locks locks, SessionLease session, LockTable.Request request, String key) {
        this.locks = locks;
        this.session = session;
        this.request = request;
        this.key = key;
    }

    void acquire(Locks.Call caller) {
        call = caller;
        keepUntilMillis = caller.keepUntilMillis;
        send(caller.remainingNanos() > 0 ? LockAction.WAIT : LockAction.TRY, this::responded);
    }

    /** Called with the outcome of the request, or of its cancellation. */
    private void responded(@Nullable Throwable failure) {
        Locks.Call caller = call;
        if (caller == null) {
            return;
        }
        locks.reportIfOrphaned(key);
        if (failure != null) {
            locks.retry(caller, failure);
        } else if (locks.table().isWaiting(key, request)) {
            locks.polling.queued(session, key);
            // The log decides between the timeout and a grant.
            setTimer(caller.remainingNanos(), () -> send(LockAction.CANCEL, this::responded));
        } else if (locks.table().token(key, request) == 0) {
            call = null;
            end();
            locks.finish(caller, null);
        } else {
            // It is granted, but must not be used before the session resumes.
            locks.retry(caller, new AppendException(AppendException.Outcome.NO_LEADER, Locks.SUSPENDED));
        }
    }

    /** Acts on this request's state in the table. */
    void reconcile() {
        long granted = locks.table().token(key, request);
        Locks.Call caller = call;
        if (caller != null && granted != 0 && session.held() != null) {
            call = null;
            cancelTimer();
            token = granted;
            changeTo(State.HELD);
            locks.finish(caller, this);
        } else if (state == State.HELD && granted != token) {
            // Only a log that has lost entries takes a lock away from an open session.
            lostWithSession = true;
            abandon();
        } else if (state == State.RELEASING && granted == 0) {
            answerRelease(true);
        }
        if (state == State.HELD && locks.table().isRevoked(key, request)) {
            abandon();
            String event = "Node " + session.attachment.label(session.attachment.node.pid()) + " lost lock "
                    + Locks.quoted(key) + " with token " + token
                    + ": an operator released it. Work that still runs under it is no longer exclusive";
            LOG.warn("{}", event);
            session.attachment.log.lockReleasedByForce(event);
        }
    }

    /** Withdraws the request, and releases the lock without keeping it if it has been granted. */
    void abandon() {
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

    void sendRelease() {
        send(LockAction.RELEASE, failure -> {
            answerRelease(failure == null);
            if (state != State.RELEASING) {
                return;
            }
            if (failure != null) {
                locks.releaseLater(this);
            } else {
                end();
                // The request may have been applied after its withdrawal.
                locks.changed(key, request);
            }
        });
    }

    private void answerRelease(boolean committed) {
        if (released != null) {
            released.complete(committed);
        }
    }

    /** Returns the call that was waiting for this claim, if any. */
    Locks.@Nullable Call sessionEnded() {
        Locks.Call caller = call;
        call = null;
        lostWithSession |= state == State.HELD;
        answerRelease(false);
        if (released != null) {
            locks.orphans.add(key, token, keepUntilMillis);
        }
        end();
        return caller;
    }

    private void end() {
        cancelTimer();
        changeTo(State.ENDED);
        locks.forget(request);
    }

    private void changeTo(State next) {
        locks.countHeld((next == State.HELD ? 1 : 0) - (state == State.HELD ? 1 : 0));
        state = next;
    }

    /** Returns the command that removes this claim from the table, or null if the lock is held. */
    @Nullable
    SessionCommand withdrawal() {
        keepUntilMillis = state == State.REQUESTED ? 0 : keepUntilMillis;
        return state == State.HELD ? null : command(LockAction.RELEASE);
    }

    private void send(LockAction action, Consumer<@Nullable Throwable> outcome) {
        session.attachment.append(command(action), outcome);
    }

    private SessionCommand command(LockAction action) {
        return new SessionCommand.UpdateLock(
                action, request.session(), request.number(), key, keepUntilMillis, session.attachment.wallMillis());
    }

    /** The task does not run if the timer is replaced or the state changes. */
    private void setTimer(long delayNanos, Runnable task) {
        cancelTimer();
        int own = timersCancelled;
        timer = session.attachment.later(delayNanos, () -> {
            if (own == timersCancelled) {
                task.run();
            }
        });
    }

    private void cancelTimer() {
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
        return locks.fences.bind(new Fence(Fence.Kind.LOCK, key, token), null);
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
            return session.attachment
                    .append(command(LockAction.KEEP))
                    .handle((committed, failure) -> failure == null && leaseState() != LeaseState.ENDED);
        }
    }

    @Override
    public boolean releaseAfter(Duration delay) {
        synchronized (locks.monitor) {
            // A lock that was reported as lost still has its key.
            if (state == State.HELD) {
                setTimer(Locks.nanos(delay), () -> {
                    CompletableFuture<Boolean> unused = releaseOnce();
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
        releaseOnce().join();
    }

    /** Returns a future that is completed under the monitor. */
    private CompletableFuture<Boolean> releaseOnce() {
        synchronized (locks.monitor) {
            if (released == null) {
                boolean held = leaseState() == LeaseState.HELD;
                released = held ? new CompletableFuture<>() : CompletableFuture.completedFuture(false);
                if (state == State.HELD) {
                    beginRelease();
                } else if (session.hasEnded()) {
                    locks.orphans.add(key, token, keepUntilMillis);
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
