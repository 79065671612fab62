package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.coordination.grant.GrantedLock;
import io.omnipaxos.internal.leadership.admission.Nesting;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.call.FencedMethod;
import io.omnipaxos.internal.spring.guard.common.CallChain;
import io.omnipaxos.internal.spring.guard.common.GuardedCall;
import io.omnipaxos.internal.spring.guard.common.MethodEntry;
import io.omnipaxos.internal.spring.guard.common.ReactiveCall;
import io.omnipaxos.internal.spring.observation.ExclusiveObserver;
import io.omnipaxos.internal.spring.transaction.ReadChecks;
import io.omnipaxos.internal.support.concurrent.Confinement;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.LockTakenException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;

/** Runs an exclusive method under its lock, or responds as the annotation says. */
@SuppressWarnings("try")
public final class ExclusiveInterceptor implements MethodInterceptor {

    private static final Logger LOGGER = LoggerFactory.getLogger(ExclusiveInterceptor.class);

    /** The least wait of a task that a holder of the same key has submitted after its commit, and so just before its release. */
    private static final Duration WAIT_FOR_SUBMITTER = Duration.ofSeconds(10);

    /** The least wait behind a call of this node that was cancelled. Its caller has continued already, and may be the one who asks. */
    private static final Duration WAIT_FOR_CANCELLED = Duration.ofSeconds(1);

    private static final String TRANSACTION_ADVICE =
            "org.springframework.transaction.interceptor.TransactionInterceptor";

    private final Function<MethodInvocation, ExclusiveMethod> methods;
    private final Supplier<FencedLocks> locks;
    private final Supplier<CallFencing> fencing;
    private final Supplier<ExclusiveObserver> observer;
    private final Map<String, ExclusiveCall> cancelledCalls = new ConcurrentHashMap<>();

    public ExclusiveInterceptor(
            Function<MethodInvocation, ExclusiveMethod> methods,
            Supplier<FencedLocks> locks,
            Supplier<CallFencing> fencing,
            Supplier<ExclusiveObserver> observer) {
        this.methods = methods;
        this.locks = locks;
        this.fencing = fencing;
        this.observer = observer;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        ExclusiveMethod method = methods.apply(invocation);
        if (method.execution() != Execution.IMMEDIATE) {
            return new ReactiveCall(
                            (ProxyMethodInvocation) invocation,
                            method.execution(),
                            () -> new Request(method, invocation).send())
                    .result();
        }
        ExclusiveCall call = new Request(method, invocation).await();
        return call == null ? method.resultOfSkip() : proceed(invocation, call);
    }

    /** The check next to the method. It is inside the transaction, which a lost lock therefore rolls back, and inside retries. */
    public MethodInterceptor nextToMethod() {
        return invocation -> {
            ExclusiveMethod method = methods.apply(invocation);
            if (method.execution() != Execution.IMMEDIATE) {
                return ReactiveResults.verified(invocation.proceed(), method);
            }
            ExclusiveCall call = ExclusiveCall.innermost(CallChain.current(), each -> each.isOf(method));
            if (call == null) {
                return invocation.proceed();
            }
            call.beginAttempt();
            // Only now, because the method may have begun a transaction of its own.
            call.reads().refuseSnapshots();
            MethodEntry.precedeWith(call.reads()::updateEntities, invocation);
            // The leader check of a retry has bound its own token.
            try (Admission.Scope _ = GrantedLock.bindTokenOf(call.lock())) {
                Object result;
                try {
                    result = invocation.proceed();
                } catch (Exception failure) {
                    throw call.failureOf(failure);
                }
                if (isPending(result)) {
                    call.verifyHeld();
                } else {
                    call.verifyResult();
                }
                return result;
            }
        };
    }

    private static boolean isPending(@Nullable Object result) {
        return result instanceof CompletionStage<?>
                && !(result instanceof CompletableFuture<?> future && future.isDone());
    }

    private @Nullable Object proceed(MethodInvocation invocation, ExclusiveCall call) throws Throwable {
        Object result;
        try (Admission.Scope _ = call.bind()) {
            result = fencing.get()
                    .proceedWithOwnLock(
                            invocation, call.lock(), () -> call.isOnlyUser() && isNextToTransaction(invocation));
            if (!(result instanceof CompletionStage)) {
                call.verifyResult();
            }
        } catch (Throwable failure) {
            call.close(failure);
            throw failure;
        }
        if (result instanceof CompletionStage<?> stage) {
            CompletableFuture<?> released = endAfter(stage, call);
            return invocation.getMethod().getReturnType().isInstance(released) ? released : stage;
        }
        call.close(null);
        return result;
    }

    /** Other advice between the lock and the transaction would run after the commit, and expects the lock to be held. */
    private boolean isNextToTransaction(MethodInvocation invocation) {
        if (!(invocation instanceof ProxyMethodInvocation call && call.getProxy() instanceof Advised proxy)) {
            return false;
        }
        Advisor[] chain = proxy.getAdvisors();
        boolean follows = false;
        for (int index = 0; index < chain.length; index++) {
            if (chain[index].getAdvice().getClass().getName().equals(TRANSACTION_ADVICE)) {
                if (follows || index == 0 || !equals(chain[index - 1].getAdvice())) {
                    return false;
                }
                follows = true;
            }
        }
        return follows;
    }

