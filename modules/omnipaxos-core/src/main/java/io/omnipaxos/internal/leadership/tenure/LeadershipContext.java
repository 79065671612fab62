package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.support.concurrent.SerialExecutor;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * What a {@link LocalLeadership} uses during one start of its node.
 *
 * @param settings supplies the timeouts, and whether a lost lease interrupts work
 * @param loop owns the state of the leadership
 * @param callbacks calls the listeners, one at a time and in order; accepts tasks from any thread
 * @param answers completes the futures that the application receives
 * @param observer called on the loop, so it must not block or throw
 * @param events records events for the node's status
 * @param stopping whether the node is shutting down; thread-safe
 */
public record LeadershipContext(
        NodeSettings settings,
        SerialExecutor loop,
        Executor callbacks,
        Executor answers,
        NodeObserver observer,
        BiConsumer<NodeEvent.Kind, String> events,
        NodeDirectory directory,
        BooleanSupplier stopping) {

    /** Returns how long a handover that begins now waits for running work. */
    Duration drainTimeout() {
        return stopping.getAsBoolean() ? settings.shutdownDrainTimeout() : settings.drainTimeout();
    }

    /** Completes with the work, or after the timeout, and then runs {@code onTimeout} on the loop. */
    public CompletableFuture<Void> bounded(CompletableFuture<Void> work, Duration timeout, Runnable onTimeout) {
        CompletableFuture<Void> ended = work.copy();
        limit(ended, timeout, onTimeout);
        return ended;
    }

    /** Completes a future after the timeout, unless it is complete by then. */
    void limit(CompletableFuture<Void> future, Duration timeout, Runnable onTimeout) {
        if (future.isDone()) {
            return;
        }
        Future<?> timer = loop.later(timeout, () -> {
            if (future.complete(null)) {
                onTimeout.run();
            }
        });
        var _ = future.whenComplete((done, failure) -> timer.cancel(false));
    }
}
