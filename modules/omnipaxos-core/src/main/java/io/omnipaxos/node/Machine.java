package io.omnipaxos.node;

import io.omnipaxos.effect.ClockReading;
import io.omnipaxos.internal.support.concurrent.AnswerThreads;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.internal.support.concurrent.MemoryRetry;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The real machine. */
final class Machine implements Host {

    private final long origin = System.nanoTime();

    private volatile MemoryRetry fatalErrors = new MemoryRetry(error -> {});

    @Override
    public ClockReading now() {
        return new ClockReading(nanos(), System.currentTimeMillis());
    }

    @Override
    public long nanos() {
        return System.nanoTime() - origin;
    }

    @Override
    public ScheduledExecutorService thread(String name) {
        ThreadFactory threads = work -> Daemons.thread(name, () -> {
            try {
                work.run();
            } catch (VirtualMachineError error) {
                fatalErrors.report(error);
            }
        });
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, threads) {
            @Override
            protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                rethrowFatalError((Future<?>) task);
            }
        };
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        // Now, as later the application may have used up all threads that this process may have.
        executor.prestartCoreThread();
        return executor;
    }

    /** The executor keeps what a task threw in its future, and silently stops repeating a periodic task. */
    private static void rethrowFatalError(Future<?> task) {
        if (!task.isDone() || task.isCancelled()) {
            return;
        }
        try {
            task.get();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof VirtualMachineError error) {
                throw error;
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onFatalError(Consumer<Throwable> handler) {
        fatalErrors = new MemoryRetry(handler);
    }

    @Override
    public ExecutorService threads(String name) {
        return new AnswerThreads(work -> Daemons.thread(name, work), AnswerThreads.USUAL, 1000);
    }

    @Override
    public boolean startsCold() {
        return true;
    }
}
