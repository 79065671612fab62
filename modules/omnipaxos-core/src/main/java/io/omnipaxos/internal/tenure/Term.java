package io.omnipaxos.internal.tenure;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The notifications of a leadership up to and including one revocation. A tenure that resumes has several terms. Its end is signalled
 * without passing through the {@link CallbackQueue}, so no callback can delay it. Thread-safe.
 */
public final class Term {

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> delayed = new CompletableFuture<>();
    private final CompletableFuture<Term> resumed = new CompletableFuture<>();

    /** For each receiver with an elected step, whether any has begun. Guarded by the queue. */
    private final IdentityHashMap<Object, Boolean> elected = new IdentityHashMap<>(2);

    /** The same for registrations, of which any number can be closed during a term. */
    private final Map<Object, Boolean> electedRegistrations = new WeakHashMap<>(2);

    private volatile boolean cancelled;
    private volatile CompletableFuture<?> drained = CompletableFuture.completedFuture(null);

    Term() {}

    /** Runs an action, which must not block, when the leadership ends, is suspended or begins a handover. */
    public void onEnd(Runnable action) {
        CompletableFuture<Void> unused = ended.thenRun(action);
    }

    /** Runs an action, which must not block, if the revoked callbacks wait for an earlier callback, unless the tenure has already resumed. */
    public void onDelayedRevocation(Runnable action) {
        CompletableFuture<Void> unused = delayed.thenRun(action);
    }

    /** Passes the next term to an action, which must not block, if the tenure has resumed and its callbacks wait for an overdue one. */
    public void onDelayedResumption(Consumer<Term> action) {
        CompletableFuture<Void> unused = resumed.thenAccept(action);
    }

    /** Completes once the work that the term's handover waits for has ended, or the lease is lost. Complete outside a handover. */
    public CompletableFuture<?> drained() {
        return drained.copy();
    }

    void drainUntil(CompletableFuture<?> end) {
        drained = end;
    }

    public boolean hasEnded() {
        return ended.isDone();
    }

    /** Returns whether an overdue callback was interrupted, after which nothing more should be started. */
    public boolean isCancelled() {
        return cancelled;
    }

    void end() {
        ended.complete(null);
    }

    void revocationIsDelayed() {
        delayed.complete(null);
    }

    void resumeAs(Term next) {
        resumed.complete(next);
    }

    void cancel() {
        cancelled = true;
    }

    /**
     * Returns whether a step runs. An elected step that an overdue callback has delayed beyond the end would start work on a follower,
     * so it is skipped, and with it the revoked steps of a receiver that was never elected.
     */
    boolean begin(CallbackStep step, boolean postponed) {
        Map<Object, Boolean> begun = step.receiver() instanceof Listeners.Entry ? electedRegistrations : elected;
        return switch (step.kind()) {
            case ELECTED -> {
                boolean runs = !cancelled && !(postponed && hasEnded());
                begun.merge(step.receiver(), runs, Boolean::logicalOr);
                yield runs;
            }
            case REVOKED -> begun.getOrDefault(step.receiver(), true);
            case CLEANUP, OTHER -> true;
        };
    }
}
