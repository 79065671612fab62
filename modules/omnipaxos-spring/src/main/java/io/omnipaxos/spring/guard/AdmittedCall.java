package io.omnipaxos.spring.guard;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.concurrent.Daemons;
import io.omnipaxos.internal.guard.Continuation;
import io.omnipaxos.internal.guard.JobRun;
import io.omnipaxos.internal.tenure.work.WorkUnits;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** A leader-only call from its admission until its work ends. Thread-safe. */
final class AdmittedCall implements GuardedCall {

    private final Admission admission;
    private final CallObserver observer;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final @Nullable AsyncUnits task = AsyncUnits.current();
    private final ObjLongConsumer<Throwable> failures;
    private volatile @Nullable Runnable endOfUnit;
    private volatile Runnable onClose = () -> {};

    /** @param failures receives the work's failure and token while it is still admitted */
    AdmittedCall(Admission admission, CallObserver observer, ObjLongConsumer<Throwable> failures) {
        this.admission = admission;
        this.failures = failures;
        this.observer = observer;
    }

    /** Does the work on this thread. The call ends with it, or with the stage that it returns. */
    @SuppressWarnings("try")
    @Nullable
    Object proceed(Continuation work) throws Throwable {
        Object result;
        try (Admission.Scope scope = bind()) {
            endOfUnit = task == null ? null : task.begin(WorkUnits.Kind.CALL);
            result = work.proceed();
        } catch (Throwable failure) {
            close(failure);
            throw failure;
        }
        if (result instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> close(failure));
            cancelOnStop(stage);
        } else {
            close(null);
        }
        return result;
    }

    /**
     * Begins a reactive or suspending call. The result completes when it may run, and ends the call if it fails or is cancelled.
     *
     * @param prepared completes when the elected callbacks no longer delay the call
     */
    CompletableFuture<@Nullable GuardedCall> enterAfter(CompletableFuture<?> prepared) {
        endOfUnit = task == null ? null : task.tryBeginCall();
        CompletableFuture<?> ready =
                task == null || endOfUnit != null ? prepared : CompletableFuture.allOf(prepared, task.cancelled());
        CompletableFuture<@Nullable GuardedCall> entry = new CompletableFuture<>();
        CompletableFuture<?> unused = entry.whenComplete((admitted, failure) -> {
            if (failure != null) {
                prepared.cancel(false);
                close(failure);
            }
        });
        unused = ready.handle(
                (result, failure) -> failure == null ? entry.complete(this) : entry.completeExceptionally(failure));
        return entry;
    }

    /** Must be called before the work begins. */
    void onClose(Runnable action) {
        onClose = action;
    }

    Admission admission() {
        return admission;
    }

    @Override
    public Admission.Scope bind() {
        Admission.Scope admitted = admission.bind();
        if (task == null) {
            return admitted;
        }
        Admission.Scope inCall = task.enterCall();
        return () -> {
            inCall.close();
            admitted.close();
        };
    }

    @Override
    public void onInterrupt(Consumer<RuntimeException> action) {
        observer.onStop(action);
        admission.onInterrupt(() -> action.accept(new NotLeaderException(
                "leader-only work was cancelled, because the leadership with token " + admission.fencingToken()
                        + " has ended",
                null)));
    }

    @Override
    public CompletableFuture<?> end(@Nullable Throwable failure) {
        close(failure);
        return CompletableFuture.completedFuture(true);
    }

    /** Cancels the method's result if the caller stops the call. That runs application code, so it gets its own thread. */
    private void cancelOnStop(CompletionStage<?> result) {
        if (result instanceof Future<?> future) {
            observer.onStop(reason ->
                    Daemons.thread("omnipaxos-job-cancel", () -> cancel(future)).start());
        }
    }

    private static void cancel(Future<?> future) {
        try {
            future.cancel(true);
        } catch (UnsupportedOperationException minimalStage) {
            // The caller abandons work that does not stop.
        }
    }

    /** Returns the job's run if this is its own call. */
    @Nullable
    JobRun run() {
        return observer instanceof JobRun ofJob ? ofJob : null;
    }

    /** Only the first call has an effect. */
    private void close(@Nullable Throwable failure) {
        if (ended.compareAndSet(false, true)) {
            onClose.run();
            try (admission) {
                if (failure != null) {
                    failures.accept(failure, admission.fencingToken());
                }
            }
            observer.completed(failure);
            if (endOfUnit != null) {
                endOfUnit.run();
            }
        }
    }
}
