package io.omnipaxos.spring.test;

import io.omnipaxos.internal.spring.node.BeanLeadership;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;

/**
 * Lets a node that is a cluster of one lead before the first test, whenever its context is started: {@code isLeader()} can
 * be relied on then. One that has peers may never find them in a test, and is not waited for.
 */
record LeaderBeforeTests(ApplicationContext context) implements ApplicationListener<ApplicationContextEvent> {

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event.getApplicationContext() == context && isAlone(context)) {
            context.getBeanProvider(BeanLeadership.class).ifAvailable(BeanLeadership::awaitFirstLeader);
        }
    }

    static boolean isAlone(ApplicationContext context) {
        NodeSettings node = context.getBeanProvider(NodeSettings.class).getIfAvailable();
        OmniPaxosConfig properties =
                context.getBeanProvider(OmniPaxosConfig.class).getIfAvailable();
        return node != null
                && node.configuration().nodes().size() == 1
                && properties != null
                && properties.participate()
                && properties.join() == null;
    }
}
