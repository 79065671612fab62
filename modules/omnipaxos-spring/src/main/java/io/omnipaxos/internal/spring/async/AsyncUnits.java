package io.omnipaxos.internal.spring.async;

import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.leadership.work.WorkUnits.Kind;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the {@link WorkUnits} of a suspending or reactive task to the threads on which it runs. During a handover, a worker that begins
 * another unit waits for the task's cancellation. An exception would cancel the other workers in the middle of their units.
 * The parts of an open transaction do not wait, because that transaction may be waiting for them.
 */
public final class AsyncUnits {

    private static final WorkContext.Key<AsyncUnits> CURRENT = new WorkContext.Key<>();

    private final WorkUnits units;
    private final CompletableFuture<?> cancelled;

    /** A task waits for its cancelled coroutines, and those may have declared their steps as {@code NonCancellable}. */
    private final boolean coroutine;

    private final boolean inCall;

    /** The end of the blocking transaction in which this context began, or null. */
    private final @Nullable Runnable origin;

    /** Ends a worker whose task was cancelled while it waited. */
    static final class TaskCancelledException extends CancellationException {

        private static final long serialVersionUID = 1L;

        TaskCancelledException() {
            super("The leader task was cancelled before this unit of work began");
        }
    }

    private AsyncUnits(
            WorkUnits units,
            CompletableFuture<?> cancelled,
            boolean coroutine,
            boolean inCall,
            @Nullable Runnable origin) {
        this.units = units;
        this.cancelled = cancelled;
        this.coroutine = coroutine;
        this.inCall = inCall;
        this.origin = origin;
    }

    /** See {@link WorkUnits#delegate}. */
    static Admission.Scope delegate(Runnable cancellation, CompletableFuture<?> cancelled, boolean coroutine) {
        WorkUnits units = WorkUnits.current();
        if (units == null) {
            return () -> {};
        }
        units.delegate(cancellation);
        return CURRENT.bind(new AsyncUnits(units, cancelled, coroutine, false, null));
    }

    /** Returns null outside a suspending or reactive task. */
    public static @Nullable AsyncUnits current() {
        return CURRENT.get();
    }

    /** Makes the units that begin in the scope, or on a thread that inherits it, parts of a leader-only call. */
    public Admission.Scope enterCall() {
        return CURRENT.bind(new AsyncUnits(units, cancelled, coroutine, true, origin));
    }

    /**
     * Makes the units of threads that inherit the calling thread's context parts of its blocking transaction, while that is open.
     *
     * @param end the result of {@link #begin}
     * @return replaces that end, and must run on the calling thread
     */
    public Runnable enterTransaction(Runnable end) {
        Admission.Scope scope = CURRENT.bind(new AsyncUnits(units, cancelled, coroutine, inCall, end));
        return () -> {
            scope.close();
            end.run();
        };
    }

    /** Begins a blocking unit and returns its end, which any thread may run. */
    public Runnable begin(Kind kind) {
        return begin(kind, units.mayBeInTransaction());
    }

    /** As {@link #begin(Kind)}, if the caller knows whether it is within another transaction. */
    public Runnable begin(Kind kind, boolean inTransaction) {
        if (inCall && kind == Kind.REACTIVE_TRANSACTION) {
            // The call protects it. As a unit, it would make the calls of all other workers count as nested.
            return () -> {};
        }
        Runnable end = units.beginDelegated(kind, inCall || inTransaction, !EventLoops.isCurrent(), origin);
        if (end != null) {
            return end;
        }
        cancelled.join();
        if (!coroutine || Thread.currentThread().isInterrupted()) {
            throw new TaskCancelledException();
        }
        return () -> {};
    }

    /** Begins a reactive or suspending call without blocking. Returns null if that must wait for {@link #cancelled}. */
    public @Nullable Runnable tryBeginCall() {
        return units.beginDelegated(Kind.CALL, inCall || units.mayBeInTransaction(), true, origin);
    }

    /** Completes once the task has been cancelled or has ended. */
    public CompletableFuture<?> cancelled() {
        return cancelled;
    }
}
