package io.omnipaxos.internal.spring.node;

import io.omnipaxos.node.OmniPaxosNode;
import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Stands for election once everything else is up, and hands leadership over before anything else goes down.
 *
 * <p>Not when the application is ready: a runner that waits for leadership would wait for ever.
 */
public final class NodeCandidacy extends AbstractLifecycle {

    private final NodeLifeCycle node;

    public NodeCandidacy(NodeLifeCycle node) {
        this.node = node;
    }

    @Override
    public void start() {
        node.stand();
        super.start();
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        super.stop();
        // Until somebody leads, this application can still pass on what is asked of a leader.
        var _ = node.handOver().thenCompose(this::takenOver).whenComplete((taken, failure) -> callback.run());
    }

    private CompletableFuture<Void> takenOver(boolean handedOver) {
        OmniPaxosNode present = node.node();
        if (present == null) {
            return CompletableFuture.completedFuture(null);
        }
        return handedOver ? present.takenOver() : present.takenOver().thenCompose(taken -> present.leaderDrained());
    }

    /** The wait for an adopted job must not delay the web server's graceful shutdown, or add to the wait of the scheduler. */
    @Override
    public int getPhase() {
        return node.awaitsOnlyAdoptedJobs() ? ExecutorConfigurationSupport.DEFAULT_PHASE : Integer.MAX_VALUE;
    }
}
