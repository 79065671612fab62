package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.slots.HeldSlot;
import io.omnipaxos.internal.slots.Slot;
import io.omnipaxos.internal.slots.SlotChange;
import io.omnipaxos.internal.slots.SlotView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A request's use of its key's slot: the attempt to take it, and if that succeeds, its release. Except for the methods of {@link HeldSlot}, used under the monitor. */
final class SlotClaim implements HeldSlot {

    /** A running process frees the slot of a request that only gives way to the log within this time. */
    static final long ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A statement skips a slot that another one is changing, so a slot that is still free is tried again. */
    private static final int MAX_TAKES = 3;

    final LockClaim lock;
    final long id;
    final int number;

    /** The later requests of this process for the key, which must not pass this one while its attempt is undecided. */
    final List<LockClaim> followers = new ArrayList<>();

    private final SlotLocks slots;
    private final SlotChange take;

    private volatile State state = State.TAKING;
    private int takes;
    private long sinceNanos;

    /** Whether the log may have granted the key since the attempt chose its lowest token. */
    private boolean outdated;

    private enum State {
        TAKING,
        /** The statement has succeeded, but no view has decided the attempt. */
        SENT,
        /** The slot is freed before the request goes to the log. */
        GIVING_WAY,
        HELD,
        /** A transaction of the holder frees it, unless that is rolled back. */
        COMMITTING,
        COMMITTED,
        FREEING
    }

    SlotClaim(SlotLocks slots, LockClaim lock, long lowestToken) {
        SessionLease session = lock.session;
        this.slots = slots;
        this.lock = lock;
        // The owner is random, so the id also differs from those of other clusters that have used the table.
        this.id = (session.session.owner() + lock.request.number()) | Long.MIN_VALUE;
        this.number = Slot.of(lock.key());
        this.take = new SlotChange(
                0, new Slot(number, id, lowestToken, session.id(), session.attachment.wallMillis(), false, lock.key()));
        this.sinceNanos = session.attachment.host.nanos();
    }

    long sinceMillis() {
        return take.next().sinceMillis();
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public long claim() {
        return id;
    }

    /** Returns false once this process or one of its transactions may have begun to free the slot. */
    boolean isHeld() {
        return state == State.HELD && !lock.session.hasEnded();
    }

    @Override
    public boolean beginFreeing() {
        synchronized (lock.monitor()) {
            boolean begins = isHeld() && !lock.needsLog();
            state = begins ? State.COMMITTING : state;
            return begins;
        }
    }

    @Override
    public void freed() {
        synchronized (lock.monitor()) {
            state = state == State.COMMITTING ? State.COMMITTED : state;
            slots.freed(this);
        }
    }

    void outdate() {
        outdated = true;
    }

    void take() {
        state = State.TAKING;
        takes++;
        slots.port().change(take);
    }

    /** The caller has stopped acting for good, and the log will apply none of its commands any more (rule 6). */
    void free() {
        // A local waiter learns of the release from the view after the statement.
        if (state == State.COMMITTED && !slots.isAwaited(lock.key())) {
            afterFreeing();
            return;
        }
        state = State.FREEING;
        sinceNanos = lock.session.attachment.host.nanos();
        slots.port().change(SlotChange.free(number, id));
    }

    /** Acts on a view that covers this slot. */
    void observe(SlotView view, SlotLocks.Pending pending) {
        Slot found = view.taken().get(number);
        Slot own = found != null && found.claim() == id ? found : null;
        switch (state) {
            case TAKING -> {
                Boolean succeeded = view.sent().get(take);
                if (Boolean.FALSE.equals(succeeded)) {
                    // The slot may show it without it being durable.
                    freeAndGiveWay();
                } else if (succeeded != null) {
                    state = State.SENT;
                    decide(found, view, pending);
                }
            }
            case SENT -> decide(found, view, pending);
            case HELD -> {
                if (own != null && own.revoked()) {
                    lock.revoked();
                } else if (own == null && !pending.changesSessions()) {
                    slots.suspectLoss(view, number);
                }
            }
            case COMMITTING, COMMITTED -> {
                // The slot may or may not have it.
            }
            case FREEING, GIVING_WAY -> {
                SlotChange free = SlotChange.free(number, id);
                Boolean succeeded = view.sent().get(free);
                if (Boolean.TRUE.equals(succeeded) && own == null) {
                    afterFreeing();
                } else if (succeeded != null) {
                    slots.repeat(free);
                }
            }
        }
    }

    private void afterFreeing() {
        if (state == State.GIVING_WAY) {
            giveWay();
        } else {
            slots.forget(this);
            lock.released();
        }
    }

    private void decide(@Nullable Slot found, SlotView view, SlotLocks.Pending pending) {
        if (found == null && takes < MAX_TAKES) {
            take();
        } else if (found == null || !found.key().equals(lock.key())) {
            giveWay();
        } else if (found.claim() == id && mayAct(found, pending)) {
            state = State.HELD;
            slots.granted(this);
            lock.granted(this, found.token());
            followers.forEach(LockClaim::foundTaken);
            followers.clear();
        } else if (found.claim() == id) {
            freeAndGiveWay();
        } else if (lock.waits() || !slots.hasHolder(found)) {
            giveWay();
        } else if (view.confirmed()) {
            slots.forget(this);
            lock.foundTaken();
            // The view may be older than their calls.
            followers.forEach(LockClaim::begin);
        } else {
            slots.confirm(number);
        }
    }

    /** Rules 2 and 4. The log did not have the key when the attempt began. */
    private boolean mayAct(Slot own, SlotLocks.Pending pending) {
        return !outdated
                && !pending.keys().contains(lock.key())
                && !pending.closesSessions()
                && own.token() > slots.lostTokens()
                && own.token() <= slots.table().highestSlotToken(own.session())
                && lock.session.mayBeGranted();
    }

    /** The log must not refuse this request for a holder that is refused in turn because of this claim. A waiter outlasts that holder. */
    private void freeAndGiveWay() {
        if (lock.waitsFor(4 * ATTEMPT_NANOS)) {
            giveWay();
        } else {
            state = State.GIVING_WAY;
            slots.port().change(SlotChange.free(number, id));
        }
    }

    /** Leaves the request to the log. If it has taken the slot, or takes it later, that is freed as a leftover. */
    private void giveWay() {
        slots.forget(this);
        lock.askLog();
        followers.forEach(LockClaim::askLog);
    }

    /** The caller has given up before the attempt was decided. */
    void withdraw() {
        slots.forget(this);
        followers.forEach(LockClaim::begin);
    }

    /** Answers the callers if the database has not responded since this time. */
    void timeOut(long beforeNanos) {
        if (state == State.FREEING && sinceNanos < beforeNanos) {
            lock.answerRelease(false);
            slots.repeat(SlotChange.free(number, id));
        } else if (slots.isUndecided(this) && sinceNanos < beforeNanos) {
            slots.forget(this);
            lock.timedOut();
            followers.forEach(LockClaim::timedOut);
        }
    }
}
