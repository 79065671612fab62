package io.omnipaxos.internal.jobs.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bookkeeping commands that a node has in the log at once. Thousands of keys are adopted at the same moment after a
 * failover, and the renewal of the node's session must not wait behind them. Thread-safe.
 */
public final class AppendWindow {

    static final int SIZE = 256;

    /** A command that has waited longer is based on an old list of keys, so its job decides again. */
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanos;
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private int inFlight;

    private record Waiter(CompletableFuture<Boolean> entered, long since) {}

    public AppendWindow(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Completes when the command may be sent, after which the caller must {@link #leave}. Fails if it must not be sent. */
    synchronized CompletableFuture<Boolean> enter() {
        if (inFlight < SIZE) {
            inFlight++;
            return CompletableFuture.completedFuture(true);
        }
        Waiter waiter = new Waiter(new CompletableFuture<>(), nanos.getAsLong());
        waiting.add(waiter);
        return waiter.entered();
    }

    /** Whether more commands wait than the log takes in a tick. Each one keeps its job and its record in memory. */
    synchronized boolean isCongested() {
        return waiting.size() >= 4 * SIZE;
    }

    /** After a failure the waiting commands fail too, instead of meeting the outage one window at a time. */
    void leave(@Nullable Throwable failure) {
        List<Waiter> dropped = new ArrayList<>();
        Waiter next;
        synchronized (this) {
            next = waiting.poll();
            while (next != null && (failure != null || nanos.getAsLong() - next.since() > MAX_WAIT_NANOS)) {
                dropped.add(next);
                next = waiting.poll();
            }
            inFlight -= next == null ? 1 : 0;
        }
        if (!dropped.isEmpty()) {
            Throwable cause = failure != null ? failure : new TimeoutException("The log is busy with other jobs");
            dropped.forEach(waiter -> waiter.entered().completeExceptionally(cause));
        }
        if (next != null) {
            next.entered().complete(true);
        }
    }
}
