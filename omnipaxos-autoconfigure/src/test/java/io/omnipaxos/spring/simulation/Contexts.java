package io.omnipaxos.spring.simulation;

import io.omnipaxos.internal.spring.callback.LeadershipCallbacks;
import io.omnipaxos.internal.spring.node.AdmissionEnd;
import io.omnipaxos.internal.spring.node.LifeCycles;
import io.omnipaxos.internal.spring.node.NodeCandidacy;
import io.omnipaxos.internal.spring.node.NodeEnd;
import io.omnipaxos.internal.spring.node.NodeLifeCycle;
import io.omnipaxos.internal.spring.node.NodeSource;
import io.omnipaxos.internal.spring.node.NodeStart;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.scope.TenureScope;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.observation.Activities;
import java.util.List;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;

/** Makes the contexts: the library's own beans but for transport and storage, and beans with annotations. */
final class Contexts {

    static final int LATE_BEANS = 3;
    private static final String CONFIGURATIONS = "io.omnipaxos.spring.autoconfigure.";

    private Contexts() {}

    /** Not refreshed yet. */
    static AnnotationConfigApplicationContext of(Application application) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.register(configuration("LeaderOnlyConfiguration"), configuration("CallbackConfiguration"));
        // In place of the bean of the same name, whose late callbacks run on threads of this machine.
        context.registerBean(
                "omniPaxosLeadershipCallbacks",
                LeadershipCallbacks.class,
                () -> new LeadershipCallbacks(
                        () -> context.getBean(Leadership.class),
                        context,
                        application::laterOnAnotherThread,
                        () -> Activities.UNOBSERVED,
                        context.getBean(TenureScope.class)));
        context.registerBean(NodeSource.class, () -> NodeSource.of(application::node, List.of()));
        context.registerBean(
                NodeLifeCycle.class,
                () -> LifeCycles.in(
                        context.getBeanFactory(), context.getBean(LeadershipCallbacks.class)::setSuspended));
        context.registerBean(RestartableNode.class, () -> LifeCycles.facadeOf(context.getBean(NodeLifeCycle.class)));
        context.registerBean(NodeEnd.class);
        context.registerBean(
                Leadership.class, () -> context.getBean(RestartableNode.class).leadership());
        context.registerBean(NodeStart.class);
        context.registerBean(NodeCandidacy.class);
        context.registerBean(AdmissionEnd.class);
        context.registerBean(Worker.class);
        context.registerBean(Worker.Helper.class);
        context.registerBean(Events.class, () -> new Events(application));
        for (String name : Application.EARLY) {
            if (application.isUsedByWork(name)) {
                context.registerBean(name, Closing.class, () -> new Closing(name, application));
            } else {
                context.registerBean(name, Listening.class, () -> new Listening(name, application));
            }
        }
        for (int i = 1; i <= LATE_BEANS; i++) {
            String name = "late" + i;
            context.registerBean(
                    name,
                    Listening.class,
                    () -> new Listening(name, application),
                    definition -> definition.setLazyInit(true));
        }
        return context;
    }

    /** They are not visible outside of their package. */
    private static Class<?> configuration(String name) {
        return ClassUtils.resolveClassName(CONFIGURATIONS + name, Contexts.class.getClassLoader());
    }
}
