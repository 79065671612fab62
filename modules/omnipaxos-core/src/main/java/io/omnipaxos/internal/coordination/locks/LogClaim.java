package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.SessionLease;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that the log grants. */
final class LogClaim extends LockClaim {

    private final LogLocks log;
    private final EarlierHolders.@Nullable Wait earlier;

    /** The number that the commands under this lock carry as their fence, or 0 before the grant. */
    private volatile long assignment;

    /** The token under which the log keeps the key if the session ends. */
    private long lastLoggedToken;

    LogClaim(Locks locks, LogLocks log, SessionLease session, LockTable.Request request, String key) {
        super(locks, session, request, key);
        this.log = log;
        this.earlier = locks.earlierHolders().waitOf(this);
    }

    @Override
    void sendRequest() {
        send(waits() ? LockAction.WAIT : LockAction.TRY, this::responded);
    }

    /** Returns the token under which the log has this request as the holder, or 0. */
    long loggedToken() {
        return locks.table().token(key, request);
    }

    /** Called with the outcome of the request, or of its cancellation. */
    void responded(@Nullable Throwable failure) {
        Locks.Call caller = call;
        if (caller == null) {
            return;
        }
        locks.reportOrphan(locks.table().findOrphan(key));
        if (failure != null) {
            retry(failure);
        } else if (locks.table().isWaiting(key, request)) {
            log.polling.queued(session, key);
            // The log decides between the timeout and a grant.
            setTimer(caller.remainingNanos(), () -> send(LockAction.CANCEL, this::responded));
        } else if (loggedToken() == 0) {
            call = null;
            end();
            locks.finish(caller, null);
        } else if (!isDelayed()) {
            // It is granted, but must not be used before the session resumes.
            retrySuspended();
        }
    }

    private boolean isDelayed() {
        return earlier != null && earlier.continues();
    }

    @Override
    void reconcile() {
        long granted = loggedToken();
        lastLoggedToken = granted == 0 ? lastLoggedToken : granted;
        if (call != null && granted != 0) {
            if (!isDelayed() && session.held() != null) {
                assignment = locks.table().assignment(key);
                grant(granted);
            }
        } else if (state() == State.HELD && granted != fencingToken()) {
            lose();
        } else if (state() == State.RELEASING && granted == 0) {
            answerRelease(true);
        }
        if (locks.table().isRevoked(key, request)) {
            revoked();
        }
    }

    @Override
    void sendRelease() {
        send(LockAction.RELEASE, failure -> {
            answerRelease(failure == null);
            if (state() != State.RELEASING) {
                return;
            }
            if (failure != null) {
                locks.releaseLater(this);
            } else {
                end();
                // The request may have been applied after its withdrawal.
                log.changed(key, request);
            }
        });
    }

    @Override
    CompletableFuture<Boolean> sendKeep() {
        return session.attachment.append(command(LockAction.KEEP)).handle((_, failure) -> failure == null);
    }

    @Override
    void shortenKeep() {
        locks.orphans.add(key, lastLoggedToken, keepUntilMillis);
    }

    @Override
    long assignmentForCommand() {
        return assignment;
    }

    @Override
    @Nullable
    SessionCommand withdrawal() {
        keepUntilMillis = state() == State.REQUESTED ? 0 : keepUntilMillis;
        return state() == State.HELD ? null : command(LockAction.RELEASE);
    }

    private void send(LockAction action, Consumer<@Nullable Throwable> outcome) {
        session.attachment.append(command(action), outcome);
    }

    private SessionCommand command(LockAction action) {
        return new SessionCommand.UpdateLock(
                action, request.session(), request.number(), key, keepUntilMillis, session.attachment.wallMillis());
    }
}
