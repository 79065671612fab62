package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.observation.Activities;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Life cycles without the beans of the auto-configuration. */
public final class LifeCycles {

    private LifeCycles() {}

    public static NodeLifeCycle of(Supplier<OmniPaxosNode> nodes) {
        return of(NodeSource.of(nodes, List.of()));
    }

    public static NodeLifeCycle of(NodeSource source) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("source", source);
        return in(beans);
    }

    /** The bean factory must get a {@link NodeSource}. */
    public static NodeLifeCycle in(ConfigurableListableBeanFactory beans) {
        return in(beans, suspended -> {});
    }

    public static NodeLifeCycle in(ConfigurableListableBeanFactory beans, Consumer<Boolean> callbacksSuspended) {
        return new NodeLifeCycle(
                beans, callbacksSuspended, new Coordinator(CoordinationSettings.DEFAULTS), true, Duration.ZERO);
    }

    public static RestartableNode facadeOf(NodeLifeCycle lifeCycle) {
        return new RestartableNode(lifeCycle, Activities.UNOBSERVED);
    }

    /** Returns the facade of a node that is a candidate. */
    public static RestartableNode standing(OmniPaxosNode node) {
        NodeLifeCycle lifeCycle = of(() -> node);
        lifeCycle.start();
        lifeCycle.stand();
        return facadeOf(lifeCycle);
    }
}
