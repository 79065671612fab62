package io.omnipaxos.spring.test;

import io.omnipaxos.node.NodeSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/** Warns if the node of a test has peers, which are usually those of the application's real cluster. */
record PeerWarning(ApplicationContext context) implements ApplicationListener<ContextRefreshedEvent> {

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerWarning.class);

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextRefreshedEvent event) {
        NodeSettings node = event.getApplicationContext() == context
                ? context.getBeanProvider(NodeSettings.class).getIfAvailable()
                : null;
        if (node != null && node.configuration().nodes().size() > 1) {
            LOGGER.warn(
                    "This test contacts the configured peers as node {}, and has no leader without them. Unless that is intended,"
                            + " annotate it with @AutoConfigureTestLeadership",
                    node.pid());
        }
    }
}
