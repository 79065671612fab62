package io.omnipaxos.internal.coordination;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The fencing token that the application sees for one lock: the token of the grant, or a higher one that {@link LockTokens} draws from
 * the log. It is fixed once, at the latest when the lock ends. It changes only under the monitor; any thread may read or prepare it.
 */
final class VisibleToken {

    /** A reader waits for a draw as long as other work waits for a suspended lock. */
    private static final Duration DRAW_LIMIT = Duration.ofSeconds(45);

    /** An available log responds within this time, so an interrupt alone does not cost the lock. */
    private static final Duration INTERRUPTED_DRAW_LIMIT = Duration.ofMillis(500);

    /** A token never returns to an earlier state, and never leaves FIXED or GIVEN_UP. */
    private enum State {
        /** Nobody has needed the token yet. */
        OPEN,
        /** The token is needed, and its readers wait. */
        FIXING,
        /** The value is in the order of the log, or the lock was lost or released first. */
        FIXED,
        /** The draw failed. The value may be below the tokens of other keys, so the lock is lost once the application reads it. */
        GIVEN_UP
    }

    private final LockClaim lock;
    private final Locks locks;

    /** Exists only while a caller waits for the token, because a node can hold many locks. */
    private @Nullable CompletableFuture<Long> awaited;

    private volatile State state = State.OPEN;

    /** Valid in FIXED and GIVEN_UP. It is written once, before the state, so a thread that sees either state also sees the value. */
    private volatile long value;

    /** Whether the application has asked for the token, which it can do in any state. It is never reset. */
    private volatile boolean wasRead;

    /** Whether the token of the grant is above those of all earlier grants, for any key. */
    private boolean inLogOrder;

    VisibleToken(LockClaim lock, Locks locks) {
        this.lock = lock;
        this.locks = locks;
    }

    /** Without slots, all grants are in the order of the log, so the token is fixed at once and counts as read. */
    void granted(boolean grantIsInLogOrder) {
        inLogOrder = grantIsInLogOrder;
        if (locks.slots.isInUse()) {
            locks.tokens.granted(lock);
        } else {
            fix(lock.grantToken());
            wasRead = true;
        }
    }

    /** Returns false if the token is fixed, or about to be. */
    boolean beginFixing() {
        if (state != State.OPEN) {
            return false;
        }
        state = State.FIXING;
        return true;
    }

    /** Returns false if the token was fixed before. */
    boolean fix(long token) {
        if (isFixed()) {
            return false;
        }
        complete(State.FIXED, token);
        return true;
    }

    /** Fixes the token of the grant. The lock is lost before a waiting reader gets that token. */
    void giveUp() {
        if (!isFixed()) {
            if (wasRead) {
                lock.lostWithoutToken();
            }
            complete(State.GIVEN_UP, lock.grantToken());
        }
    }

    private void complete(State outcome, long token) {
        value = token;
        state = outcome;
        if (awaited != null) {
            awaited.complete(token);
            awaited = null;
        }
    }

    private CompletableFuture<Long> whenFixed() {
        if (isFixed()) {
            return CompletableFuture.completedFuture(value);
        }
        if (awaited == null) {
            awaited = new CompletableFuture<>();
        }
        return awaited.copy();
    }

    boolean isFixed() {
        return state == State.FIXED || state == State.GIVEN_UP;
    }

    boolean isInLogOrder() {
        return inLogOrder;
    }

    boolean wasRead() {
        return wasRead;
    }

    /** Returns the token of the grant until another one is fixed. This does not count as a read. */
    long known() {
        return isFixed() ? value : lock.grantToken();
    }

    /** Has the token fixed in advance. This does not count as a read. */
    CompletableFuture<?> prepare() {
        if (isFixed()) {
            return CompletableFuture.completedFuture(true);
        }
        synchronized (locks.monitor) {
            locks.tokens.prepare(lock);
            if (isFixed()) {
                return CompletableFuture.completedFuture(true);
            }
            Future<?> limit = lock.session.attachment.later(DRAW_LIMIT, this::giveUp);
            return whenFixed().thenRunAsync(() -> limit.cancel(false), lock.session.attachment.pool());
        }
    }

    /** Reads the token without blocking. The future is completed under the monitor. */
    CompletableFuture<Long> read() {
        synchronized (locks.monitor) {
            if (!wasRead) {
                wasRead = true;
                if (state == State.GIVEN_UP) {
                    lock.lostWithoutToken();
                }
                locks.tokens.read(lock);
            }
            return whenFixed();
        }
    }

    long await() {
        return wasRead && isFixed() ? value : await(INTERRUPTED_DRAW_LIMIT);
    }

    /** Reads the token, and gives the draw up at a limit. Both limits count from the start of the call. Preserves an interrupt. */
    long await(Duration interruptedLimit) {
        long start = System.nanoTime();
        CountDownLatch done = new CountDownLatch(1);
        var _ = read().thenRun(done::countDown);
        boolean interrupted = false;
        for (long left = DRAW_LIMIT.toNanos(); left > 0 && done.getCount() > 0; ) {
            try {
                boolean _ = done.await(left, TimeUnit.NANOSECONDS);
            } catch (InterruptedException stop) {
                interrupted = true;
            }
            left = (interrupted ? interruptedLimit : DRAW_LIMIT).toNanos() - (System.nanoTime() - start);
        }
        synchronized (locks.monitor) {
            giveUp();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return value;
    }
}
