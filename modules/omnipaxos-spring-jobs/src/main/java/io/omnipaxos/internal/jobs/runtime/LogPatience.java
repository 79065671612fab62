package io.omnipaxos.internal.jobs.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.util.function.SingletonSupplier;

/** Bounds how long the timers of a node wait for the log. While one answer is overdue, no timer waits for another. Thread-safe. */
final class LogPatience {

    private static final Duration FOR_FIRST_READ = Duration.ofSeconds(3);
    private static final Duration FOR_WRITE = Duration.ofMillis(500);

    private final JobThread thread;
    private final Supplier<CompletableFuture<Long>> firstRead;

    private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(0);

    LogPatience(JobEnvironment environment) {
        this.thread = environment.thread();
        this.firstRead = SingletonSupplier.of(environment::readBarrier);
    }

    /** A timer can fire at startup, before the node has read that its job is paused. */
    void awaitRecords() {
        await(firstRead.get(), FOR_FIRST_READ);
    }

    void awaitWrite(CompletableFuture<?> answer) {
        await(answer, FOR_WRITE);
    }

    private void await(CompletableFuture<?> answer, Duration limit) {
        if (answer.isDone() || !overdue.isDone()) {
            return;
        }
        try {
            thread.await(answer, limit.toNanos());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!answer.isDone()) {
            overdue = answer;
        }
    }
}
