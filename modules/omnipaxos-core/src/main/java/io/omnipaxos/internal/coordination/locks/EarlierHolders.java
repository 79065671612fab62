package io.omnipaxos.internal.coordination.locks;

import io.omnipaxos.internal.coordination.session.Attachment;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.slots.SlotViews;
import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.node.AppendException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The locks that replicas of earlier releases hold outside the log, at feature level 4. This module's README has the rules of the
 * transition. Used under the monitor.
 */
final class EarlierHolders {

    /** A running replica frees the slot of a request that only gives way to the log within this time. */
    private static final long GIVING_WAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final String NO_TABLE =
            "a replica of an earlier release may hold it in the table omnipaxos_lock, which this replica cannot use";

    private final Locks locks;
    private final Attachment attachment;

    EarlierHolders(Locks locks, Attachment attachment) {
        this.locks = locks;
        this.attachment = attachment;
    }

    /** Returns null if the log never has such holders. */
    @Nullable
    Wait waitOf(LogClaim lock) {
        return attachment.log.database() == null ? null : new Wait(lock);
    }

    /** Completes with whether a slot is taken, or a replica may still take one. */
    CompletableFuture<Boolean> exist() {
        return arePossible()
                ? view().thenApply(view -> view.hasSlotTakers()
                        || (view.taken() != null && !view.taken().isEmpty()))
                : CompletableFuture.completedFuture(false);
    }

    private boolean arePossible() {
        return attachment.log.database() != null
                && locks.table().level() >= Services.LOCK_SLOTS_LEVEL
                && locks.table().ticketTokens().equals(LockTable.TicketTokens.NONE);
    }

    private CompletableFuture<SlotViews.View> view() {
        CompletableFuture<SlotViews.View> view =
                Objects.requireNonNull(attachment.log.database()).viewSlots();
        Future<?> timeout = attachment.later(
                attachment.node.appendTimeout(),
                () -> view.completeExceptionally(
                        new AppendException(AppendException.Outcome.UNKNOWN, "the database did not respond in time")));
        return view.whenComplete((_, _) -> timeout.cancel(false));
    }

    /** A holder that enters its lock in the log may have freed its slot before that command is applied. */
    private static boolean has(SlotViews.View view, String key) {
        if (view.taken() == null && view.hasSlotTakers()) {
            throw new AppendException(AppendException.Outcome.NO_LEADER, NO_TABLE);
        }
        return (view.taken() != null
                        && view.taken().stream().anyMatch(slot -> slot.key().equals(key)))
                || view.pending().stream()
                        .anyMatch(command -> SessionTable.commandIn(command) instanceof SessionCommand.RecordLock record
                                && record.key().equals(key));
    }

    /** The wait of a request that the log has granted, until no slot has its key. */
    final class Wait {

        private final LogClaim lock;
        private boolean isOver;
        private boolean isAsking;
        private @Nullable Long blockedSinceNanos;

        private Wait(LogClaim lock) {
            this.lock = lock;
        }

        /** Returns whether the request must still wait, and then takes the next step. */
        boolean continues() {
            if (!isAsking && !isOver && arePossible()) {
                isAsking = true;
                CompletableFuture<Boolean> isTaken = view().thenApply(view -> has(view, lock.key));
                attachment.after(isTaken, failure -> viewed(failure == null && isTaken.join(), failure));
            }
            return isAsking;
        }

        private void viewed(boolean isTaken, @Nullable Throwable failure) {
            Locks.Call caller = lock.call;
            if (caller != null && isTaken) {
                blocked(caller);
            } else if (caller != null && failure == null && blockedSinceNanos != null && lock.loggedToken() != 0) {
                attachment.append(grantAgain(), this::finish);
            } else {
                finish(failure);
            }
        }

        private void blocked(Locks.Call caller) {
            isAsking = false;
            long now = attachment.host.nanos();
            blockedSinceNanos = Objects.requireNonNullElse(blockedSinceNanos, now);
            long waited = now - blockedSinceNanos;
            long remaining = Math.max(caller.remainingNanos(), GIVING_WAY_NANOS - waited);
            if (remaining <= 0) {
                lock.abandon();
                locks.finish(caller, null);
            } else {
                lock.setTimer(
                        Math.min(remaining, Math.clamp(waited / 10, MIN_POLL_NANOS, GIVING_WAY_NANOS)), this::resume);
            }
        }

        /**
         * The slot's holder may have read higher tokens of other keys meanwhile. The record of a lock that has ended moves the request to
         * the head of the queue, from where it gets a new token.
         */
        private SessionCommand grantAgain() {
            LockTable.Request ended = locks.newRequest(lock.session);
            return new SessionCommand.RecordLock(
                    ended.session(), ended.number(), lock.key, Long.MIN_VALUE, 0, 0, 0, attachment.wallMillis(), true);
        }

        private void finish(@Nullable Throwable failure) {
            isAsking = false;
            isOver = failure == null;
            if (isOver) {
                resume();
            } else {
                lock.responded(failure);
            }
        }

        private void resume() {
            lock.reconcile();
            lock.responded(null);
        }
    }
}
