package io.omnipaxos.internal.spring.guard.leaderonly;

import io.omnipaxos.internal.leadership.work.WorkUnits;
import io.omnipaxos.internal.spring.async.AsyncUnits;
import io.omnipaxos.internal.spring.call.Continuation;
import io.omnipaxos.internal.spring.call.JobRun;
import io.omnipaxos.internal.spring.call.TokenFencing;
import io.omnipaxos.internal.spring.guard.common.GuardedCall;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A leader-only call from its admission until its work, and its caller's transaction, have ended. Thread-safe. */
final class AdmittedCall implements GuardedCall {

    /** The transactions that a call already waits for. One for each leadership is enough, however many calls a loop makes. */
    private static final Set<List<Object>> JOINED = ConcurrentHashMap.newKeySet();

    private final Admission admission;
    private final CallObserver observer;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final @Nullable AsyncUnits task = AsyncUnits.current();
    private final Leadership leadership;
    private final JobCalls.@Nullable Turn turn;
    private final AtomicInteger openParts = new AtomicInteger(1);
    private volatile @Nullable Runnable endOfUnit;

    /** That of a reactive or suspending call. A blocking one is fenced around its invocation. */
    private volatile TokenFencing fencing = TokenFencing.NONE;

    /** @param turn null unless the method excludes its other calls */
    AdmittedCall(Leadership leadership, Admission admission, CallObserver observer, JobCalls.@Nullable Turn turn) {
        this.leadership = leadership;
        this.admission = admission;
        this.turn = turn;
        this.observer = observer;
    }

    /** Does the work on this thread. The call ends with it, or with the stage that it returns. */
    @Nullable
    Object proceed(Continuation work) throws Throwable {
        Object result;
        try (Admission.Scope _ = bind()) {

            if (CurrentTransaction.mayCommit()) {
                joinTransaction(
                        Thread.currentThread(), end -> CurrentTransaction.afterCompletion(committed -> end.run()));
            }
            endOfUnit = task == null ? null : task.begin(WorkUnits.Kind.CALL);
            result = work.proceed();
        } catch (Throwable failure) {
            close(failure);
            throw failure;
        }
        if (result instanceof CompletionStage<?> stage) {
            if (turn != null) {
                turn.leaveThread();
            }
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
     * @param callbacks completes when the elected callbacks no longer delay the call
     */
    CompletableFuture<@Nullable GuardedCall> enterAfter(CompletableFuture<?> callbacks, TokenFencing fenced) {
        fencing = fenced;
        CompletableFuture<?> prepared = turn == null ? callbacks : callbacks.thenCompose(returned -> turn.awaitAsync());
        endOfUnit = task == null ? null : task.tryBeginCall();
        CompletableFuture<?> ready =
                task == null || endOfUnit != null ? prepared : CompletableFuture.allOf(prepared, task.cancelled());
        CompletableFuture<@Nullable GuardedCall> entry = new CompletableFuture<>();
        var _ = entry.whenComplete((admitted, failure) -> {
            if (failure != null) {
                callbacks.cancel(false);
                close(failure);
            }
        });
        var _ = ready.handle(
                (result, failure) -> failure == null ? entry.complete(this) : entry.completeExceptionally(failure));
        return entry;
    }

    @Override
    public void joinTransaction(Object transaction, Predicate<Runnable> afterCompletion) {
        // The next call of a job's method must see what this one has written.
        List<Object> key =
                List.of(transaction, leadership, admission.fencingToken(), turn == null ? "" : turn.method());
        if (JOINED.add(key)) {
            openParts.incrementAndGet();
            Runnable end = () -> {
                JOINED.remove(key);
                closePart();
            };
            if (!afterCompletion.test(end)) {
                end.run();
            }
        }
    }

    @Override
    public void verifyCommit() {
        fencing.requireLease();
    }

    private void closePart() {
        if (openParts.decrementAndGet() == 0) {
            if (turn != null) {
                turn.end();
            }
            admission.close();
        }
    }

    Admission admission() {
        return admission;
    }

    @Override
    public Admission.Scope bind() {
        Admission.Scope admitted = fencing.bind(admission::bind);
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
            fencing.end(false);
            closePart();
            observer.completed(failure);
            if (endOfUnit != null) {
                endOfUnit.run();
            }
        }
    }
}
