package io.omnipaxos.internal.spring.work;

import io.omnipaxos.internal.spring.async.EventLoops;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An admitted call that waits before it begins. Used by one thread at a time. */
public abstract class CallWait {

    protected static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(POLL_NANOS, TimeUnit.NANOSECONDS);

    /** Returns whether the call may begin, and throws if it is refused. The result is never false unless the call can wait. */
    protected abstract boolean isOver(boolean canWait);

    /** Blocks until the call may begin. An event loop and an interrupted thread cannot wait. */
    public void await() {
        while (!isOver(!EventLoops.isCurrent() && !Thread.currentThread().isInterrupted())) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** As {@link #await}, without a thread. Ends early if the result is cancelled. */
    public final CompletableFuture<?> awaitAsync() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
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
}
