package io.omnipaxos.spring.node;

import io.omnipaxos.internal.node.AbstractLifecycle;
import io.omnipaxos.internal.node.NodeLifespan;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Stands for election once everything else is up, and hands leadership over before anything else goes down.
 *
 * <p>Not when the application is ready: a runner that waits for leadership would wait for ever.
 */
public final class NodeCandidacy extends AbstractLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCandidacy.class);

    private final RestartableNode node;
    private final boolean participates;

    /**
     * Does nothing yet.
     *
     * @param participates whether the node stands at all; otherwise it only votes
     */
    public NodeCandidacy(RestartableNode node, boolean participates) {
        this.node = node;
        this.participates = participates;
    }

    @Override
    public void start() {
        node.lifespan().ifPresent(NodeLifespan::candidacyBegins);
        if (participates) {
            node.stand();
        } else {
            LOG.info("This node votes and holds the log, but never leads: omnipaxos.participate is false");
        }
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
        CompletableFuture<Void> unused = node.handOver()
                .thenCompose(handedOver ->
                        handedOver ? node.takenOver() : node.takenOver().thenCompose(taken -> node.leaderDrained()))
                .whenComplete((taken, failure) -> callback.run());
    }

    /** The wait for an adopted job must not delay the web server's graceful shutdown, or add to the wait of the scheduler. */
    @Override
    public int getPhase() {
        return node.lifespan().filter(NodeLifespan::awaitsOnlyAdoptedJobs).isPresent()
                ? ExecutorConfigurationSupport.DEFAULT_PHASE
                : Integer.MAX_VALUE;
    }
}
