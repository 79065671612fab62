package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.coordination.grant.GrantedLock;
import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.call.TokenFencing;
import io.omnipaxos.internal.spring.guard.common.CallChain;
import io.omnipaxos.internal.spring.guard.common.GuardedCall;
import io.omnipaxos.internal.spring.guard.common.RunningSteps;
import io.omnipaxos.internal.spring.observation.ExclusiveObserver;
import io.omnipaxos.internal.spring.outcome.RunProgress;
import io.omnipaxos.internal.spring.transaction.ReadChecks;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.LockLostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An exclusive call from when it has its lock until its work ends. Thread-safe. */
final class ExclusiveCall implements GuardedCall, CallChain.Link {

    private static final Logger LOGGER = LoggerFactory.getLogger(ExclusiveCall.class);

    private final ExclusiveMethod method;
    private final FencedLock lock;
    private final FencedLocks source;
    private final SharedLock shared;
    private final ExclusiveObserver.Call observed;
    private final ReadChecks reads;
    private final @Nullable RunningSteps steps;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final Map<String, ExclusiveCall> cancelledCalls;
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private final Function<FencedLock, TokenFencing> fencing;

    private volatile TokenFencing fenced = TokenFencing.NONE;
    private volatile boolean resultVerified;

    /** Whether the call has stopped waiting for its suspended lock. */
    private volatile boolean gaveUp;

    private boolean committing;
    private boolean cancelled;

    /**
     * @param source the bean of the locks, which tells the nodes of one process apart
     * @param cancelledCalls has this call under its key from its cancellation until its lock is released
     * @param fencing asked for a reactive or suspending call. A blocking one is fenced around its invocation
     */
    ExclusiveCall(
            ExclusiveMethod method,
            FencedLock lock,
            FencedLocks source,
            ExclusiveObserver.Call observed,
            ReadChecks reads,
            Map<String, ExclusiveCall> cancelledCalls,
            Function<FencedLock, TokenFencing> fencing) {
        this.fencing = fencing;
        this.cancelledCalls = cancelledCalls;
        this.method = method;
        this.lock = lock;
        this.source = source;
        this.shared = new SharedLock(lock, source);
        this.observed = observed;
        this.reads = reads;
        this.steps = method.execution() == Execution.IMMEDIATE ? null : new RunningSteps();
    }

    static @Nullable ExclusiveCall innermost(CallChain chain, Predicate<ExclusiveCall> filter) {
        for (CallChain.Link link : chain.calls().reversed()) {
            if (link instanceof ExclusiveCall call && !call.hasEnded() && filter.test(call)) {
                return call;
            }
        }
        return null;
    }

    boolean isOf(ExclusiveMethod candidate) {
        return method.equals(candidate);
    }

    boolean has(FencedLocks locks, String key) {
        return source.equals(locks) && lock.key().equals(key);
    }

    @Override
    public boolean hasEnded() {
        return ended.get();
    }

    /** Returns whether neither an enclosing nor a nested call would keep the lock if this call ended now. */
    boolean isOnlyUser() {
        return !SharedLock.isLoan(lock) && !shared.isLent();
    }

    /** Where reentrant calls get the lock. */
    FencedLocks forNestedCalls() {
        return shared;
    }

    /** @throws LockLostException if the lock has ended */
    @Override
    public Admission.Scope bind() {
        if (isLost()) {
            throw lost();
        }
        if (steps != null) {
            fenced = fencing.apply(lock);
        }
        Admission.Scope token = fenced.bind(() -> GrantedLock.bindTokenOf(lock));
        Admission.Scope chain =
                CallChain.current().plus(new CallChain(List.of(this))).bind();
        Admission.Scope observation = observed.openScope();
        return () -> {
            observation.close();
            chain.close();
            token.close();
        };
    }

    @Override
    public @Nullable RunningSteps steps() {
        return steps;
    }

    ReadChecks reads() {
        return reads;
    }

    FencedLock lock() {
        return lock;
    }

