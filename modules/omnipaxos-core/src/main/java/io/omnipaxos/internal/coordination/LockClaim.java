package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.concurrent.ClusterWaits;
import io.omnipaxos.internal.grant.GrantedLock;
import io.omnipaxos.internal.grant.SessionBound;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for a lock, until neither the log nor a slot has it. Except for the methods of
 * {@link FencedLock}, it is used under the monitor. The numbered rules are in this module's README.
 */
final class LockClaim implements GrantedLock, SessionBound {

    private static final Logger LOG = LoggerFactory.getLogger(LockClaim.class);

    final SessionLease session;
    final LockTable.Request request;
    final VisibleToken token;

    /** The same for locks that may be nested: the requesting thread, or the owner of the lock that was bound to it. */
    final Object owner;

    private final Locks locks;
    private final String key;

    private volatile State state = State.REQUESTED;
    private volatile long grantToken;
    private volatile boolean lostWithSession;

    /** Whether {@link #isHeld()} has returned false, or the token could not be drawn. The lock then never counts as held again. */
    private volatile boolean denied;

    private long keepUntilMillis;

    /** The slot in which the lock was granted, or null if the log grants it. */
    private @Nullable SlotClaim slot;

    /** The number that the commands under this lock carry as their fence, or 0 before the grant. */
    private long assignment;

    /** Whether a command was sent for this request or its token. It is never reset, and the release then needs the log. */
    private boolean logged;

    /** The token under which the log keeps the key if the session ends. */
    private long lastLoggedToken;

    /** Exists while the request is in the log and not granted. */
    private @Nullable SlotWait slotWait;

    /** The call that waits for the grant. It is null in every state but REQUESTED. */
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

    LockClaim(Locks locks, SessionLease session, LockTable.Request request, String key, Object owner) {
        this.owner = owner;
        this.locks = locks;
        this.session = session;
        this.request = request;
        this.key = key;
        this.token = new VisibleToken(this, locks);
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
        if (call != null && !locks.slots.attempt(this, locks.tokens.isExpected(key))) {
            askLog();
        }
    }

