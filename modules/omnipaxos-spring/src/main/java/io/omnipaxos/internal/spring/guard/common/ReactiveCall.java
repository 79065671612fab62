package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.internal.spring.async.Coroutines;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.propagation.WorkContextAccessor;
import io.omnipaxos.internal.spring.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.springframework.aop.ProxyMethodInvocation;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.SignalType;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * A call of a reactive or suspending method under a guard. Each subscription is let in, invokes the method, and ends when it
 * terminates or is cancelled. A {@link CoroutineCall} then waits for its coroutine. Loaded only if such a method exists.
 */
@SuppressWarnings("try")
public final class ReactiveCall {

    private final ProxyMethodInvocation invocation;
    private final Execution execution;
    private final Supplier<CompletableFuture<@Nullable GuardedCall>> guard;
    private final WorkContext ofCaller = WorkContext.current();
    private final CallChain chainOfCaller = CallChain.current();

    /** @param guard completes with null to skip a subscription, and throws or fails to reject it */
    public ReactiveCall(
            ProxyMethodInvocation invocation,
            Execution execution,
            Supplier<CompletableFuture<@Nullable GuardedCall>> guard) {
        this.invocation = invocation;
        this.execution = execution;
        this.guard = guard;
    }

    public Object result() {
        Flux<Object> guarded = Flux.deferContextual(this::subscribed);
        return switch (execution) {
            case FLUX -> guarded;
            case FLOW -> Coroutines.asFlow(guarded);
            default -> guarded.singleOrEmpty();
        };
    }

    /** Defers a step that would block while the call's lock is suspended. */
    public static Flux<Object> whenDecided(GuardedCall call, Supplier<Publisher<Object>> step) {
        return Flux.defer(() -> {
            CompletableFuture<?> decision = call.decision();
            return decision.isDone()
                    ? step.get()
                    : Mono.fromFuture(decision, true).thenMany(Flux.defer(step));
        });
    }

    public static CallChain chainOf(ContextView subscriber) {
        return subscriber.<CallChain>getOrEmpty(CallChain.class).orElse(CallChain.EMPTY);
    }

    private Flux<Object> subscribed(ContextView subscriber) {
        Surrounding surrounding = new Surrounding(
                ofCaller.plus(WorkContext.current())
                        .plus(subscriber
                                .<WorkContext>getOrEmpty(WorkContextAccessor.KEY)
                                .orElse(WorkContext.empty())),
                chainOfCaller(subscriber).plus(chainOf(subscriber)),
                subscriber);
        try (Admission.Scope _ = surrounding.bind()) {
            CompletableFuture<@Nullable GuardedCall> entry = guard.get();
            if (entry.isDone() && !entry.isCompletedExceptionally()) {
                GuardedCall call = entry.join();
                return call == null ? Flux.empty() : run(call, surrounding);
            }
            return signalIn(surrounding, runAfter(entry, surrounding));
        }
    }

    /**
     * An unconfined coroutine resumes on the thread that wakes it, which may be inside the very lock that it is about to request. So
     * the chain of the thread counts only if the caller cannot be such a coroutine.
     */
    private CallChain chainOfCaller(ContextView subscriber) {
        CallChain ofThread = chainOfCaller.plus(CallChain.current());
        if (execution.isCoroutine()) {
            return Objects.requireNonNullElse(
                    CoroutineCall.chainIfUnconfined(invocation, execution, subscriber), ofThread);
        }
        // Only block() and its like capture the thread's context without bringing a chain.
        boolean blocks = subscriber.hasKey(WorkContextAccessor.KEY) && !subscriber.hasKey(CallChain.class);
        return (chainOfCaller.ofCoroutine() || ofThread.ofCoroutine()) && !blocks ? CallChain.EMPTY : ofThread;
    }

    private Flux<Object> runAfter(CompletableFuture<@Nullable GuardedCall> entry, Surrounding surrounding) {
        // Decides between the start of the work and a cancellation, so that one of them ends the call.
        AtomicBoolean claimed = new AtomicBoolean();
        // The thread that completes the entry belongs to the node, or to the previous holder.
        return Mono.<GuardedCall>fromFuture(entry, true)
                .publishOn(Schedulers.boundedElastic())
                .flatMapMany(call -> claimed.compareAndSet(false, true) ? run(call, surrounding) : Flux.empty())
                .doFinally(signal -> {
                    entry.cancel(false);
                    var _ = entry.thenAccept(call -> {
                        if (call != null && claimed.compareAndSet(false, true)) {
                            cancel(call);
                        }
                    });
                });
    }

    private Flux<Object> run(GuardedCall admitted, Surrounding surrounding) {
        if (CurrentTransaction.SUPPORTED) {
            SubscriberTransaction.join(admitted, surrounding.subscriber());
        }
        GuardedCall call = execution.isCoroutine()
                ? new CoroutineCall(admitted, invocation, execution, surrounding.subscriber())
                : admitted;
        Flux<Object> work = untilInterrupted(invoke(call, surrounding), call)
                .concatWith(whenDecided(call, () -> Mono.fromRunnable(call::verifyResult)));
        // An unconfined caller would be queued on the function's thread, and resume there in the function's context.
        Flux<Object> signals = execution.isCoroutine() ? work.publishOn(Schedulers.boundedElastic()) : work;
        return signalIn(surrounding, signals)
                .onErrorResume(failure -> end(call, failure, surrounding).concatWith(Mono.error(failure)))
                .concatWith(Flux.defer(() -> end(call, null, surrounding)))
                .doFinally(signal -> {
                    if (signal == SignalType.CANCEL) {
                        cancel(call);
                    }
                })
                .hide()
                .transform(Operators.<Object, Object>lift((source, actual) -> new Cancellation(actual, call)))
                .hide();
    }

