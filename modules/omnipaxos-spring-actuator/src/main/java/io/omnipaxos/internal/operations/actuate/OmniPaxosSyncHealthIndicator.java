package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.support.prose.PeerErrors;
import io.omnipaxos.node.NodeStatus;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Up while this node votes and has caught up, so that a rolling update may stop the next one. Unknown, which passes a
 * readiness probe, where waiting would block the start of the cluster or take all replicas out of service.
 */
public final class OmniPaxosSyncHealthIndicator extends AbstractHealthIndicator {

    private static final String REASON = "reason";

    private final RestartableNode node;
    private volatile boolean wasInSync;

    public OmniPaxosSyncHealthIndicator(RestartableNode node) {
        super("The sync check of the node failed");
        this.node = node;
    }

    @Override
    protected void doHealthCheck(Health.Builder report) {
        NodeStatus status = node.status().orElse(null);
        String failure = status == null ? node.failure().orElse(null) : status.failure();
        if (failure != null) {
            report.down().withDetail(REASON, failure);
        } else if (status == null || status.state() != NodeStatus.State.RUNNING) {
            report.outOfService().withDetail(REASON, node.joining().orElse("the node is not running"));
        } else if (node.isInSync()) {
            wasInSync = true;
            report.up().withDetail(REASON, "this node votes and has caught up");
        } else if (!status.configuration().contains(status.pid())) {
            report.unknown().withDetail(REASON, "this node is not a member, so no quorum depends on it");
        } else if (waitsForLaterNodes(status)) {
            report.unknown().withDetail(REASON, "there is no leader, and nodes with higher pids have yet to start");
        } else if (status.withoutVote() != null) {
            report.outOfService().withDetail(REASON, status.withoutVote());
        } else {
            (wasInSync ? report.unknown() : report.outOfService())
                    .withDetail(REASON, "this node has not caught up with a leader");
        }
    }

    /**
     * A StatefulSet starts a pod only when all lower ones are ready. It updates in the opposite order, so a new version that
     * cannot reach its peers is not excused by this rule.
     */
    private static boolean waitsForLaterNodes(NodeStatus status) {
        return status.leader() == null
                && status.peers().stream()
                        .allMatch(peer ->
                                peer.reachable() || (peer.pid() > status.pid() && !PeerErrors.isRefusal(peer.error())))
                && status.peers().stream().anyMatch(peer -> !peer.reachable() && peer.error() != null);
    }
}
