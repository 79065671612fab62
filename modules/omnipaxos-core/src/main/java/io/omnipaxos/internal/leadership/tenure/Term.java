package io.omnipaxos.internal.leadership.tenure;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    private volatile Supplier<CompletableFuture<?>> drain = () -> CompletableFuture.completedFuture(null);

    /** Completes once the steps that were deferred within this term have run. Guarded by the queue. */
    CompletableFuture<?> deferredSteps = CompletableFuture.completedFuture(null);

    final long number;
    private final @Nullable TermEnds ends;

    Term(long number, @Nullable TermEnds ends) {
        this.number = number;
        this.ends = ends;
    }

    /** Runs an action, which must not block, when the leadership ends, is suspended or begins a handover. */
    public void onEnd(Runnable action) {
        var _ = ended.thenRun(action);
    }

    /** Runs an action, which must not block, if the revoked callbacks wait for an earlier callback, unless the tenure has already resumed. */
    public void onDelayedRevocation(Runnable action) {
        var _ = delayed.thenRun(action);
    }

    /** Passes the next term to an action, which must not block, if the tenure has resumed and its callbacks wait for an overdue one. */
    public void onDelayedResumption(Consumer<Term> action) {
        var _ = resumed.thenAccept(action);
    }

    /**
     * Waits for the work that is running after the end of the term. If a handover times out, or another token has waited for the drain
     * timeout, that work is cut short instead. Complete the result to stop waiting.
     */
    public CompletableFuture<?> drain() {
        return drain.get();
    }

    void drainWith(Supplier<CompletableFuture<?>> work) {
        drain = work;
    }

    /** Ends the term after a delay, so that another node or a new token continues. */
    public void giveUp(Duration delay) {
        if (ends != null) {
            ends.giveUp(this, delay);
        }
    }

    /** Continues with a new token as soon as no job or call is running. */
    public void renewWhenIdle() {
        if (ends != null) {
            ends.renewWhenIdle(this);
        }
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
