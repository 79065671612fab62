package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the caller of a leader-only method learn when its work really ends, on whichever thread that is. Not intended for
 * applications.
 */
public interface CallObserver {

    /** The caller binds its observer here. */
    WorkContext.Key<CallObserver> CURRENT = new WorkContext.Key<>();

    /** Observes nothing. */
    CallObserver NONE = (method, retry) -> false;

    /**
     * Whether this call is of interest. The work may call other leader-only methods too.
     *
     * @param retry whether advice repeats the method within an admitted call
     */
    boolean observes(Method method, boolean retry);

    /** The guard has skipped or rejected a call. */
    default void refused() {}

    /** The guard admits a call unless this returns false. Otherwise {@link #completed} follows once. */
    default boolean admit() {
        return true;
    }

    /** Registers an action that cancels admitted work without a thread if the caller stops it. It receives the failure to report. */
    default void onStop(Consumer<RuntimeException> action) {}

    /** The work of an admitted call has ended, with this failure or normally. */
    default void completed(@Nullable Throwable failure) {}

    /** The observer of a call on this thread. */
    static CallObserver of(Method method, boolean retry) {
        CallObserver current = CURRENT.get();
        return current != null && current.observes(method, retry) ? current : NONE;
    }
}
