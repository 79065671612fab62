package io.omnipaxos.internal.spring.async;

import io.omnipaxos.internal.spring.propagation.WorkContextAccessor;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/** Makes a publisher behave like a blocking call: it has the thread's tokens, and an interrupt cancels it. Loaded only with Reactor. */
public final class AwaitedPublisher {

    /** Bounds the wait for a cancellation, whose own handlers may begin a unit of work. */
    private static final long CANCELLATION_MILLIS = 100;

    private AwaitedPublisher() {}

    /** Without this, an operator that runs on another thread would write without a token. */
    public static void enableContextPropagation() {
        Hooks.enableAutomaticContextPropagation();
    }

    public static boolean hasContextPropagation() {
        return Hooks.isAutomaticContextPropagationEnabled();
    }

    /**
     * Subscribes on a thread of its own, and waits for that too. A blocking source would keep the calling thread from cancelling it, and
     * would hold up the other work of a shared thread.
     */
    public static void awaitResult(@Nullable Object result) throws Throwable {
        Publisher<?> publisher =
                (Publisher<?>) Objects.requireNonNull(result, "the method returned null instead of a publisher");
        String name = Thread.currentThread().getName() + "-source";
        ExecutorService source = Executors.newSingleThreadExecutor(work -> new Thread(work, name));
        try {
            await(false, work -> Flux.from(publisher).subscribeOn(Schedulers.fromExecutorService(source)));
        } finally {
            CompletableFuture.runAsync(source::shutdown, source).join();
        }
    }

    /** @throws InterruptedException once the publisher has been cancelled */
    static void await(boolean coroutine, Function<WorkContext, Publisher<?>> source) throws Throwable {
        CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
        Disposable.Swap subscription = Disposables.swap();
        AtomicBoolean cancelling = new AtomicBoolean();
        Runnable cancellation = () -> {
            if (cancelling.compareAndSet(false, true)) {
                subscription.dispose();
                outcome.complete(new InterruptedException());
            } else if (!outcome.isDone()) {
                // The caller is about to begin a unit of work, which must find the task cancelled.
                outcome.copy()
                        .completeOnTimeout(null, CANCELLATION_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            }
        };
        Throwable failure;
        try (Admission.Scope _ = AsyncUnits.delegate(cancellation, outcome, coroutine)) {
            WorkContext work = WorkContext.current();
            subscription.update(Flux.from(source.apply(work))
                    .contextWrite(context -> context.put(WorkContextAccessor.KEY, work)
                            .put("reactor.onErrorDropped.local", (Consumer<Throwable>) AwaitedPublisher::dropError))
                    .subscribe(value -> {}, outcome::complete, () -> outcome.complete(null)));
            failure = outcome.get();
        } finally {
            cancellation.run();
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Reactor would log an error for each worker that a handover has stopped. */
    private static void dropError(Throwable failure) {
        if (!(failure instanceof AsyncUnits.TaskCancelledException)) {
            Operators.onErrorDropped(failure, Context.empty());
        }
    }
}
