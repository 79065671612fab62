package io.omnipaxos.internal.concurrent;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The units of work of a leader task: its transactions, its leader-only calls and its calls of the log. A handover interrupts the task
 * between two units, because the successor would repeat one that was cut short.
 *
 * <p>The static methods are for the thread that does the work, and have no effect unless it runs a task. The others are thread-safe.
 */
public final class WorkUnits {

    /** After three seconds without progress, a unit is taken to wait for an event, and not for a response. */
    private static final int BLOCKED_TICKS = 3 * StoppableCall.TICKS_PER_SECOND;

    /** A unit of this age is taken to be the task's whole loop. */
    private static final long ENDLESS_NANOS = Duration.ofSeconds(30).toNanos();

    /** For how long an interrupted task can still call the log. A loop may depend on the failure of such a call to end. */
    private static final long CLEANUP_NANOS = Duration.ofSeconds(1).toNanos();

    /** A unit is interrupted this long before the drain timeout, so that the task can clean up under its lease. */
    private static final Duration CLEANUP_RESERVE = Duration.ofSeconds(2);

    private static final ThreadLocal<@Nullable WorkUnits> CURRENT = new ThreadLocal<>();

    private final StoppableCall call;
    private final CompletableFuture<Void> unitEnded = new CompletableFuture<>();

    // Guarded by this.
    private final List<Unit> open = new ArrayList<>();
    private State state = State.RUNNING;

    /** The interrupt that was sent between two units. A unit that begins as it arrives takes it back. */
    private @Nullable Interrupter sent;

    /** Stops a task whose work runs on other threads, without blocking. Null for a blocking task. */
    private @Nullable Runnable cancellation;

    private long beganNanos;
    private boolean hasFinishedUnit;
    private @Nullable Long cleanupBeganNanos;
    private long cpuNanos;
    private int idleTicks;
    private int ticks;

    private record Unit(Object key, boolean logCall, BooleanSupplier hasEnded) {}

    private enum State {
        RUNNING,
        /** The interrupt is due at the end of the open unit. */
        DEFERRED,
        INTERRUPTED,
        /** No unit is protected any more. */
        ENFORCED
    }

    public WorkUnits(StoppableCall call) {
        this.call = call;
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
        unitEnded.complete(null);
        if (last != null) {
            last.end();
        }
    }

    /**
     * Declares that the calling thread's task continues on other threads, while this one waits for it.
     *
     * @param cancellation replaces the interrupt at the end of a unit, which would reach the task only after it has begun the next one
     * @return null unless the thread runs a task
     */
    public static @Nullable WorkUnits delegate(Runnable cancellation) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            synchronized (units) {
                units.cancellation = cancellation;
            }
        }
        return units;
    }

    /** Begins a unit of a {@linkplain #delegate delegated} task, and returns its end. Any thread may call either. */
    public Runnable beginDelegated() {
        Object key = new Object();
        Runnable due;
        synchronized (this) {
            open.add(new Unit(key, false, () -> false));
            due = state == State.RUNNING || state == State.DEFERRED ? null : cancellation;
        }
        if (due != null) {
            // The interrupt may still be on its way, and would cancel this unit halfway.
            due.run();
        }
        return () -> close(key);
    }

    /** Returns whether the calling thread runs a task. */
    public static boolean isInTask() {
        return CURRENT.get() != null;
    }

    /**
     * Begins a unit, or a part of the open one.
     *
     * @param hasEnded whether it has ended without a call of {@link #end}
     */
    public static void begin(Object key, BooleanSupplier hasEnded) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            units.open(new Unit(key, false, hasEnded));
        }
    }

    /** As {@link #begin}, for a call of the log, which also succeeds just after the interrupt. It may write a checkpoint. */
    public static void beginLogCall(Object key) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            units.open(new Unit(key, true, () -> false));
            units.allowCleanup();
        }
    }

    /** Ends a unit, and sets the interrupt status if the task has been asked to stop meanwhile. */
    public static void end(Object key) {
        WorkUnits units = CURRENT.get();
        if (units != null) {
            units.close(key);
        }
    }

    private void open(Unit unit) {
        Interrupter arriving;
        synchronized (this) {
            open.removeIf(earlier -> earlier.hasEnded().getAsBoolean());
            beganNanos = open.isEmpty() ? System.nanoTime() : beganNanos;
            open.add(unit);
            arriving = state == State.INTERRUPTED ? sent : null;
            sent = arriving == null ? sent : null;
        }
        if (arriving != null) {
            defer(!arriving.end());
        }
    }

    private synchronized void allowCleanup() {
        if (state == State.INTERRUPTED
                && open.size() == 1
                && Thread.currentThread().isInterrupted()) {
            long began = cleanupBeganNanos == null ? System.nanoTime() : cleanupBeganNanos;
            cleanupBeganNanos = began;
            if (System.nanoTime() - began < CLEANUP_NANOS) {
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
            unitEnded.complete(null);
        }
    }

    /** Returns the cancellation if that is due instead of an interrupt. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized @Nullable Runnable closeAndInterrupt(Object key) {
        boolean logCall = !open.isEmpty() && open.get(0).logCall();
        if (open.removeIf(unit -> unit.key() == key) && open.isEmpty()) {
            hasFinishedUnit |= !logCall;
            if (state == State.DEFERRED) {
                state = State.INTERRUPTED;
                if (cancellation != null) {
                    return cancellation;
                }
                Thread.currentThread().interrupt();
                unitEnded.complete(null);
            }
        }
        return null;
    }

    /** Interrupts the task, or returns false if that waits for the end of a unit. Does not block. */
    public synchronized boolean interruptBetweenUnits() {
        if (state == State.RUNNING && open.isEmpty()) {
            state = State.INTERRUPTED;
            sent = new Interrupter(call.thread());
            sent.interruptInBackground();
            unitEnded.complete(null);
        } else if (state == State.RUNNING) {
            state = State.DEFERRED;
        }
        return state != State.DEFERRED;
    }

    /** Completes once the unit that {@link #interruptBetweenUnits} has found open has ended or is interrupted. */
    public CompletableFuture<Void> unitEnded() {
        return unitEnded.copy();
    }

    /**
     * Called with each tick after {@link #interruptBetweenUnits}. Interrupts a unit that is blocked, or is running out of time.
     *
     * @param drainTimeout that of the handover that waits for the task, or zero if none does
     */
    public synchronized void tick(Duration drainTimeout) {
        long reserve = Math.min(CLEANUP_RESERVE.toMillis(), drainTimeout.toMillis() / 2);
        boolean late = ++ticks * StoppableCall.TICK.toMillis() > drainTimeout.toMillis() - reserve;
        if (state == State.DEFERRED && (late || isBlocked())) {
            state = State.INTERRUPTED;
            call.interrupt();
            unitEnded.complete(null);
        }
        state = drainTimeout.isZero() ? State.ENFORCED : state;
    }

    /** The thread's state says nothing: it is runnable in a socket read, and waiting in an HTTP call. */
    private boolean isBlocked() {
        long before = cpuNanos;
        cpuNanos = cpuTime();
        boolean mayEnd = hasFinishedUnit && System.nanoTime() - beganNanos < ENDLESS_NANOS;
        idleTicks = mayEnd && cpuNanos != before ? 0 : idleTicks + 1;
        return idleTicks >= BLOCKED_TICKS;
    }

    private long cpuTime() {
        try {
            return ManagementFactory.getThreadMXBean()
                    .getThreadCpuTime(call.thread().getId());
        } catch (UnsupportedOperationException | LinkageError unavailable) {
            return 0;
        }
    }
}
