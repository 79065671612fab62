package io.omnipaxos.spring.guard;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leader-only call from its admission until its work ends. Thread-safe. */
final class AdmittedCall implements GuardedCall {

    private final Admission admission;
    private final CallObserver observer;
    private final AtomicBoolean ended = new AtomicBoolean();

    AdmittedCall(Admission admission, CallObserver observer) {
        this.admission = admission;
        this.observer = observer;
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
    void cancelOnStop(CompletionStage<?> result) {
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

    CallObserver observer() {
        return observer;
    }

    /** Only the first call has an effect. */
    void close(@Nullable Throwable failure) {
        if (ended.compareAndSet(false, true)) {
            admission.close();
            observer.completed(failure);
        }
    }
}
