package io.omnipaxos.internal.jobs.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The thread on which the jobs of a node take their steps, and its monotonic clock. It is never inside leader-only work. */
public interface JobThread extends Executor {

    long nanos();

    /** Does nothing after shutdown. */
    void schedule(long delayMillis, Runnable task);

    /** Lets another thread wait until this one has completed a future, or the time has passed. */
    void await(CompletableFuture<?> future, long nanos) throws InterruptedException;

    static JobThread of(ScheduledExecutorService executor) {
        return new JobThread() {
            @Override
            public void execute(Runnable task) {
                executor.execute(task);
            }

            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public void schedule(long delayMillis, Runnable task) {
                try {
                    var _ = executor.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException closed) {
                    // The next leader continues the jobs.
                }
            }

            @Override
            public void await(CompletableFuture<?> future, long nanos) throws InterruptedException {
                try {
                    future.get(nanos, TimeUnit.NANOSECONDS);
                } catch (TimeoutException | ExecutionException seenByTheCaller) {
                    // The future has its state.
                }
            }
        };
    }
}
