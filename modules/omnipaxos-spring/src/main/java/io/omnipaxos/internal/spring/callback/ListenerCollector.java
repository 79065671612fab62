package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.reflection.ListenerMethods;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;

/** Collects the listener methods of a context, which Spring reveals only to such a factory. Creates no listener. Thread-safe. */
public final class ListenerCollector implements EventListenerFactory, Ordered {

    static final List<Class<?>> ELECTED_EVENTS = List.of(LeaderElectedEvent.class, NamedLeaderElectedEvent.class);

    private final List<Method> methods = new CopyOnWriteArrayList<>();

    /** Returns the methods that name an event. They are known once all singletons exist. */
    static List<Method> listenersOf(Class<?> event, ListableBeanFactory context) {
        return context.getBeansOfType(ListenerCollector.class, false, false).values().stream()
                .flatMap(collector -> collector.methods.stream())
                .filter(method -> ListenerMethods.eventsOf(method).contains(event))
                .toList();
    }

    @Override
    public boolean supportsMethod(Method method) {
        methods.add(method);
        return false;
    }

    @Override
    public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
        throw new UnsupportedOperationException("This factory supports no method");
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
