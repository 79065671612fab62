package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.leadership.Admission;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A call that a guard has let in, until its work ends. Thread-safe. */
public interface GuardedCall {

    /** Binds what the work sees on its thread. */
    Admission.Scope bind();

    /** Registers an action that cancels the work. It receives the failure to report. */
    default void onInterrupt(Consumer<RuntimeException> action) {}

    /**
     * Declares that the work commits with its caller's transaction. Called before the work begins.
     *
     * @param afterCompletion registers an action with that transaction, and returns whether it could
     */
    default void joinTransaction(Object transaction, Predicate<Runnable> afterCompletion) {}

    /** Throws if the reactive transaction that the call has joined must not commit. Does not block. */
    default void verifyCommit() {}

    /** Completes once {@link #verifyResult} would not block. Never fails. */
    default CompletableFuture<?> decision() {
        return CompletableFuture.completedFuture(true);
    }

    /** Throws if the work has produced a result that its caller must not rely on. */
    default void verifyResult() {}

    /** Returns null unless the call must outlast its running steps. */
    default @Nullable RunningSteps steps() {
        return null;
    }

    /** The subscriber has cancelled. Returns false if the work must run to its end, because it may be committing. */
    default boolean cancel() {
        return true;
    }

    /**
     * Ends the call without blocking. Only the first call has an effect.
     *
     * @return completes when this call no longer keeps the next one out; never fails
     */
    CompletableFuture<?> end(@Nullable Throwable failure);
}
