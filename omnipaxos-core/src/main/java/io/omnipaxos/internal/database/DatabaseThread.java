package io.omnipaxos.internal.database;

import io.omnipaxos.internal.concurrent.LoopThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Steps a replica when it is due or has new work, on a thread that may block on the database. */
final class DatabaseThread {

    private final ScheduledExecutorService executor;
    private final LoopThread thread;
    private final LongSupplier step;
    private final AtomicBoolean woken = new AtomicBoolean();
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** @param step returns the nanoseconds until the next step */
    DatabaseThread(ScheduledExecutorService executor, LongSupplier step, Consumer<Throwable> failed) {
        this.executor = executor;
        this.thread = new LoopThread(executor, failed);
        this.step = step;
    }

    void start() {
        thread.start();
        woken.set(false);
        wake();
    }

    void wake() {
        if (thread.isRunning() && woken.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    private void run() {
        woken.set(false);
        next.cancel(false);
        next = thread.later(Duration.ofNanos(step.getAsLong()), this::wake);
    }

    void stop() {
        thread.stop();
    }

    /** Runs a last task after the current step, and returns the executor to wait for. */
    ScheduledExecutorService shutdown(Runnable last) {
        stop();
        executor.execute(last);
        executor.shutdown();
        return executor;
    }
}
