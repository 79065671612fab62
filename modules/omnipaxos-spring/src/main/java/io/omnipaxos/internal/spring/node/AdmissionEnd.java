package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.support.concurrent.ShutdownThreads;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Ends admission and candidacy and starts the handover as soon as the context begins to close, so that slow listeners
 * of the application do not delay the next leader. {@link NodeCandidacy} waits for the result.
 */
public final class AdmissionEnd implements ApplicationListener<ContextClosedEvent>, Ordered, DisposableBean {

    private final NodeLifeCycle node;
    private final ApplicationContext context;
    private volatile Runnable closed = () -> {};

    public AdmissionEnd(NodeLifeCycle node, ApplicationContext context) {
        this.node = node;
        this.context = context;
    }

    /** Events of child contexts arrive here as well, that of the management port for example. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            // Leader-only work or a callback may be closing the context.
            closed = ShutdownThreads.closing();
            node.stopAdmitting();
            var _ = node.handOver();
        }
    }

    @Override
    public void destroy() {
        closed.run();
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
