package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.service.session.SessionCommand.LockAction;
import io.omnipaxos.internal.slots.Slot;
import java.util.concurrent.TimeUnit;

/** The wait of a request in the log until its key's slot no longer has that key (rule 3). Used under the monitor. */
final class SlotWait {

    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LockClaim lock;
    private final Locks locks;
    private final Attachment attachment;

    /** Whether the slot was seen without the key, while the log had this request. */
    private boolean slotClear;

    private boolean wasBlocked;

    /** The request's token, if the slot's holder may have got higher ones for other keys meanwhile. */
    private long overtakenToken;

    /** The claim that was last seen to hold the slot, or 0, and since when. */
    private long blocker;

    private long blockedSinceNanos;

    /** Whether the log was told not to keep the key, because this request may end before it has held it. */
    private boolean keepWithdrawn;

    /** Whether the request is being taken out of the log, to decide on a refusal. It must not be granted meanwhile. */
    private boolean withdrawing;

    SlotWait(LockClaim lock, Locks locks) {
        this.lock = lock;
        this.locks = locks;
        this.attachment = lock.session.attachment;
        this.blockedSinceNanos = attachment.host.nanos();
    }

    boolean isWithdrawing() {
        return withdrawing;
    }

    /** Returns whether a former holder of the key may use a higher token, that of another key. */
    boolean isOvertaken(long token) {
        return token == overtakenToken || token <= locks.slots.lostTokens();
    }

    /** A view shows the slot without the key. That counts only if the view also has this request in the log. */
    void slotIsClear(SlotLocks.Pending pending) {
        long token = lock.loggedToken();
        if (!withdrawing && (token != 0 || locks.table().isWaiting(lock.key(), lock.request))) {
            overtakenToken = wasBlocked || pending.closesSessions() ? token : 0;
            slotClear = true;
            locks.slots.withdraw(lock);
            lock.reconcile();
        }
    }

    /** The log has granted the key. Returns whether the caller must still wait, and then takes the next step. */
    boolean delays(Locks.Call caller) {
        if (!slotClear && (locks.slots.isInUse() || locks.slots.lacksTable())) {
            awaitSlot(caller);
            return true;
        }
        if (keepWithdrawn) {
            keepAgain();
        }
        return keepWithdrawn;
    }

    private void awaitSlot(Locks.Call caller) {
        long now = attachment.host.nanos();
        Slot found = locks.slots.find(lock.key());
        long holder = found != null && locks.slots.hasHolder(found) ? found.claim() : 0;
        blockedSinceNanos = holder == blocker ? blockedSinceNanos : now;
        blocker = holder;
        wasBlocked |= found != null;
        if (found != null && lock.isKept() && !keepWithdrawn) {
            keepWithdrawn = true;
            var _ = attachment.append(lock.command(LockAction.KEEP, 0));
        }
        boolean heldHere = found != null && locks.slots.isHeldHere(found);
        long remaining = caller.remainingNanos();
        if (remaining <= 0 && heldHere) {
            lock.foundTaken();
        } else if (-remaining >= attachment.node.appendTimeout().toNanos()) {
            lock.timedOut();
        } else if (remaining <= 0 && holder != 0) {
            withdraw();
        } else {
            long interval = heldHere ? Long.MAX_VALUE : Math.max(MIN_POLL_NANOS, (now - blockedSinceNanos) / 10);
            lock.setTimer(Math.min(interval, remaining > 0 ? remaining : SlotClaim.ATTEMPT_NANOS), () -> {
                attachment.log.poll(interval / 2);
                lock.responded(null);
            });
        }
    }

    /** The slot's request may be giving way, and the log would refuse it because of this one. So this one leaves the log first. */
    private void withdraw() {
        lock.cancelTimer();
        withdrawing = true;
        attachment.append(lock.command(LockAction.RELEASE, 0), failure -> {
            if (failure != null) {
                lock.retry(failure);
            } else if (lock.hasCaller()) {
                lock.setTimer(attachment.node.appendTimeout().toNanos(), lock::timedOut);
                attachment.after(locks.slots.port().confirm(Slot.of(lock.key())), none -> refuseIfStillBlocked());
            }
        });
    }

    private void refuseIfStillBlocked() {
        lock.cancelTimer();
        withdrawing = false;
        keepWithdrawn = false;
        Slot found = locks.slots.find(lock.key());
        if (found != null && locks.slots.hasHolder(found)) {
            lock.responded(null);
        } else {
            lock.askLog();
        }
    }

    private void keepAgain() {
        lock.cancelTimer();
        lock.send(LockAction.KEEP, failure -> {
            if (failure == null) {
                keepWithdrawn = false;
                lock.reconcile();
            }
            lock.responded(failure);
        });
    }
}
