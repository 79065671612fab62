package io.omnipaxos.internal.leadership.work;

import io.omnipaxos.internal.support.concurrent.Interrupter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The units of work of a leader task: its transactions, its leader-only calls and its calls of the log. A handover interrupts the task
 * between two units, because the successor would repeat one that was cut short.
 *
 * <p>The code between two units may acknowledge the last message, or take the next one, and only the task knows where one ends and the
 * other begins. A task that has a <em>stop point</em> gets a grace period to reach it. That is the {@linkplain #check check} of its
 * loop or, for parallel workers, the start of their next unit. Any other task is interrupted as its unit ends.
 *
 * <p>The static methods are for the thread that does the work, and have no effect unless it runs a task. The others are thread-safe.
 */
public final class WorkUnits {

    /** An open transaction begins no further part on another thread this long before it is cut short. */
    private static final long LAST_PART_MILLIS = 3000;

    /** The time from the end of a unit to the stop point. */
    private static final int GRACE_TICKS = StoppableCall.TICKS_PER_SECOND / 2;

    /** For how long an interrupted task can still call the log. A loop may depend on the failure of such a call to end. */
    private static final long CLEANUP_NANOS = Duration.ofSeconds(1).toNanos();

    /** A unit is interrupted this long before the drain timeout, so that the task can clean up under its lease. */
    private static final Duration CLEANUP_RESERVE = Duration.ofSeconds(2);

    private static final ThreadLocal<@Nullable WorkUnits> CURRENT = new ThreadLocal<>();

    private final StoppableCall call;
    private final LongSupplier nanoTime;

    /** When the open transaction began, or null. */
    private volatile @Nullable Long transactionNanos;

    /** When the last long transaction ended, or null. The next one is probably long too. */
    private volatile @Nullable Long longEndedNanos;

    // Guarded by this.
    private final List<Unit> open = new ArrayList<>();
    private State state = State.RUNNING;

    /** The interrupt that was sent between two units. A unit that begins as it arrives takes it back. */
    private @Nullable Interrupter sent;

    /** Stops a task whose work runs on other threads, without blocking. Null for a blocking task. */
    private @Nullable Runnable cancellation;

    private boolean hasStopPoint;

    private boolean endedUnitSinceStop;

    /** Whether the open units are about to be cut short, so that a further part of one might not finish. */
    private boolean nearlyLate;

    /** When the last transaction or leader-only call ended, or null before the first. */
    private @Nullable Long endedNanos;

    private @Nullable Long cleanupBeganNanos;

    /** The ticks since the stop was requested. The first one follows that request immediately. */
    private int ticks;

    /** The last tick at which no unit was open, or a part of a transaction began. */
    private int openedTick;

    /** Before this tick, the task is not interrupted between units. */
    private int graceEndTick;

    public enum Kind {
        TRANSACTION,
        /** Its code changes threads, so the units within it cannot be told from those of other workers. */
        REACTIVE_TRANSACTION,
        CALL,
        LOG_CALL
    }

    private record Unit(Object key, Kind kind, BooleanSupplier hasEnded, Thread thread) {}

    private enum State {
        RUNNING,
        /** The interrupt is due once no unit is open and the grace period has ended. */
        DEFERRED,
        INTERRUPTED,
        /** No unit is protected any more. */
        ENFORCED
    }

    public WorkUnits(StoppableCall call, LongSupplier nanoTime) {
        this.call = call;
        this.nanoTime = nanoTime;
    }

    /** Called by the task's thread before the task. */
    public void attach() {
        CURRENT.set(this);
    }

    /** Called by the task's thread after the task. No interrupt follows. */
    public void detach() {
        CURRENT.remove();
        Interrupter last;
        synchronized (this) {
            state = State.ENFORCED;
            last = sent;
        }
        if (last != null) {
            last.end();
        }
    }

    /** Returns null unless the calling thread runs a task. */
    public static @Nullable WorkUnits current() {
        return CURRENT.get();
    }

    /**
     * Declares that the task continues on other threads, while its own waits for it.
     *
     * @param cancel replaces the interrupt at the end of a unit, which would reach the task only after it has begun the next one
     */
    public synchronized void delegate(Runnable cancel) {
        cancellation = cancel;
    }

    /** Returns whether the calling thread may be within an open transaction of a {@linkplain #delegate delegated} task. */
    public synchronized boolean mayBeInTransaction() {
        return open.stream()
                .anyMatch(unit -> unit.kind() == Kind.REACTIVE_TRANSACTION
                        || (unit.kind() == Kind.TRANSACTION && unit.thread().equals(Thread.currentThread())));
    }

    /**
     * Begins a unit of a delegated task, and returns its end. Any thread may call either.
     *
     * @param nested whether it is part of an open unit
     * @param canWait whether the caller can wait for the task's cancellation
     * @param origin the end of the transaction from which the caller's context comes, if any. That transaction may wait for the caller
     * @return null if the caller must wait for that, so that the open units of other workers can end
     */
    public @Nullable Runnable beginDelegated(Kind kind, boolean nested, boolean canWait, @Nullable Runnable origin) {
        Runnable end = new Runnable() {
            @Override
            public void run() {
                close(this);
            }
        };
        Runnable due;
        synchronized (this) {
            if (!nested) {
                hasStopPoint = canWait && (hasStopPoint || !open.isEmpty());
                if (admitsPartOf(origin)) {
                    openedTick = ticks;
                } else if (canWait && state == State.DEFERRED) {

                    return null;
                }
            }
            add(end, kind, () -> false);
            due = state == State.RUNNING || state == State.DEFERRED ? null : cancellation;
        }
        if (due != null) {
            // The interrupt may still be on its way, and would cancel this unit halfway.
            due.run();
        }
        return end;
    }

    /** A transaction that contains the loop of parallel workers does not end, so its parts must stop before it is cut short. */
    private boolean admitsPartOf(@Nullable Runnable origin) {
        return !nearlyLate && open.stream().anyMatch(unit -> unit.key().equals(origin));
    }

    /**
     * Begins a unit, or a part of the open one. A call of the log also succeeds just after the interrupt, because it may write a
     * checkpoint.
     *
     * @param hasEnded whether it has ended without a call of {@link #end}
     */
    public static void begin(Object key, Kind kind, BooleanSupplier hasEnded) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            units.open(key, kind, hasEnded);
        }
    }

    /** Ends a unit, and sets the interrupt status if that is due. */
    public static void end(Object key) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            units.close(key);
        }
    }

    /** Returns whether a {@link #check} would have an effect, so that the caller can skip an expensive test. */
    public synchronized boolean awaitsCheck() {
        return open.isEmpty() && cancellation == null && (!hasStopPoint || state == State.DEFERRED);
    }

    /** Returns whether the task has been interrupted or cancelled, even if a client has cleared its interrupt status since. */
    public synchronized boolean wasInterrupted() {
        return state == State.INTERRUPTED || state == State.ENFORCED;
    }

    /** Called before the task's own code checks its interrupt status. Sets that status if a stop is pending. */
    public synchronized void check() {
        if (awaitsCheck()) {
            hasStopPoint = true;
            if (state == State.DEFERRED) {
                interruptCurrentThread();
            }
        }
    }

    private void interruptCurrentThread() {
        state = State.INTERRUPTED;
        graceEndTick = 0;

        Thread.currentThread().interrupt();
    }

    private synchronized void add(Object key, Kind kind, BooleanSupplier hasEnded) {
        open.removeIf(earlier -> earlier.hasEnded().getAsBoolean());
        openedTick = open.isEmpty() ? ticks : openedTick;
        open.add(new Unit(key, kind, hasEnded, Thread.currentThread()));
        noteTransaction();
    }

    private void noteTransaction() {
        Long since = transactionNanos;
        boolean isOpen = open.stream().anyMatch(unit -> unit.kind() == Kind.TRANSACTION);
        if (!isOpen && isLong(since)) {
            longEndedNanos = nanoTime.getAsLong();
        }
        transactionNanos = !isOpen ? null : since == null ? Long.valueOf(nanoTime.getAsLong()) : since;
    }

    /** Whether a lost lease would now undo much work. Takes no lock. */
    public boolean isInLongTransaction() {
        Long ended = longEndedNanos;
        return isLong(transactionNanos)
                || (ended != null && nanoTime.getAsLong() - ended < 2 * AdmittedWork.SHORT_RUN.toNanos());
    }

    private boolean isLong(@Nullable Long sinceNanos) {
        return sinceNanos != null && nanoTime.getAsLong() - sinceNanos >= AdmittedWork.SHORT_RUN.toNanos();
    }

    private void open(Object key, Kind kind, BooleanSupplier hasEnded) {
        Interrupter arriving;
        synchronized (this) {
            add(key, kind, hasEnded);
            arriving = state == State.INTERRUPTED ? sent : null;
            sent = arriving == null ? sent : null;
        }
        if (arriving != null) {
            defer(!arriving.end());
        }
        if (kind == Kind.LOG_CALL) {
            allowCleanup();
        }
    }

    private synchronized void allowCleanup() {
        if (state == State.INTERRUPTED
                && open.size() == 1
                && Thread.currentThread().isInterrupted()) {
            long began = cleanupBeganNanos == null ? nanoTime.getAsLong() : cleanupBeganNanos;
            cleanupBeganNanos = began;
            if (nanoTime.getAsLong() - began < CLEANUP_NANOS) {
                defer(false);
            }
        }
    }

    /** An interrupt that the task has already consumed is not repeated, because that would end its cleanup. */
    private synchronized void defer(boolean undelivered) {
        if (state == State.INTERRUPTED && (Thread.interrupted() || undelivered)) {
            state = State.DEFERRED;
        } else if (undelivered) {
            Thread.currentThread().interrupt();
        }
    }

    private void close(Object key) {
        Runnable due = closeAndInterrupt(key);
        if (due != null) {
            // Without the monitor, because it runs application code.
            due.run();
        }
    }

    /** Returns the cancellation if that is due instead of an interrupt. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized @Nullable Runnable closeAndInterrupt(Object key) {
        boolean oldest = !open.isEmpty()
                && open.getFirst().key() == key
                && open.getFirst().kind() != Kind.LOG_CALL;
        if (oldest) {
            endedNanos = nanoTime.getAsLong();
        }
        boolean wasOpen = open.removeIf(unit -> unit.key() == key);
        noteTransaction();
        if (!wasOpen || !open.isEmpty() || state != State.DEFERRED) {
            return null;
        }
        // Further units get no grace period if they begin late, or an inner loop would extend it without end.
        if (oldest && (!endedUnitSinceStop || openedTick <= GRACE_TICKS)) {
            endedUnitSinceStop = true;
            extendGrace();
        }
        if (isInGrace()) {
            return null;
        }
        state = State.INTERRUPTED;
        if (cancellation == null) {
            interruptCurrentThread();
        }
        return cancellation;
    }

    private void extendGrace() {
        graceEndTick = Math.max(graceEndTick, ticks + GRACE_TICKS + 1);
    }

    private boolean isInGrace() {
        return hasStopPoint && ticks < graceEndTick;
    }

    /** Interrupts the task, or returns false if that waits for the end of a unit or for the stop point. Does not block. */
    public synchronized boolean interruptBetweenUnits() {
        if (state == State.RUNNING) {
            state = State.DEFERRED;
            if (endedNanos != null && nanoTime.getAsLong() - endedNanos < GRACE_TICKS * StoppableCall.TICK.toNanos()) {
                extendGrace();
            }
            interruptIfDue();
        }
        return state != State.DEFERRED;
    }

    private void interruptIfDue() {
        if (state == State.DEFERRED && open.isEmpty() && !isInGrace()) {
            state = State.INTERRUPTED;

            sent = new Interrupter(call.thread());
            sent.interruptInBackground();
        }
    }

    /**
     * Called with each tick after {@link #interruptBetweenUnits}. Interrupts a task that has run out of time.
     *
     * @param drainTimeout that of the handover that waits for the task, or zero if none does
     * @return whether this tick has cut a unit short
     */
    public synchronized boolean tick(Duration drainTimeout) {
        long reserve = Math.min(CLEANUP_RESERVE.toMillis(), drainTimeout.toMillis() / 2);
        long limit = drainTimeout.toMillis() - reserve;
        long elapsed = ++ticks * StoppableCall.TICK.toMillis();
        boolean late = elapsed > limit;
        nearlyLate = limit - elapsed < Math.min(LAST_PART_MILLIS, limit / 2);
        boolean interrupts = state == State.DEFERRED && late;
        if (interrupts) {
            state = State.INTERRUPTED;
            call.interrupt();
        }
        interruptIfDue();
        state = drainTimeout.isZero() ? State.ENFORCED : state;
        return interrupts && !open.isEmpty();
    }
}