    private static Flux<Object> end(GuardedCall call, @Nullable Throwable failure, Surrounding surrounding) {
        CompletableFuture<?> ended = call.end(failure);
        return ended.isDone()
                ? Flux.empty()
                : signalIn(surrounding, Mono.fromFuture(ended, true).thenMany(Flux.empty()));
    }

    private static void cancel(GuardedCall call) {
        var _ = call.end(new CancellationException());
    }

    private Flux<Object> invoke(GuardedCall call, Surrounding surrounding) {
        try (Admission.Scope _ = surrounding.bind();
                Admission.Scope _ = call.bind()) {
            CallChain chain = CallChain.current();
            WorkContext work = chain.forOperators();
            Object result = execution.isCoroutine()
                    ? ((CoroutineCall) call).proceed(work, chain)
                    : invocation.invocableClone().proceed();
            Flux<Object> flux = result instanceof Publisher<?> publisher
                    ? Flux.from(publisher)
                    : Mono.justOrEmpty(result).flux();
            RunningSteps steps = call.steps();
            return (steps == null ? flux : new ReactorSteps(flux, steps))
                    .contextWrite(context ->
                            context.put(WorkContextAccessor.KEY, work).put(CallChain.class, chain));
        } catch (Throwable failure) {
            return Flux.error(failure);
        }
    }

    /** Cancels the work and signals an error, because a truncated result must not look complete. */
    private static Flux<Object> untilInterrupted(Flux<Object> work, GuardedCall call) {
        Sinks.One<RuntimeException> interrupt = Sinks.one();
        AtomicReference<@Nullable RuntimeException> cancelled = new AtomicReference<>();
        call.onInterrupt(interrupt::tryEmitValue);
        // Cancellation runs application code, which must stay off the node's thread.
        Mono<RuntimeException> cancellation =
                interrupt.asMono().publishOn(Schedulers.boundedElastic()).doOnNext(cancelled::set);
        return work.takeUntilOther(cancellation).concatWith(Mono.defer(() -> {
            RuntimeException failure = cancelled.get();
            return failure == null ? Mono.empty() : Mono.error(failure);
        }));
    }

    /** The subscriber often continues on a thread of the work, and must not inherit its token. */
    private static Flux<Object> signalIn(Surrounding surrounding, Flux<Object> signals) {
        return signals.hide()
                .transform(Operators.<Object, Object>lift((source, actual) -> new Downstream(actual, surrounding)))
                .hide();
    }

    /** What the subscriber has, outside the guard. */
    private record Surrounding(WorkContext work, CallChain chain, ContextView subscriber) {

        Admission.Scope bind() {
            Admission.Scope tokens = work.bind();
            Admission.Scope calls = chain.bind();
            return () -> {
                calls.close();
                tokens.close();
            };
        }

        void run(Runnable signal) {
            try (Admission.Scope _ = bind()) {
                signal.run();
            }
        }
    }

    /** Lets work that is committing run to its end, because a cancellation would release its lock without stopping the commit. */
    private static final class Cancellation implements CoreSubscriber<Object> {

        private final CoreSubscriber<? super Object> actual;
        private final GuardedCall call;

        private volatile boolean cancelled;

        Cancellation(CoreSubscriber<? super Object> actual, GuardedCall call) {
            this.actual = actual;
            this.call = call;
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription work) {
            actual.onSubscribe(new Subscription() {
                @Override
                public void request(long count) {
                    RunningSteps steps = call.steps();
                    if (steps == null) {
                        work.request(count);
                    } else {
                        steps.run(() -> work.request(count), false);
                    }
                }

                @Override
                public void cancel() {
                    if (call.cancel()) {
                        work.cancel();
                    } else {
                        cancelled = true;
                        work.request(Long.MAX_VALUE);
                    }
                }
            });
        }

        @Override
        public void onNext(Object value) {
            if (cancelled) {
                Operators.onDiscard(value, currentContext());
            } else {
                actual.onNext(value);
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (cancelled) {
                Operators.onErrorDropped(failure, currentContext());
            } else {
                actual.onError(failure);
            }
        }

        @Override
        public void onComplete() {
            if (!cancelled) {
                actual.onComplete();
            }
        }
    }

    private record Downstream(CoreSubscriber<? super Object> actual, Surrounding context)
            implements CoreSubscriber<Object> {

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            actual.onSubscribe(subscription);
        }

        @Override
        public void onNext(Object value) {
            context.run(() -> actual.onNext(value));
        }

        @Override
        public void onError(Throwable failure) {
            context.run(() -> actual.onError(failure));
        }

        @Override
        public void onComplete() {
            context.run(actual::onComplete);
        }
    }
}
