package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.support.prose.PeerErrors;
import io.omnipaxos.node.NodeStatus;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Delays the application's readiness while a running cluster readmits its empty node. A rolling update without volumes would otherwise
 * discard the last copies of the data. The wait is bounded, because the application can serve requests without a vote.
 */
record ReadmissionWait(RestartableNode node, Duration electionTimeout, ApplicationContext context)
        implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(ReadmissionWait.class);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofMillis(20);

    /** In election timeouts: how long the members may take to elect a leader, and this node to hear of it. */
    private static final int LEADERLESS = 10;

    /** Spring Boot accepts traffic once this returns. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        long began = System.nanoTime();
        try {
            while (node.status().filter(this::isBeingReadmitted).isPresent()) {
                if (System.nanoTime() - began > LIMIT.toNanos()) {
                    LOG.warn(
                            "The application is ready, although its node has no vote yet. Stop no other member now. To make a rolling"
                                    + " update wait, enable the health indicator omnipaxosSync and add it to the readiness group");
                    return;
                }
                Thread.sleep(INTERVAL.toMillis());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isBeingReadmitted(NodeStatus status) {
        // The first requests of a process often time out although the peer is there.
        long available = status.peers().stream()
                .map(NodeStatus.PeerStatus::error)
                .filter(error -> error == null || PeerErrors.isTimeout(error))
                .count();
        Duration leaderless = status.leaderless();
        return status.state() == NodeStatus.State.RUNNING
                && status.withoutVote() != null
                && status.configuration().contains(status.pid())
                && available >= status.configuration().quorums().write()
                && (leaderless == null || leaderless.compareTo(electionTimeout.multipliedBy(LEADERLESS)) < 0);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
