package io.omnipaxos.internal.lifecycle;

import io.omnipaxos.internal.async.AsyncUnits;
import io.omnipaxos.internal.async.EventLoops;
import io.omnipaxos.internal.concurrent.ClusterWaits;
import io.omnipaxos.internal.concurrent.RequestThreads;
import io.omnipaxos.internal.tenure.LeadershipView;
import io.omnipaxos.internal.tenure.work.AdmittedWork;
import io.omnipaxos.internal.tenure.work.CallbackProgress;
import io.omnipaxos.internal.tenure.work.WorkOwner;
import io.omnipaxos.internal.transaction.CurrentTransaction;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.spring.LeaderOnly;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * An admitted call that waits for elected callbacks, and then runs. A job, a task, a runner, a request or a message waits until a callback
 * is overdue. Any other caller, and one with an open transaction, may hold what the callbacks need, so it waits only until they have run
 * for a second, unless the bean declares {@code usedByWork}. Used by one thread at a time.
 */
public final class PreparationWait {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderOnly.class);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(POLL_NANOS, TimeUnit.NANOSECONDS);
    private static final long SHORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A leader that is cut off may never learn that its leadership has ended. */
    private static final long MAX_SUSPENDED_POLLS = TimeUnit.SECONDS.toNanos(10) / POLL_NANOS;

    private static final boolean WEB_PRESENT = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder", PreparationWait.class.getClassLoader());

    private final Preparations preparations;
    private final PreparedBeans beans;
    private final Call call;
    private final long beganNanos = System.nanoTime();

    /** Whether the call is part of work that began earlier. */
    private final boolean running;

    private final boolean waitsUntilOverdue;
    private long suspendedPolls;

    /**
     * The call that waits.
     *
     * @param entryPoint whether Spring calls the method for a request, a message, a timer or as a runner, or a job calls it
     */
    public record Call(
            String method,
            @Nullable Object bean,
            boolean entryPoint,
            Leadership leadership,
            WorkOwner callbacks,
            long token) {}

    /** Must be created on the caller's thread. */
    public PreparationWait(Preparations preparations, PreparedBeans beans, Call call) {
        this.preparations = preparations;
        this.beans = beans;
        this.call = call;
        this.running = call.leadership().findFencingToken().equals(OptionalLong.of(call.token()));
        this.waitsUntilOverdue = !CurrentTransaction.isInScope()
                && (call.entryPoint()
                        || isRequestThread()
                        || preparations.isRunnerThread()
                        || AsyncUnits.ofAnyTask() != null);
    }

    private static boolean isRequestThread() {
        return WEB_PRESENT && RequestContextHolder.getRequestAttributes() != null;
    }

    /**
     * Returns true once the call may run, or false if the thread is interrupted.
     *
     * @throws NotLeaderException if the lease is lost, or too many requests are waiting
     */
    @SuppressWarnings("try")
    public boolean await() {
        RequestThreads.Request sharedWithPeers = RequestThreads.current();
        boolean request = isRequestThread();
        boolean excess = (sharedWithPeers != null && sharedWithPeers.isOnReservedThread())
                || (request && !preparations.beginRequestWait());
        boolean eventLoop = EventLoops.isCurrent();
        beans.beginWait();
        try (Admission protection = preparations.isRunnerThread() ? extendLease() : null) {
            // A transaction may already have made changes, so its call is never turned away.
            while (!isOver(!eventLoop && (!excess || waitsUntilOverdue))) {
                if (excess) {
                    warn(awaited(), "was treated as on a follower, because most web threads already wait for");
                    throw new NotLeaderException("too many requests wait for the @OnLeaderElected methods", null);
                }
                if (Thread.currentThread().isInterrupted() && lease() == LeaseState.HELD) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            return true;
        } finally {
            beans.endWait();
            if (request && !excess) {
                preparations.endRequestWait();
            }
        }
    }

    /**
     * No successor would repeat a runner, so its wait counts as work that depends on the token, which outlasts a short pause. That needs
     * an admission of its own, because the runner itself may never return.
     */
    private @Nullable Admission extendLease() {
        try {
            Admission admission = LeadershipView.of(call.leadership()).admitWork();
            Optional.ofNullable(AdmittedWork.of(admission)).ifPresent(AdmittedWork::dependOnToken);
            return admission;
        } catch (NotLeaderException ending) {
            return null;
        }
    }

    private LeaseState lease() {
        return running ? LeaseState.HELD : call.leadership().leaseState(call.token());
    }

    /** As {@link #await}, without a thread. Ends early if the result is cancelled. */
    public CompletableFuture<?> awaitAsync() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        beans.beginWait();
        CompletableFuture<?> unused = over.whenComplete((result, failure) -> beans.endWait());
        poll(over);
        return over;
    }

    private void poll(CompletableFuture<Boolean> over) {
        try {
            if (over.isDone() || isOver(true)) {
                over.complete(true);
            } else {
                NEXT_POLL.execute(() -> poll(over));
            }
        } catch (RuntimeException refused) {
            over.completeExceptionally(refused);
        }
    }

    private PreparedBeans.@Nullable Bean awaited() {
        return beans.findUnprepared(call.bean(), call.token(), running);
    }

    private boolean isOver(boolean canWait) {
        PreparedBeans.Bean awaited = awaited();
        if (awaited == null) {
            return true;
        }
        CallbackProgress progress = awaited.progress(
                call.callbacks(),
                call.token(),
                LeadershipView.of(call.leadership()).admitsWork());
        LeaseState lease = lease();
        if (lease == LeaseState.SUSPENDED
                && canWait
                && !Thread.currentThread().isInterrupted()
                && ++suspendedPolls < MAX_SUSPENDED_POLLS
                && !ClusterWaits.mustAbort()) {
            return false;
        }
        if (lease != LeaseState.HELD) {
            warn(awaited, "does not run, because this node lost its lease while the call waited for");
            throw new NotLeaderException(
                    "the leadership ended before the @OnLeaderElected methods of its bean had returned", null);
        }
        long waited = System.nanoTime() - beganNanos;
        boolean untilOverdue = waitsUntilOverdue || awaited.isUsedByWork();
        boolean waits = canWait
                && switch (progress) {
                    case IDLE, OVERDUE -> false;
                    case RUNNING -> untilOverdue || waited < SHORT_WAIT_NANOS;
                    case SLOW -> untilOverdue;
                };
        if (!waits && progress != CallbackProgress.IDLE) {
            warn(awaited(), "runs before the end of");
        } else if (waits && waited >= WARN_AFTER_NANOS) {
            warn(awaited, "has waited three seconds for");
        }
        return !waits;
    }

    private void warn(PreparedBeans.@Nullable Bean awaited, String what) {
        if (awaited != null && awaited.isFirstWarning(call.method() + what)) {
            LOGGER.warn(
                    "{} {} {}. If the call does not need that callback, move the callback into another bean. If it does, make the"
                            + " callback faster, or make the call outside a transaction and a pool. To let every caller wait, declare"
                            + " @OnLeaderElected(usedByWork = true)",
                    call.method(),
                    what,
                    awaited.callbacks());
        }
    }
}
