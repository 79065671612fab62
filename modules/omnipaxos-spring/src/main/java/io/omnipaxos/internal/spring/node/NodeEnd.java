package io.omnipaxos.internal.spring.node;

import io.omnipaxos.spring.node.TransportFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/** Ends the node after all its users: when the context stops, or else while it destroys its beans. */
public final class NodeEnd extends AbstractLifecycle implements SmartApplicationListener {

    private final NodeLifeCycle node;
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;

    private volatile boolean refreshed;
    private volatile boolean closing;

    public NodeEnd(NodeLifeCycle node, ConfigurableApplicationContext context) {
        this.node = node;
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    @Override
    public void start() {
        super.start();
        node.contextStarts();
    }

    /** A context that closes, or has failed to start, keeps its node until it destroys the beans. */
    @Override
    public void stop() {
        super.stop();
        boolean destroys = closing || !refreshed;
        if (destroys) {
            node.orderDestruction();
        }
        if (!destroys || getPhase() != Integer.MIN_VALUE) {
            node.end();
        }
    }

    /** The first phase, unless the node needs a bean that starts and stops itself, such as a Redis connection factory. */
    @Override
    public int getPhase() {
        int phase = Integer.MIN_VALUE;
        for (String name : node.neededBeans()) {
            if (beans.getSingleton(name) instanceof Lifecycle needed && !(needed instanceof TransportFactory)) {
                int neededPhase = needed instanceof Phased phased ? phased.getPhase() : 0;
                phase = Math.max(phase, Math.min(neededPhase, NodeStart.PHASE - 1) + 1);
            }
        }
        return phase;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return ContextRefreshedEvent.class.isAssignableFrom(type) || ContextClosedEvent.class.isAssignableFrom(type);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationEvent event) {
        // The events of child contexts arrive here too.
        if (event.getSource() != context) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            refreshed = true;
            surroundOwnPhase();
            return;
        }
        closing = true;
        node.contextCloses();
        if (isRunning()) {
            // The rest follows in this bean's phase. Now it would compete with the handover for the processor.
            return;
        }
        node.orderDestruction();
        if (getPhase() == Integer.MIN_VALUE) {
            // A context that was stopped before has no node for the destruction of its beans.
            node.allowStart();
        }
    }

    /** Within a phase, only dependencies determine the order. */
    private void surroundOwnPhase() {
        int phase = getPhase();
        for (String own : beans.getBeanNamesForType(NodeEnd.class, false, false)) {
            for (String name : beans.getBeanNamesForType(SmartLifecycle.class, false, false)) {
                if (beans.getSingleton(name) instanceof SmartLifecycle other
                        && other != this
                        && other.getPhase() == phase) {
                    beans.registerDependentBean(own, name);
                }
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** After {@code AdmissionEnd}, which starts the handover. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }
}
