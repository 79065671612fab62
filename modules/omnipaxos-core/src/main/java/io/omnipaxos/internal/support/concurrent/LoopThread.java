package io.omnipaxos.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A thread that runs tasks until it is stopped or one of them fails. Tasks hold a lock, so that a subclass can run further
 * tasks on a second thread.
 */
public class LoopThread implements SerialExecutor {

    private final ScheduledExecutorService thread;
    private final Consumer<Throwable> failed;
    /** Fair, so that a busy second thread cannot starve the timers. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private volatile boolean running;
    private boolean hasFailed;

    /** @param failed called once, under the lock, with the failure that stopped it */
    public LoopThread(ScheduledExecutorService thread, Consumer<Throwable> failed) {
        this.thread = thread;
        this.failed = failed;
    }

    public void start() {
        running = true;
    }

    public boolean isRunning() {
        return running;
    }

    /** Uses a fixed delay, not a fixed rate: after a pause of the process, the task runs once. */
    public void repeat(Duration interval, Runnable task) {
        long period = interval.toNanos();
        var _ = thread.scheduleWithFixedDelay(() -> guarded(task), period, period, TimeUnit.NANOSECONDS);
    }

    /** Stops the node because of a failure outside the loop. Any thread. */
    @Override
    public void fail(Throwable failure) {
        execute(() -> stopBecause(failure));
    }

    /** Stops the loop and reports the failure on the calling thread, unless the loop has already stopped. */
    private void stopBecause(Throwable failure) {
        report(failure, false);
    }

    /** Stops the loop and reports a failure that stopping cannot have caused, even after {@link #stop}. */
    protected final void reportEvenIfStopped(Throwable failure) {
        report(failure, true);
    }

    private void report(Throwable failure, boolean evenIfStopped) {
        lock.lock();
        try {
            if (running || (evenIfStopped && !hasFailed)) {
                running = false;
                hasFailed = true;
                failed.accept(failure);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Steps no more. */
    public void stop() {
        running = false;
    }

    /** Waits, within the timeout, for the task that any thread is running. An earlier interrupt does not prevent the wait. */
    public void awaitRunningTask(Duration timeout) {
        boolean interrupted = Thread.interrupted();
        try {
            if (lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                lock.unlock();
            }
        } catch (InterruptedException again) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a task on the loop's thread, or nothing if the loop has stopped. */
    public void execute(Runnable task) {
        execute(task, () -> {});
    }

    /** Runs a task on the loop's thread, or the other on any thread if the loop has stopped. */
    @Override
    public void execute(Runnable task, Runnable otherwise) {
        submit(thread, () -> guarded(task, otherwise), otherwise);
    }

    /** Runs a task on an executor without the lock, or the other on the calling thread if the executor has ended. */
    protected final void submit(ExecutorService executor, Runnable task, Runnable otherwise) {
        boolean dropped;
        try {
            // A thread that ends just now accepts a task and cancels it without a word.
            dropped = executor.submit(task).isCancelled();
        } catch (RejectedExecutionException stopped) {
            dropped = true;
        }
        if (dropped) {
            // The node was closed meanwhile; what it would have done no longer matters.
            running = false;
            otherwise.run();
        }
    }

    /** Runs a task on the loop's thread after some time, unless that thread has ended by then. */
    @Override
    public Future<?> later(Duration time, Runnable task) {
        return later(thread, time, task);
    }

    protected final Future<?> later(ScheduledExecutorService executor, Duration time, Runnable task) {
        try {
            return executor.schedule(() -> guarded(task, task), time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.failedFuture(stopped);
        }
    }

    /** Runs a task on the calling thread, or nothing if the loop has stopped. */
    protected final void guarded(Runnable task) {
        guarded(task, () -> {});
    }

    /** What must never happen ends the node: a step that failed half way must not be followed by another. */
    private void guarded(Runnable task, Runnable otherwise) {
        lock.lock();
        try {
            (running ? task : otherwise).run();
        } catch (Throwable failure) {
            stopBecause(failure);
        } finally {
            lock.unlock();
        }
    }
}
