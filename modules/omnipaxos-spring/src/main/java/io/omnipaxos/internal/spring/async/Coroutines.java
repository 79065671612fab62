package io.omnipaxos.internal.spring.async;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import kotlinx.coroutines.reactor.ReactorFlowKt;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.KotlinDetector;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Converts between coroutines and publishers. The coroutine context travels in Reactor's context, because advice such as a
 * transaction keeps only that. Loaded only if {@link Execution#COROUTINES_PRESENT}.
 */
public final class Coroutines {

    /** Stands for an element of a {@code Flow} that is null, which a publisher cannot emit. */
    private static final Object NULL = new Object();

    private Coroutines() {}

    /** Returns the context of the coroutine that has subscribed. */
    public static CoroutineContext contextOf(ContextView subscriber) {
        return subscriber.<CoroutineContext>getOrEmpty(CoroutineContext.class).orElse(EmptyCoroutineContext.INSTANCE);
    }

    /** Subscribes to a publisher on behalf of a coroutine with this context. */
    public static Flux<Object> in(CoroutineContext context, Publisher<?> work) {
        return Flux.<Object>from(work)
                .contextWrite(view -> view.put(CoroutineContext.class, context.minusKey(Job.Key)));
    }

    /** Returns a {@code Flow} that passes the context of its collector to the publisher. */
    public static Object asFlow(Flux<Object> work) {
        Flow<Object> flow = (collector, continuation) ->
                unboxed(in(continuation.getContext(), work)).collect(collector, continuation);
        return flow;
    }

    /** Collects a {@code Flow} in the context of the coroutine that subscribes. */
    public static Flux<Object> asFlux(@Nullable Object flow) {
        Flow<?> source = (Flow<?>) Objects.requireNonNull(flow, "the method returned null instead of a Flow");
        Flow<Object> boxed = (collector, continuation) -> source.collect(
                (value, next) -> collector.emit(Objects.requireNonNullElse(value, NULL), next), continuation);
        return start(context -> ReactorFlowKt.asFlux(boxed, context));
    }

    /** Applies operators to a {@code Flow}. */
    public static Object transform(@Nullable Object flow, UnaryOperator<Flux<Object>> operators) {
        return unboxed(operators.apply(asFlux(flow)));
    }

    @SuppressWarnings("NullAway")
    private static Flow<Object> unboxed(Flux<Object> elements) {
        return (collector, continuation) -> ReactiveFlowKt.asFlow(elements)
                .collect((value, next) -> collector.emit(NULL.equals(value) ? null : value, next), continuation);
    }

    /** Ties the result of a method to the call that guards it. Applied next to the method, because advice may subscribe later. */
    public static @Nullable Object follow(Method method, @Nullable Object result) {
        if (result instanceof Flow<?> && Execution.of(method.getDeclaringClass(), method) == Execution.FLOW) {
            return transform(result, UnaryOperator.identity());
        }
        return result instanceof Mono<?> function && KotlinDetector.isSuspendingFunction(method)
                ? start(context -> function).singleOrEmpty()
                : result;
    }

    private static Flux<Object> start(Function<CoroutineContext, Publisher<?>> coroutine) {
        return Flux.deferContextual(subscriber -> {
            CoroutineContext context = contextOf(subscriber);
            return RunningCoroutines.start(context, coroutine.apply(context));
        });
    }
}
