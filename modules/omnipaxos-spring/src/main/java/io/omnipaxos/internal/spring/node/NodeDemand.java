package io.omnipaxos.internal.spring.node;

import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls that wait for the log while the node is no candidate: once before its candidacy, and once after it. */
final class NodeDemand {

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Supplier<@Nullable OmniPaxosNode> present;
    private final AtomicInteger pending = new AtomicInteger();

    // the waiting thread's
    private @Nullable Long deadlineNanos;
    private boolean reached;
    private boolean abandoned;

    NodeDemand(Supplier<@Nullable OmniPaxosNode> present) {
        this.present = present;
    }

    boolean isPending() {
        return pending.get() > 0;
    }

    void track(CompletableFuture<?> call) {
        pending.incrementAndGet();
        var _ = call.whenComplete((result, failure) -> pending.decrementAndGet());
    }

    /**
     * Waits until the log responds.
     *
     * @param patience counts from the first call; after that, each call makes one attempt
     * @return why it does not respond, or null
     */
    @Nullable
    String awaitLog(Duration patience) {
        if (reached) {
            return null;
        }
        if (deadlineNanos == null) {
            deadlineNanos = System.nanoTime() + patience.toNanos();
        }
        pending.incrementAndGet();
        try {
            String problem = probe();
            while (problem != null && System.nanoTime() - deadlineNanos < 0) {
                Thread.sleep(PAUSE.toMillis());
                problem = probe();
            }
            reached = problem == null;
            return problem;
        } catch (InterruptedException interrupted) {
            // The call itself reports the interrupt.
            Thread.currentThread().interrupt();
            return null;
        } finally {
            pending.decrementAndGet();
        }
    }

    /** Waits for the log if it has no leader. Leaves a failure to the call itself, and does not wait again after one. */
    void awaitLeader(OmniPaxosNode node) {
        if (!abandoned
                && node.leadership().leaseRemaining().isEmpty()
                && node.leadership().leader().isEmpty()) {
            reached = false;
            deadlineNanos = null;
            abandoned = awaitLog(node.settings().appendTimeout()) != null;
        }
    }

    private @Nullable String probe() throws InterruptedException {
        OmniPaxosNode node = present.get();
        if (node == null) {
            return "it has not joined its cluster yet";
        }
        String failure = node.status().failure();
        if (failure != null) {
            throw new AppendException(AppendException.Outcome.NO_LEADER, failure);
        }
        long timeout = node.settings().appendTimeout().multipliedBy(2).toNanos();
        try {
            node.readBarrier().get(timeout, TimeUnit.NANOSECONDS);
            return null;
        } catch (ExecutionException refused) {
            return String.valueOf((refused.getCause() == null ? refused : refused.getCause()).getMessage());
        } catch (TimeoutException silent) {
            return "the log did not respond in time";
        }
    }
}