    /** The result completes after the release, so that a call which follows it does not find the lock taken. */
    private static CompletableFuture<?> endAfter(CompletionStage<?> stage, ExclusiveCall call) {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        stage.whenComplete((value, thrown) -> failureOfResult(call, thrown).thenAccept(failure -> {
            var _ = call.end(failure).thenRun(() -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }));
        return result;
    }

    private static CompletionStage<@Nullable Throwable> failureOfResult(
            ExclusiveCall call, @Nullable Throwable thrown) {
        return thrown == null
                ? call.decision().<@Nullable Throwable>thenApply(decided -> failureOfResult(call))
                : CompletableFuture.<@Nullable Throwable>completedFuture(thrown);
    }

    private static @Nullable Throwable failureOfResult(ExclusiveCall call) {
        try {
            call.verifyResult();
            return null;
        } catch (LockLostException lost) {
            return lost;
        }
    }

    /** The request of one call, or of one subscription, for its lock. */
    private final class Request {

        private final ExclusiveMethod method;
        private final MethodInvocation invocation;
        private final String key;
        private final FencedLocks source = locks.get();
        private final FencedLocks lender;
        private final Duration waitFor;
        private final ExclusiveObserver.Call observed;
        private final ReadChecks reads = new ReadChecks();

        Request(ExclusiveMethod method, MethodInvocation invocation) {
            this.method = method;
            this.invocation = invocation;
            this.key = method.key(invocation.getArguments());
            ExclusiveCall enclosing = ExclusiveCall.innermost(CallChain.current(), call -> call.has(source, key));
            this.lender = enclosing == null ? source : enclosing.forNestedCalls();
            boolean followsHolder = Confinement.wasWithheld(value -> key.equals(Nesting.lockKey(value)));
            Duration least = followsHolder
                    ? WAIT_FOR_SUBMITTER
                    : cancelledCalls.containsKey(key) ? WAIT_FOR_CANCELLED : Duration.ZERO;
            this.waitFor = method.waitFor().compareTo(least) < 0 ? least : method.waitFor();
            this.observed = observer.get().start(method.name());
        }

        /** Returns null if the call is skipped, and throws if it is rejected. */
        @Nullable
        ExclusiveCall await() {
            Optional<FencedLock> lock;
            try (Admission.Scope _ = reads.defer()) {
                lock = lender.tryLock(key, waitFor);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw failed(new LockException(
                        LockException.Reason.UNAVAILABLE,
                        method + " was interrupted while it waited for lock '" + key + "'",
                        interrupted));
            } catch (RuntimeException failure) {
                throw failed(failure);
            }
            return enter(lock);
        }

        /** As {@link #await()}, without blocking. Cancelling the future withdraws the request. */
        CompletableFuture<@Nullable GuardedCall> send() {
            CompletableFuture<Optional<FencedLock>> request;
            // The work belongs to other threads than the caller's session and transaction, so the checks never run.
            try (Admission.Scope _ = reads.defer()) {
                request = lender.acquire(key, waitFor);
            } catch (RuntimeException failure) {
                throw failed(failure);
            }
            CompletableFuture<@Nullable GuardedCall> result = new CompletableFuture<>();
            var _ = result.whenComplete((call, failure) -> request.cancel(false));
            var _ = request.whenComplete((lock, failure) -> {
                if (failure != null) {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
                    observed.notAcquired(cause == null ? failure : cause);
                    result.completeExceptionally(failure);
                } else {
                    deliver(lock, result);
                }
            });
            return result;
        }

        private void deliver(Optional<FencedLock> lock, CompletableFuture<@Nullable GuardedCall> result) {
            try {
                ExclusiveCall call = enter(lock);
                if (!result.complete(call) && call != null) {
                    var _ = call.end(new CancellationException());
                }
            } catch (RuntimeException rejected) {
                result.completeExceptionally(rejected);
            }
        }

        private RuntimeException failed(RuntimeException failure) {
            observed.notAcquired(failure);
            return failure instanceof IllegalArgumentException ? method.unusableKey(failure) : failure;
        }

        private @Nullable ExclusiveCall enter(Optional<FencedLock> lock) {
            if (lock.isPresent()) {
                observed.acquired();
                return new ExclusiveCall(
                        method,
                        lock.get(),
                        source,
                        observed,
                        reads,
                        cancelledCalls,
                        held -> fencing.get().ofLock(FencedMethod.of(invocation), held));
            }
            observed.notAcquired(null);
            if (method.skips()) {
                LOGGER.debug("Skipped {}: lock '{}' is taken", method, key);
                return null;
            }
            String waited = waitFor.isZero() ? "" : " after " + waitFor.toMillis() + " ms";
            throw new LockTakenException(key, method + " did not run: lock '" + key + "' is taken" + waited);
        }
    }
}
