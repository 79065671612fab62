package io.omnipaxos.spring.guard;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.guard.Continuation;
import io.omnipaxos.internal.guard.JobRun;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader-only call from its admission until its work ends. Thread-safe. */
final class AdmittedCall implements GuardedCall {

    private final Admission admission;
    private final CallObserver observer;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final @Nullable Runnable endOfUnit = AsyncUnits.begin();

    private AdmittedCall(Admission admission, CallObserver observer) {
        this.admission = admission;
        this.observer = observer;
    }

    /**
     * Returns null if the call is skipped. The observer learns of that, and of a rejection.
     *
     * @param admissions returns null to skip the call, and throws to reject it
     */
    static @Nullable AdmittedCall of(CallObserver observer, Supplier<@Nullable Admission> admissions) {
        Admission admission = null;
        try {
            admission = admissions.get();
            return admission == null ? null : new AdmittedCall(admission, observer);
        } finally {
            if (admission == null) {
                observer.refused();
            }
        }
    }

    /** Does the work on this thread. The call ends with it, or with the stage that it returns. */
    @SuppressWarnings("try")
    @Nullable
    Object proceed(Continuation work) throws Throwable {
        Object result;
        try (Admission.Scope scope = bind()) {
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

    Admission admission() {
        return admission;
    }

    @Override
    public Admission.Scope bind() {
        return admission.bind();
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
            observer.onStop(reason -> {
                Thread thread = new Thread(() -> cancel(future), "omnipaxos-job-cancel");
                thread.setDaemon(true);
                thread.start();
            });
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
            admission.close();
            observer.completed(failure);
            if (endOfUnit != null) {
                endOfUnit.run();
            }
        }
    }
}
