package io.omnipaxos.internal.spring.guard.common;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The threads that are running code of a reactive exclusive call. A cancellation does not stop a blocking call there. Thread-safe. */
public final class RunningSteps {

    private final List<Thread> threads = new ArrayList<>(0);
    private final CompletableFuture<Boolean> idle = new CompletableFuture<>();

    private boolean closing;
    private boolean closed;

    /** @param mayBeDisposed whether an interrupt shows that the step was cancelled just as it started, too late to keep the lock */
    void run(Runnable step, boolean mayBeDisposed) {
        synchronized (this) {
            if (closed && mayBeDisposed && Thread.currentThread().isInterrupted()) {
                return;
            }
            threads.add(Thread.currentThread());
        }
        try {
            step.run();
        } finally {
            update(() -> threads.remove(Thread.currentThread()));
        }
    }

    /** Completes once no step is running. A step that has only been scheduled may never run, and does not count. */
    public CompletableFuture<?> close(boolean awaitsOwnThread) {
        update(() -> {
            closing = true;
            threads.removeIf(thread -> !awaitsOwnThread && thread.equals(Thread.currentThread()));
        });
        return idle;
    }

    private void update(Runnable change) {
        synchronized (this) {
            change.run();
            closed |= closing && threads.isEmpty();
            if (!closed) {
                return;
            }
        }
        idle.complete(true);
    }
}
