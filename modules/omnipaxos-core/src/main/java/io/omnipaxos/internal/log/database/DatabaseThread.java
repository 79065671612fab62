package io.omnipaxos.internal.log.database;

import io.omnipaxos.internal.support.concurrent.LoopThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Steps a replica when it is due or has new work, on a thread that may block on the database. */
final class DatabaseThread {

    private static final long MIN_REST_NANOS = Duration.ofMillis(1).toNanos();

    private final ScheduledExecutorService executor;
    private final LongSupplier clock;
    private final LoopThread thread;
    private final LongSupplier step;
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile long restingSinceNanos = Long.MIN_VALUE;
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** @param step returns the nanoseconds until the next step */
    DatabaseThread(
            ScheduledExecutorService executor, LongSupplier clock, LongSupplier step, Consumer<Throwable> failed) {
        this.clock = clock;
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

    /** Does nothing during a step and for this time after it, so that many waiting locks cannot keep the connection busy. */
    void wakeIfRested(long nanos) {
        if (clock.getAsLong() - Math.max(MIN_REST_NANOS, nanos) >= restingSinceNanos) {
            wake();
        }
    }

    private void run() {
        restingSinceNanos = Long.MAX_VALUE;
        woken.set(false);
        next.cancel(false);
        next = thread.later(Duration.ofNanos(step.getAsLong()), this::wake);
        restingSinceNanos = clock.getAsLong();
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
