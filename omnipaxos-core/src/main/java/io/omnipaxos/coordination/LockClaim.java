package io.omnipaxos.coordination;

import io.omnipaxos.internal.concurrent.ClusterWaits;
import io.omnipaxos.internal.slots.Slot;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for a lock, until neither the log nor a slot has it. Except for the methods of
 * {@link FencedLock}, used under the monitor.
 */
final class LockClaim implements FencedLock, SessionBound {

    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A slot that is taken for this long has a holder. A request that only gives way to the log frees it sooner. */
    static final long ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    final SessionLease session;
    final LockTable.Request request;

    private final Locks locks;
    private final String key;

    private volatile State state = State.REQUESTED;
    private volatile long token;
    private volatile boolean lostWithSession;

    /** Whether {@link #isHeld()} has returned false. */
    private volatile boolean denied;

    private long keepUntilMillis;

    /** The slot in which the lock was granted, or null if the log grants it. */
    private @Nullable SlotClaim slot;

    /** The number with which it fences commands, once it is granted. */
    private long assignment;

    /** Whether a command of this request was sent. */
    private boolean logged;

    /** Whether its key's slot was seen without that key, while the log had this request (rule 3). */
    private boolean slotClear;

    /** The claim that was last seen to hold the key's slot, or 0, and since when. */
    private long blocker;

    private long blockedSinceNanos;

    /** Whether the log was told not to keep the key, because this request may end before it has held it. */
    private boolean keepWithdrawn;

