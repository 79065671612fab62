package io.omnipaxos.sample.demo;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Logs that the demo is running once there is something to see, which is when a node leads. */
@Component
class Announcement {

    private static final Logger LOG = LoggerFactory.getLogger(Announcement.class);

    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS);
    private static final int POLLS_UNTIL_WARNING = 240;

    private final List<NodeProcess> nodes;
    private final NodeClient client;

    Announcement(List<NodeProcess> nodes, NodeClient client) {
        this.nodes = nodes;
        this.client = client;
    }

    @EventListener
    void serving(WebServerInitializedEvent event) {
        String url = "http://127.0.0.1:" + event.getWebServer().getPort() + "/";
        LOG.info("Starting {} nodes for {}, and waiting for their first election", nodes.size(), url);
        NEXT_POLL.execute(() -> announceOnceLed(url, 1));
    }

    private void announceOnceLed(String url, long poll) {
        if (nodes.stream().anyMatch(this::leads)) {
            LOG.info("The demo is running at {}", url);
            return;
        }
        if (poll == POLLS_UNTIL_WARNING) {
            LOG.warn("No node leads yet. See the nodes' logs, whose paths are above, and their state at {}", url);
        }
        NEXT_POLL.execute(() -> announceOnceLed(url, poll + 1));
    }

    private boolean leads(NodeProcess node) {
        return node.state() == NodeProcess.State.RUNNING
                && client.get(node.url(), "/actuator/omnipaxos")
                        .thenApply(status -> status.path("isLeader").asBoolean(false))
                        .exceptionally(noResponse -> false)
                        .join();
    }
}
