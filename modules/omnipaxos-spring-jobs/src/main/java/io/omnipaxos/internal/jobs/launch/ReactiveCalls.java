package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.runtime.RunCall;
import io.omnipaxos.internal.spring.guard.leaderonly.CallObserver;
import io.omnipaxos.internal.spring.propagation.WorkContextAccessor;
import io.omnipaxos.leadership.WorkContext;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Follows the call of a job through its subscription, which includes the back-off between retries. Loaded only with Reactor. */
final class ReactiveCalls {

    private ReactiveCalls() {}

    static @Nullable Object follow(@Nullable Object result, Method method) {
        if (result instanceof Mono<?> mono) {
            return subscriptions(mono.flux(), method).singleOrEmpty();
        }
        return result instanceof Flux<?> flux ? subscriptions(flux, method) : result;
    }

    private static <T> Flux<T> subscriptions(Flux<T> work, Method method) {
        return Flux.defer(() -> {
            if (!(CallObserver.of(method, false) instanceof RunCall call)) {
                return work;
            }
            Sinks.One<RuntimeException> stop = Sinks.one();
            AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
            // A retry subscribes again on another thread.
            WorkContext ofRun = WorkContext.current();
            call.subscribed();
            call.onStop(stop::tryEmitValue);
            // Cancellation runs application code, which must stay off the thread that stops the run.
            return work.contextWrite(context -> context.put(WorkContextAccessor.KEY, ofRun))
                    .takeUntilOther(stop.asMono().publishOn(Schedulers.boundedElastic()))
                    .doOnError(failure::set)
                    .onErrorComplete(call::isCancellation)
                    .doFinally(signal -> call.unsubscribed(failure.get()));
        });
    }
}