    @Override
    public CompletableFuture<?> decision() {
        return resultVerified || gaveUp
                ? GuardedCall.super.decision()
                : Suspensions.decision(lock).thenAccept(this::giveUpUnless);
    }

    /** Precedes a reactive attempt, whose result is verified anew. */
    void forgetResult() {
        resultVerified = false;
    }

    /** Checks only once: after the first check, the method's transaction may have committed. */
    @Override
    public void verifyResult() {
        if (!resultVerified) {
            verifyHeld();
            resultVerified = true;
        }
    }

    /** Precedes each execution of the method, of which there are several if advice retries it. */
    void beginAttempt() {
        resultVerified = false;
        setCommitting(false);
        verifyHeld();
    }

    void verifyHeld() {
        if (!confirm()) {
            throw lost();
        }
    }

    private boolean confirm() {
        giveUpUnless(!gaveUp && Suspensions.confirm(lock));
        return !gaveUp;
    }

    private void giveUpUnless(boolean held) {
        if (!held) {
            gaveUp = true;
        }
    }

    private boolean isLost() {
        return gaveUp || lock.leaseState() == LeaseState.ENDED;
    }

    /** Returns what to throw for a failure of the method. Its own exception might let the transaction commit without the lock. */
    Throwable failureOf(Throwable thrown) {
        if (thrown instanceof LockLostException || thrown instanceof Error || confirm()) {
            return thrown;
        }
        LockLostException lost = lost();
        lost.addSuppressed(thrown);
        return lost;
    }

    private LockLostException lost() {
        return RunProgress.refuse(new LockLostException(
                lock.key(),
                method + " has lost lock '" + lock.key() + "', so another caller may have run at the same time"));
    }

    @Override
    public synchronized boolean cancel() {
        cancelled = true;
        noteLateRelease();
        return !committing;
    }

    private void noteLateRelease() {
        cancelledCalls.put(lock.key(), this);
        var _ = released.thenRun(() -> cancelledCalls.remove(lock.key(), this));
    }

    /** Follows the end of a reactive method, whose transaction may commit from now on. */
    void beginCommit() {
        setCommitting(true);
    }

    private synchronized void setCommitting(boolean value) {
        if (cancelled) {
            throw new CancellationException(method + " was cancelled");
        }
        committing = value;
    }

    /** After a cancellation or a failure, such as a timeout, the lock lasts until the running steps have ended. The caller does not wait for that. */
    @Override
    public CompletableFuture<?> end(@Nullable Throwable failure) {
        // The thread of any other failure has left its step's code, and continues with the caller's.
        CompletableFuture<?> idle =
                steps == null || failure == null ? null : steps.close(failure instanceof CancellationException);
        if (idle == null || idle.isDone()) {
            return release(failure);
        }
        noteLateRelease();
        var _ = idle.thenCompose(done -> release(failure));
        return CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<?> release(@Nullable Throwable failure) {
        if (ended.get()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<?> release = finish(failure) ? lock.release() : CompletableFuture.completedFuture(true);
        var _ = release.thenRun(() -> released.complete(true));
        return release;
    }

    /** As {@link #end}, and waits for the release. */
    void close(@Nullable Throwable failure) {
        if (finish(failure)) {
            lock.close();
        }
    }

    /** Returns whether the caller must release the lock. */
    private boolean finish(@Nullable Throwable failure) {
        if (!ended.compareAndSet(false, true)) {
            return false;
        }
        if (method.execution() != Execution.IMMEDIATE
                && failure instanceof CancellationException
                && lock instanceof GrantedLock granted) {
            granted.workCancelled();
        }
        fenced.end(false);
        boolean lost = isLost();
        if (lost) {
            LOGGER.warn(
                    "{} lost lock '{}' with token {} before it ended. Only fenced writes were protected from then on",
                    method,
                    lock.key(),
                    lock.fencingToken());
        }
        observed.ended(failure, lost);
        return shared.endOwner();
    }
}
