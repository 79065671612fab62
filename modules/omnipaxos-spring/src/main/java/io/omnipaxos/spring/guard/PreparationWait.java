package io.omnipaxos.spring.guard;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.async.Execution;
import io.omnipaxos.internal.concurrent.RequestThreads;
import io.omnipaxos.internal.concurrent.WorkUnits;
import io.omnipaxos.internal.preparation.Preparations;
import io.omnipaxos.internal.tenure.QuietChecks;
import io.omnipaxos.internal.token.AdmittedWork;
import io.omnipaxos.internal.token.CallbackProgress;
import io.omnipaxos.internal.token.TokenRenewal;
import io.omnipaxos.internal.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import reactor.core.scheduler.Schedulers;

/**
 * An admitted call that waits for the elected callbacks of its bean. A callback may itself wait for a call on another thread, which
 * cannot always be recognized. So while the callback is blocked, only requests, jobs and tasks keep waiting.
 *
 * @param running whether the call is part of work that began earlier
 * @param independent whether the call is known not to come from a callback
 */
record PreparationWait(
        Preparations.Bean bean,
        Leadership leadership,
        TokenRenewal callbacks,
        long token,
        boolean running,
        boolean independent) {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(POLL_NANOS, TimeUnit.NANOSECONDS);

    private static final boolean WEB_PRESENT = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", PreparationWait.class.getClassLoader());

    private static final boolean REACTOR_PRESENT =
            ClassUtils.isPresent("reactor.core.scheduler.Schedulers", PreparationWait.class.getClassLoader());

    /** Returns null if the calling thread's call need not wait. */
    static @Nullable PreparationWait of(
            Preparations.Bean bean, Leadership leadership, Admission admission, LeaderOnlyMethod method) {
        long token = admission.fencingToken();
        if (bean.isPrepared(token, false) || Preparations.isCallbackThread()) {
            return null;
        }
        boolean eventLoop = isEventLoop();
        boolean blocking = method.execution() == Execution.IMMEDIATE;
        if (eventLoop && blocking && !method.handler()) {
            // It can neither wait nor be rejected, because it may be a step of the callback's own publisher.
            return null;
        }
        AdmittedWork work = AdmittedWork.of(admission);
        boolean running = leadership.findFencingToken().equals(OptionalLong.of(token));
        boolean independent = isRequestThread()
                || (method.handler() && (eventLoop || !blocking))
                || CallObserver.CURRENT.get() != null
                || WorkUnits.isInTask()
                || AsyncUnits.isInTask();
        return work == null ? null : new PreparationWait(bean, leadership, work.renewal(), token, running, independent);
    }

    private static boolean isEventLoop() {
        return REACTOR_PRESENT && Schedulers.isInNonBlockingThread();
    }

    private static boolean isRequestThread() {
        return WEB_PRESENT && RequestContextHolder.getRequestAttributes() != null;
    }

    /**
     * Returns null once the call may run, or else why it cannot wait any longer.
     *
     * @throws NotLeaderException if the leadership has ended
     */
    @Nullable
    String await() {
        while (!isOver()) {
            String obstacle = obstacle();
            if (obstacle != null) {
                return "the @OnLeaderElected methods of its bean have not returned, and " + obstacle;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return null;
    }

    private @Nullable String obstacle() {
        RequestThreads.Request request = RequestThreads.current();
        if (request != null && request.isOnReservedThread()) {
            return "the peers need the remaining threads of the web server";
        }
        if (isEventLoop()) {
            return "an event loop must not wait";
        }
        // Enough waiting requests would otherwise take all connections of a pool.
        if (isRequestThread()
                && CurrentTransaction.hasResources()
                && bean.progress(callbacks, token) == CallbackProgress.BLOCKED) {
            return "they may be waiting for the connection of this request";
        }
        return Thread.currentThread().isInterrupted() ? "the thread was interrupted" : null;
    }

    /** As {@link #await}, without a thread. Completes with the call, and ends that if it fails or is cancelled. */
    CompletableFuture<@Nullable GuardedCall> admitLater(GuardedCall call) {
        CompletableFuture<@Nullable GuardedCall> entry = new CompletableFuture<>();
        CompletableFuture<?> unused = entry.whenComplete((admitted, failure) -> {
            if (failure != null) {
                CompletableFuture<?> unusedEnd = call.end(failure);
            }
        });
        poll(entry, call);
        return entry;
    }

    private void poll(CompletableFuture<@Nullable GuardedCall> entry, GuardedCall call) {
        try {
            if (isOver()) {
                entry.complete(call);
            } else if (!entry.isDone()) {
                NEXT_POLL.execute(() -> poll(entry, call));
            }
        } catch (RuntimeException refused) {
            entry.completeExceptionally(refused);
        }
    }

    private boolean isOver() {
        if (bean.isPrepared(token, running)) {
            return true;
        }
        CallbackProgress progress = bean.progress(callbacks, token);
        if (!running && !QuietChecks.get(() -> leadership.isLeader() && leadership.holdsLease(token))) {
            throw new NotLeaderException(
                    "the leadership ended before the @OnLeaderElected methods of its bean had returned", null);
        }
        return progress != CallbackProgress.RUNNING && (progress != CallbackProgress.BLOCKED || !independent);
    }
}