    /** Whether the request is being taken out of the log, to decide on a refusal. It must not be granted meanwhile. */
    private boolean withdrawing;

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
        boolean repeated = call != null;
        call = caller;
        keepUntilMillis = caller.keepUntilMillis;
        if (repeated) {
            askLog();
        } else {
            begin();
        }
    }

    void begin() {
        if (call != null && !locks.slots.attempt(this)) {
            askLog();
        }
    }

    void askLog() {
        if (call == null) {
            return;
        }
        if (!logged) {
            logged = true;
            blockedSinceNanos = session.attachment.host.nanos();
            locks.slots.watch(this);
        }
        send(waits() ? LockAction.WAIT : LockAction.TRY, this::responded);
    }

    /** Returns whether the lock was granted, and its release has not begun. */
    boolean isOpen() {
        return state == State.HELD;
    }

    boolean waits() {
        return waitsFor(0);
    }

    boolean waitsFor(long nanos) {
        return call != null && call.remainingNanos() > nanos;
    }

    /** Returns whether the key must stay taken after a release, which only the log can ensure. */
    boolean isKept() {
        return keepUntilMillis > session.attachment.wallMillis();
    }

    /** Returns whether the end of a lock in a slot needs a command. */
    boolean needsLog() {
        return logged || isKept();
    }

    Object monitor() {
        return locks.monitor;
    }

    /** The key's slot has another holder. */
    void foundTaken() {
        Locks.Call caller = call;
        if (waits()) {
            askLog();
        } else if (caller != null) {
            abandon();
            locks.finish(caller, null);
        }
    }

    void timedOut() {
        if (call != null) {
            locks.retry(
                    call, new AppendException(AppendException.Outcome.UNKNOWN, "the database did not respond in time"));
        }
    }

    void granted(SlotClaim held, long slotToken) {
        slot = held;
        grant(held.id, slotToken);
    }

    private void grant(long grantedAssignment, long grantedToken) {
        Locks.Call caller = Objects.requireNonNull(call);
        call = null;
        cancelTimer();
        assignment = grantedAssignment;
        token = grantedToken;
        changeTo(State.HELD);
        locks.finish(caller, this);
    }

    /** A view shows the key's slot without that key. That counts only if the view also has this request in the log. */
    void slotIsClear() {
        if (!withdrawing
                && (locks.table().token(key, request) != 0 || locks.table().isWaiting(key, request))) {
            slotClear = true;
            locks.slots.withdraw(this);
            reconcile();
        }
    }

    private boolean waitsForSlot() {
        return !slotClear && (locks.slots.isInUse() || locks.slots.lacksTable());
    }

    /** The log has granted the key, but its slot may still hold it. */
    private void awaitSlot(Locks.Call caller) {
        long now = session.attachment.host.nanos();
        Slot found = locks.slots.find(key);
        long holder = found != null && locks.slots.hasHolder(found) ? found.claim() : 0;
        blockedSinceNanos = holder == blocker ? blockedSinceNanos : now;
        blocker = holder;
        if (found != null && isKept() && !keepWithdrawn) {
            keepWithdrawn = true;
            CompletableFuture<?> unused = session.attachment.append(command(LockAction.KEEP, 0));
        }
        boolean heldHere = found != null && locks.slots.isHeldHere(found);
        long remaining = caller.remainingNanos();
        if (remaining <= 0 && heldHere) {
            foundTaken();
        } else if (remaining <= 0 && holder != 0 && now - blockedSinceNanos >= ATTEMPT_NANOS) {
            withdraw();
        } else if (-remaining >= session.attachment.node.appendTimeout().toNanos()) {
            timedOut();
        } else {
            long interval = heldHere ? Long.MAX_VALUE : Math.max(MIN_POLL_NANOS, (now - blockedSinceNanos) / 10);
            setTimer(Math.min(interval, remaining > 0 ? remaining : ATTEMPT_NANOS), () -> {
                session.attachment.log.poll(interval / 2);
                responded(null);
            });
        }
    }

    /** The slot's request may be giving way, and the log would refuse it because of this one. So this one leaves the log first. */
    private void withdraw() {
        cancelTimer();
        withdrawing = true;
        session.attachment.append(command(LockAction.RELEASE, 0), failure -> {
            if (call != null && failure != null) {
                locks.retry(call, failure);
            } else if (call != null) {
                setTimer(session.attachment.node.appendTimeout().toNanos(), this::timedOut);
                session.attachment.after(locks.slots.refresh(), none -> refuseIfStillBlocked());
            }
        });
    }

    private void refuseIfStillBlocked() {
        cancelTimer();
        withdrawing = false;
        keepWithdrawn = false;
        Slot found = locks.slots.find(key);
        if (found != null && found.claim() == blocker) {
            responded(null);
        } else {
            askLog();
        }
    }

    private void keepAgain() {
        cancelTimer();
        send(LockAction.KEEP, failure -> {
            if (failure == null) {
                keepWithdrawn = false;
                reconcile();
            }
            responded(failure);
        });
    }

    /** Called with the outcome of the request, or of its cancellation. */
    private void responded(@Nullable Throwable failure) {
        Locks.Call caller = call;
        if (caller == null || withdrawing) {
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
        } else if (waitsForSlot()) {
            awaitSlot(caller);
        } else if (keepWithdrawn) {
            keepAgain();
        } else {
            // It is granted, but must not be used before the session resumes.
            locks.retry(caller, new AppendException(AppendException.Outcome.NO_LEADER, Locks.SUSPENDED));
        }
    }

    /** Acts on this request's state in the table. */
    void reconcile() {
        long granted = locks.table().token(key, request);
        Locks.Call caller = withdrawing ? null : call;
        if (caller != null && granted != 0 && waitsForSlot()) {
            awaitSlot(caller);
        } else if (caller != null && granted != 0 && keepWithdrawn) {
            keepAgain();
        } else if (caller != null && granted != 0 && session.held() != null) {
            grant(locks.table().assignment(key), granted);
        } else if (slot == null && state == State.HELD && granted != token) {
            // Only a log that has lost entries takes a lock away from an open session.
            lostWithSession = true;
            abandon();
        } else if (slot == null && state == State.RELEASING && granted == 0) {
            answerRelease(true);
        }
        if (locks.table().isRevoked(key, request)) {
            revoked();
        }
    }

    void revoked() {
        if (state == State.HELD) {
            abandon();
            String event = "Node " + session.attachment.label(session.attachment.node.pid()) + " lost lock "
                    + Locks.quoted(key) + " with token " + token
                    + ": an operator released it. Work that still runs under it is no longer exclusive";
            LOG.warn("{}", event);
            session.attachment.log.lockReleasedByForce(event);
        }
    }

    /** The log has granted it to a request that has no caller any more. */
    void releaseUnwanted() {
        logged = true;
        abandon();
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
        if (slot != null) {
            releaseSlot(slot);
        } else if (logged) {
            releaseInLog();
        } else {
            end();
        }
    }

    /** The slot is freed last, because the log must not apply a record of the lock afterwards (rule 6). */
    private void releaseSlot(SlotClaim held) {
        if (!held.isHeld() || !needsLog()) {
            held.free();
            return;
        }
        session.attachment.append(record(held, true), failure -> {
            if (state == State.RELEASING && failure == null) {
                held.free();
            } else if (state == State.RELEASING) {
                answerRelease(false);
                locks.releaseLater(this);
            }
        });
    }

    /** Its slot is free. */
    void released() {
        locks.polling.changed(key);
        answerRelease(true);
        end();
    }

    private void releaseInLog() {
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

    void answerRelease(boolean committed) {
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
        locks.slots.withdraw(this);
    }

    /** Returns the command that removes this claim from the table, or null if the lock is held. */
    @Nullable
    SessionCommand withdrawal() {
        keepUntilMillis = state == State.REQUESTED ? 0 : keepUntilMillis;
        if (state == State.HELD || !logged) {
            return null;
        }
        // A slot that is already free must not be recorded again.
        return slot == null || !slot.isHeld() ? command(LockAction.RELEASE) : record(slot, true);
    }

    private void send(LockAction action, Consumer<@Nullable Throwable> outcome) {
        session.attachment.append(command(action), outcome);
    }

    private SessionCommand command(LockAction action) {
        return command(action, keepUntilMillis);
    }

    private SessionCommand command(LockAction action, long keepUntil) {
        return new SessionCommand.UpdateLock(
                action, request.session(), request.number(), key, keepUntil, session.attachment.wallMillis());
    }

    private SessionCommand record(SlotClaim held, boolean release) {
        logged = true;
        return new SessionCommand.RecordLock(
                request.session(),
                request.number(),
                key,
                held.id,
                token,
                held.sinceMillis(),
                keepUntilMillis,
                session.attachment.wallMillis(),
                release);
    }

    /** The log learns of a lock in a slot just before the first command that it fences (rule 5). */
    private long assignmentForCommand() {
        synchronized (locks.monitor) {
            if (slot != null
                    && slot.isHeld()
                    && state == State.HELD
                    && locks.table().token(key, request) == 0) {
                CompletableFuture<?> unused = session.attachment.append(record(slot, false));
            }
            return assignment;
        }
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
        return locks.fences.bind(new Fence(Fence.Kind.LOCK, key, token), this::assignmentForCommand);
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
            if (slot != null && !(slot.isHeld() && needsLog())) {
                return CompletableFuture.completedFuture(slot.isHeld());
            }
            return session.attachment
                    .append(slot == null ? command(LockAction.KEEP) : record(slot, false))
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
        ClusterWaits.confirm(releaseOnce());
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
