package io.omnipaxos.internal.actuate;

import io.omnipaxos.internal.node.RestartableNode;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Up while this node votes and has caught up, so that a rolling update may stop the next one. Unknown, which passes a
 * readiness probe, where waiting would block the start of the cluster or take all replicas out of service.
 */
public final class OmniPaxosSyncHealthIndicator extends AbstractHealthIndicator {

    private final SyncHealth health;

    public OmniPaxosSyncHealthIndicator(RestartableNode node) {
        super("The sync check of the node failed");
        this.health = new SyncHealth(node);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        health.check(builder);
    }
}
