package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.spring.binding.PropertyText;
import io.omnipaxos.node.AppendException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a stopping node running until its locks are released. It renews its session meanwhile. Thread-safe. */
final class LockDrain {

    private static final Logger LOG = LoggerFactory.getLogger(LockDrain.class);

    /** Lets a job unlock that the context has interrupted only after the shutdown timeout. */
    private static final Duration LEAST_LOCK_WAIT = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Coordinator coordinator;
    private final Duration timeout;

    /** When the context began to stop or close, by {@link System#nanoTime}. */
    private volatile @Nullable Long shutdownBegan;

    private volatile boolean draining;

    /** @param timeout counts from the start of the shutdown */
    LockDrain(Coordinator coordinator, Duration timeout) {
        this.coordinator = coordinator;
        this.timeout = timeout;
    }

    void reset() {
        shutdownBegan = null;
    }

    void shutdownBegins() {
        shutdownBegan = System.nanoTime();
    }

    /** Otherwise threads that the context does not manage could keep the node running. */
    void refuseWhileDraining() {
        if (draining) {
            throw new AppendException(AppendException.Outcome.NO_LEADER, "this node is stopping");
        }
    }

    /** Refuses new locks, waits for the held ones, and then ends the node. */
    void drain(Runnable end) {
        draining = true;
        try {
            awaitUnlocked();
            end.run();
        } finally {
            draining = false;
        }
    }

    private void awaitUnlocked() {
        int held = coordinator.status().locksHeld();
        if (held == 0) {
            return;
        }
        Duration wait = lockWait();
        LOG.info(
                "Waiting for {} locks to be released before the node stops, for at most {}",
                held,
                PropertyText.of(wait));
        long deadline = System.nanoTime() + wait.toNanos();
        try {
            while (held > 0 && System.nanoTime() - deadline < 0) {
                Thread.sleep(PAUSE.toMillis());
                held = coordinator.status().locksHeld();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (held > 0) {
            LOG.warn(
                    "The node stops although {} locks are still held. They stay taken until its session expires, or"
                            + " with ShedLock until lockAtMostFor has passed. Release them, or raise"
                            + " spring.lifecycle.timeout-per-shutdown-phase",
                    held);
        }
    }

    /** The holders of locks have had the time of the earlier phases, in which the context may have waited for them. */
    private Duration lockWait() {

        Long began = shutdownBegan;
        if (began == null || timeout.compareTo(LEAST_LOCK_WAIT) <= 0) {
            return timeout;
        }
        Duration left = timeout.minusNanos(System.nanoTime() - began).truncatedTo(ChronoUnit.MILLIS);
        return left.compareTo(LEAST_LOCK_WAIT) > 0 ? left : LEAST_LOCK_WAIT;
    }
}
