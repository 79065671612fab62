package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.support.concurrent.MemoryRetry;
import io.omnipaxos.node.NodeObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the observers so that they can do neither the node nor each other any harm. */
public final class Observations implements NodeObserver {

    private static final Logger LOG = LoggerFactory.getLogger(Observations.class);

    private final List<NodeObserver> observers;
    private final Executor threads;
    private final AtomicBoolean complained = new AtomicBoolean();

    /** @param threads for calls that may take their time */
    public Observations(List<NodeObserver> observers, Executor threads) {
        this.observers = observers;
        this.threads = threads;
    }

    @Override
    public void synced(Duration time) {
        tell(observer -> observer.synced(time));
    }

    @Override
    public void failed(Throwable cause) {
        later(() -> tell(observer -> new MemoryRetry(observer::failed).report(cause)));
    }

    @Override
    public void failedOver(Duration noticed, Duration elected, Duration able) {
        later(() -> tell(observer -> observer.failedOver(noticed, elected, able)));
    }

    @Override
    public void handover(long successor, String reason, CompletionStage<Boolean> over) {
        CompletableFuture<Boolean> observed = new CompletableFuture<>();
        later(() -> tell(observer -> observer.handover(successor, reason, observed.minimalCompletionStage())));
        var _ = over.thenAccept(inTime -> later(() -> observed.complete(inTime)));
    }

    private void later(Runnable task) {
        if (!observers.isEmpty()) {
            threads.execute(task);
        }
    }

    private void tell(Consumer<NodeObserver> call) {
        for (NodeObserver observer : observers) {
            try {
                call.accept(observer);
            } catch (Throwable failure) {
                // Once: it may be called a thousand times in a second.
                if (complained.compareAndSet(false, true)) {
                    LOG.error(
                            "an observer of the node failed; nothing else is affected, and further failures are"
                                    + " not logged",
                            failure);
                }
            }
        }
    }
}
