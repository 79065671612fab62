package io.omnipaxos.spring.test;

import io.omnipaxos.internal.support.concurrent.Daemons;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The thread that calls the callbacks of a test. A test can wait for it. Thread-safe. */
final class CallbackThread implements Executor, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ExecutorService executor = Executors.newSingleThreadExecutor(this::newThread);
    private final AtomicInteger pending = new AtomicInteger();
    private volatile @Nullable Thread thread;

    private Thread newThread(Runnable work) {
        Thread created = Daemons.numbered("test-callbacks").newThread(work);
        thread = created;
        return created;
    }

    @Override
    public void execute(Runnable task) {
        pending.incrementAndGet();
        executor.execute(() -> {
            pending.decrementAndGet();
            task.run();
        });
    }

    boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    /** Completes once all tasks have run, including those that they add. */
    CompletableFuture<Void> idle() {
        return CompletableFuture.supplyAsync(pending::get, executor)
                .thenCompose(left -> left == 0 ? CompletableFuture.completedFuture(null) : idle());
    }

    /** Runs a task on this thread, and waits for it. */
    <T> T call(Supplier<T> task) {
        try {
            return await(CompletableFuture.supplyAsync(task, this));
        } catch (RejectedExecutionException closed) {
            throw new IllegalStateException("the context of this leadership is closed", closed);
        }
    }

    /** Waits for the result of this thread's work. */
    <T> T await(CompletableFuture<T> result) {
        try {
            return result.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException stuck) {
            throw new IllegalStateException(
                    "callbacks have not returned within " + TIMEOUT.toMillis() + " ms; their thread is at "
                            + stackOf(thread),
                    stuck);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while callbacks were running", interrupted);
        } catch (ExecutionException failed) {
            throw new IllegalStateException("the leadership could not be changed", failed.getCause());
        }
    }

    static String stackOf(@Nullable Thread thread) {
        return thread == null || !thread.isAlive()
                ? "its end"
                : Arrays.stream(thread.getStackTrace())
                        .limit(20)
                        .map(StackTraceElement::toString)
                        .collect(Collectors.joining("\n\tat "));
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
