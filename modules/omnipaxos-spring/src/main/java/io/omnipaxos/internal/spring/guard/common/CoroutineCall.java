package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.internal.spring.async.Coroutines;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.async.RunningCoroutines;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.propagation.WorkContextElement;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationInterceptor;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.ThreadContextElement;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** A guarded call whose work is a coroutine. It ends only when that has completed, even if it was cancelled. Loaded only for such a call. */
final class CoroutineCall implements GuardedCall {

    /** For this long, the caller waits too, so that its next call does not find the lock taken by work that is about to stop. */
    private static final long PATIENCE_MILLIS = 500;

    private final GuardedCall call;
    private final ProxyMethodInvocation invocation;
    private final Execution execution;
    private final CoroutineContext ofCaller;
    private final RunningCoroutines running;
    private final AtomicBoolean ending = new AtomicBoolean();

    CoroutineCall(GuardedCall call, ProxyMethodInvocation invocation, Execution execution, ContextView subscriber) {
        this.call = call;
        this.invocation = invocation;
        this.execution = execution;
        this.ofCaller = contextOfCaller(invocation, execution, subscriber);
        this.running = new RunningCoroutines(ofCaller);
    }

    /** Returns the chain in the context of an unconfined caller, or null for a caller with a dispatcher. */
    static @Nullable CallChain chainIfUnconfined(
            ProxyMethodInvocation invocation, Execution execution, ContextView subscriber) {
        CoroutineContext context = contextOfCaller(invocation, execution, subscriber);
        ContinuationInterceptor dispatcher = context.get(ContinuationInterceptor.Key);
        if (dispatcher != null && !dispatcher.equals(Dispatchers.getUnconfined())) {
            return null;
        }
        ChainElement own = context.get(ChainElement.KEY);
        return own == null ? CallChain.EMPTY : own.chain;
    }

    private static CoroutineContext contextOfCaller(
            ProxyMethodInvocation invocation, Execution execution, ContextView subscriber) {
        return execution == Execution.FLOW
                ? Coroutines.contextOf(subscriber)
                : caller(invocation).getContext();
    }

    private static Continuation<?> caller(ProxyMethodInvocation invocation) {
        @Nullable Object[] arguments = invocation.getArguments();
        return (Continuation<?>) Objects.requireNonNull(arguments[arguments.length - 1]);
    }

    /** Calls the method, and returns its work as a publisher unless advice has produced a value. */
    @Nullable
    Object proceed(WorkContext work, CallChain chain) throws Throwable {
        CoroutineContext context = ofCaller.plus(new WorkContextElement(work))
                .plus(new ChainElement(chain))
                .plus(running);
        if (execution == Execution.FLOW) {
            return Coroutines.in(
                    context, Coroutines.asFlux(invocation.invocableClone().proceed()));
        }
        // Spring AOP starts the function in the context of its last argument.
        @Nullable Object[] arguments = invocation.getArguments().clone();
        arguments[arguments.length - 1] = new InContext(caller(invocation), context);
        Object result = invocation.invocableClone(arguments).proceed();
        return result instanceof Publisher<?> function ? Coroutines.in(context, function) : result;
    }

    @Override
    public CompletableFuture<?> end(@Nullable Throwable failure) {
        if (!ending.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(true);
        }
        RunningSteps steps = call.steps();
        // A step that is still subscribing, as after the begin of a transaction, passes the cancellation on only at its
        // end.
        CompletableFuture<?> stopped = steps != null && failure instanceof CancellationException
                ? running.close().thenCompose(done -> steps.close(true)).thenCompose(idle -> running.close())
                : running.close();
        CompletableFuture<Boolean> ended =
                stopped.thenCompose(done -> call.end(failure).thenApply(released -> true));
        if (stopped.isDone()) {
            return ended;
        }
        // Neither the JDK's timer thread nor that of the coroutine may run the caller.
        return stopped.thenApply(done -> true)
                .completeOnTimeout(false, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .thenComposeAsync(
                        inTime -> inTime ? ended : CompletableFuture.completedFuture(false),
                        Schedulers.boundedElastic()::schedule);
    }

    @Override
    public Admission.Scope bind() {
        return call.bind();
    }

    @Override
    public void onInterrupt(Consumer<RuntimeException> action) {
        call.onInterrupt(action);
    }

    @Override
    public CompletableFuture<?> decision() {
        return call.decision();
    }

    @Override
    public void verifyResult() {
        call.verifyResult();
    }

    @Override
    public @Nullable RunningSteps steps() {
        return call.steps();
    }

    @Override
    public boolean cancel() {
        return call.cancel();
    }

    /** Lets a coroutine make blocking reentrant calls on any dispatcher. */
    private static final class ChainElement extends AbstractCoroutineContextElement
            implements ThreadContextElement<Admission.Scope> {

        private static final CoroutineContext.Key<ChainElement> KEY = new CoroutineContext.Key<>() {};

        private final CallChain chain;

        ChainElement(CallChain chain) {
            super(KEY);
            this.chain = new CallChain(chain.calls(), true);
        }

        @Override
        public Admission.Scope updateThreadContext(CoroutineContext context) {
            return chain.bind();
        }

        @Override
        public void restoreThreadContext(CoroutineContext context, Admission.Scope scope) {
            scope.close();
        }
    }

    private record InContext(Continuation<?> caller, CoroutineContext context) implements Continuation<Object> {

        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object result) {
            caller.resumeWith(result);
        }
    }
}
