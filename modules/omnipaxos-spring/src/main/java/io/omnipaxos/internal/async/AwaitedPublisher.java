package io.omnipaxos.internal.async;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.propagation.WorkContextAccessor;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.scheduler.Schedulers;

/** Makes a publisher behave like a blocking call: it has the thread's tokens, and an interrupt cancels it. Loaded only with Reactor. */
public final class AwaitedPublisher {

    private AwaitedPublisher() {}

    /** Without this, an operator that runs on another thread would write without a token. */
    public static void enableContextPropagation() {
        Hooks.enableAutomaticContextPropagation();
    }

    public static boolean hasContextPropagation() {
        return Hooks.isAutomaticContextPropagationEnabled();
    }

    /** Subscribes on another thread, because a source that never returns from its subscription could not be cancelled. */
    public static void awaitResult(@Nullable Object result) throws Throwable {
        Publisher<?> publisher =
                (Publisher<?>) Objects.requireNonNull(result, "the method returned null instead of a publisher");
        await(work -> Flux.from(publisher).subscribeOn(Schedulers.boundedElastic()));
    }

    /** @throws InterruptedException once the publisher has been cancelled */
    @SuppressWarnings("try")
    static void await(Function<WorkContext, Publisher<?>> source) throws Throwable {
        CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
        Disposable.Swap subscription = Disposables.swap();
        Runnable cancellation = () -> {
            subscription.dispose();
            outcome.complete(new InterruptedException());
        };
        Throwable failure;
        try (Admission.Scope scope = AsyncUnits.delegate(cancellation)) {
            WorkContext work = WorkContext.current();
            subscription.update(Flux.from(source.apply(work))
                    .contextWrite(context -> context.put(WorkContextAccessor.KEY, work))
                    .subscribe(value -> {}, outcome::complete, () -> outcome.complete(null)));
            failure = outcome.get();
        } finally {
            subscription.dispose();
        }
        if (failure != null) {
            throw failure;
        }
    }
}
