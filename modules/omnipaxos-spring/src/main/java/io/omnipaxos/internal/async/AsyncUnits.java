package io.omnipaxos.internal.async;

import io.omnipaxos.internal.concurrent.WorkUnits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import org.jspecify.annotations.Nullable;

/** Passes the {@link WorkUnits} of a suspending or reactive task to the threads on which it runs. */
public final class AsyncUnits {

    private static final WorkContext.Key<WorkUnits> CURRENT = new WorkContext.Key<>();

    private AsyncUnits() {}

    /** See {@link WorkUnits#delegate}. */
    static Admission.Scope delegate(Runnable cancellation) {
        WorkUnits units = WorkUnits.delegate(cancellation);
        return units == null ? () -> {} : CURRENT.bind(units);
    }

    public static boolean isInTask() {
        return CURRENT.get() != null;
    }

    /** Begins a unit and returns its end, which any thread may run. Returns null outside such a task. */
    public static @Nullable Runnable begin() {
        WorkUnits units = CURRENT.get();
        return units == null ? null : units.beginDelegated();
    }
}