    void askLog() {
        if (call == null) {
            return;
        }
        if (!logged) {
            logged = true;
            slotWait = new SlotWait(this, locks);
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

    /** Called when the key's slot has another holder. */
    void foundTaken() {
        Locks.Call caller = call;
        if (waits()) {
            askLog();
        } else if (caller != null) {
            abandon();
            locks.finish(caller, null);
        }
    }

    boolean hasCaller() {
        return call != null;
    }

    boolean isWithdrawing() {
        return slotWait != null && slotWait.isWithdrawing();
    }

    void retry(Throwable failure) {
        if (call != null) {
            locks.retry(call, failure);
        }
    }

    void timedOut() {
        retry(new AppendException(
                AppendException.Outcome.UNKNOWN,
                "the database did not respond in time, or the sessions of crashed replicas have yet to expire"));
    }

    void granted(SlotClaim held, long slotToken) {
        slot = held;
        grant(held.id, slotToken, false);
    }

    private void grant(long grantedAssignment, long grantedToken, boolean inLogOrder) {
        Locks.Call caller = Objects.requireNonNull(call);
        call = null;
        cancelTimer();
        assignment = grantedAssignment;
        grantToken = grantedToken;
        lastLoggedToken = grantedToken;
        slotWait = null;
        changeTo(State.HELD);
        token.granted(inLogOrder);
        locks.finish(caller, this);
    }

    void slotIsClear(SlotLocks.Pending pending) {
        if (slotWait != null) {
            slotWait.slotIsClear(pending);
        }
    }

    /** Returns the token under which the log has this request as the holder, or 0. */
    long loggedToken() {
        return locks.table().token(key, request);
    }

    /** Called with the outcome of the request, or of its cancellation. */
    void responded(@Nullable Throwable failure) {
        Locks.Call caller = call;
        SlotWait wait = slotWait;
        if (caller == null || wait == null || wait.isWithdrawing()) {
            return;
        }
        locks.reportIfOrphaned(key);
        if (failure != null) {
            locks.retry(caller, failure);
        } else if (locks.table().isWaiting(key, request)) {
            locks.polling.queued(session, key);
            // The log decides between the timeout and a grant.
            setTimer(caller.remainingNanos(), () -> send(LockAction.CANCEL, this::responded));
        } else if (loggedToken() == 0) {
            call = null;
            end();
            locks.finish(caller, null);
        } else if (!wait.delays(caller)) {
            // It is granted, but must not be used before the session resumes.
            locks.retry(caller, new AppendException(AppendException.Outcome.NO_LEADER, Locks.SUSPENDED));
        }
    }

    /** Acts on this request's state in the table. */
    void reconcile() {
        long granted = loggedToken();
        lastLoggedToken = granted == 0 ? lastLoggedToken : granted;
        SlotWait wait = slotWait;
        if (call != null && granted != 0 && wait != null) {
            if (!wait.isWithdrawing() && !wait.delays(call) && session.held() != null) {
                grant(locks.table().assignment(key), granted, !wait.isOvertaken(granted));
            }
        } else if (slot == null && state == State.HELD && granted != grantToken) {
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
            locks.tokens.beforeLoss(this);
            abandon();
            String event = "Node " + session.attachment.label(session.attachment.node.pid()) + " lost lock "
                    + Locks.quoted(key) + " with token " + token.known()
                    + ": an operator released it. Work that still runs under it is no longer exclusive";
            LOG.warn("{}", event);
            session.attachment.log.lockReleasedByForce(event);
        }
    }

    /** Called when the log has granted the lock to a request that has no caller any more. */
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

    /** Called when the lock's slot has been freed. */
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
            locks.orphans.add(key, lastLoggedToken, keepUntilMillis);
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
        boolean wasHeld = state == State.HELD;
        state = next;
        if (wasHeld) {
            locks.tokens.ended(this);
        }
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

    void send(LockAction action, Consumer<@Nullable Throwable> outcome) {
        session.attachment.append(command(action), outcome);
    }

    private SessionCommand command(LockAction action) {
        return command(action, keepUntilMillis);
    }

    SessionCommand command(LockAction action, long keepUntil) {
        return new SessionCommand.UpdateLock(
                action, request.session(), request.number(), key, keepUntil, session.attachment.wallMillis());
    }

    private SessionCommand record(SlotClaim held, boolean release) {
        return record(held, token.known(), release);
    }

    private SessionCommand record(SlotClaim held, long recordedToken, boolean release) {
        logged = true;
        return new SessionCommand.RecordLock(
                request.session(),
                request.number(),
                key,
                held.id,
                recordedToken,
                held.sinceMillis(),
                keepUntilMillis,
                session.attachment.wallMillis(),
                release);
    }

    /** The log learns of a lock in a slot just before the first command that it fences (rule 5). */
    long assignmentForCommand() {
        synchronized (locks.monitor) {
            var _ = enterInLog(token.known());
            return assignment;
        }
    }

    CompletableFuture<?> enterInLog(long recordedToken) {
        return slot != null && slot.isHeld() && state == State.HELD && loggedToken() == 0
                ? session.attachment.append(record(slot, recordedToken, false))
                : CompletableFuture.completedFuture(null);
    }

    /** Returns whether a token can still be drawn. If so, the release will follow the draw in the log. */
    boolean continuesDrawing() {
        if (denied || (slot != null && !slot.isHeld())) {
            token.fix(grantToken);
        }
        logged |= !token.isFixed();
        return !token.isFixed();
    }

    /** Called when the application has asked for a token that could not be drawn. */
    void lostWithoutToken() {
        if (state == State.HELD) {
            denied = true;
            LOG.warn("Lock {} is lost, because the log was not available to issue its token", Locks.quoted(key));
        }
    }

    /** The task does not run if the timer is replaced or the state changes. */
    void setTimer(long delayNanos, Runnable task) {
        cancelTimer();
        int own = timersCancelled;
        timer = session.attachment.later(delayNanos, () -> {
            if (own == timersCancelled) {
                task.run();
            }
        });
    }

    void cancelTimer() {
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
    public long grantToken() {
        return grantToken;
    }

    @Override
    public CompletableFuture<?> prepareToken() {
        return token.prepare();
    }

    @Override
    public boolean wasTokenRead() {
        return token.wasRead();
    }

    @Override
    public long fencingToken() {
        return token.await();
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
        return locks.fences.bind(this);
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
                    locks.tokens.beforeLoss(this);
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
    private CompletableFuture<Boolean> releaseOnce() {
        synchronized (locks.monitor) {
            if (released == null) {
                boolean held = leaseState() == LeaseState.HELD;
                released = held ? new CompletableFuture<>() : CompletableFuture.completedFuture(false);
                if (state == State.HELD) {
                    beginRelease();
                } else if (session.hasEnded()) {
                    locks.orphans.add(key, lastLoggedToken, keepUntilMillis);
                }
            }
            return released;
        }
    }

    @Override
    public String toString() {
        return "Lock '" + key + "' with token " + token.known();
    }
}
