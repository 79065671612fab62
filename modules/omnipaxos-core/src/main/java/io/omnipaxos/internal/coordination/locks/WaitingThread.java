package io.omnipaxos.internal.coordination.locks;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Lets a caller that only waits for a result send the statements for it, which saves two switches between threads. Thread-safe. */
final class WaitingThread {

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private @Nullable Executor otherwise;

    /** A virtual thread sends nothing, because an interrupt would close its connection and leave the outcome unknown. */
    private boolean hasLeft = Thread.currentThread().isVirtual();

    /** Runs a task on the waiting thread, or with the other executor once that thread has left. */
    synchronized void execute(Runnable task, Executor other) {
        if (hasLeft) {
            other.execute(task);
        } else {
            otherwise = other;
            tasks.add(task);
        }
    }

    /** Runs the tasks until the result is complete. Returns at once if there is no task, or the thread is interrupted. */
    <T> CompletableFuture<T> workUntil(CompletableFuture<T> result) {
        try {
            if (!tasks.isEmpty()) {
                var _ = result.whenComplete((_, _) -> tasks.add(() -> {}));
                while (!result.isDone()) {
                    tasks.take().run();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            leave();
        }
        return result;
    }

    private synchronized void leave() {
        hasLeft = true;

        if (otherwise != null) {
            tasks.forEach(otherwise::execute);
        }
    }
}
