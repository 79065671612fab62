package io.omnipaxos.internal.spring.reflection;

import java.lang.reflect.Method;
import java.util.List;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Reads {@link EventListener} as Spring does, whose listeners are created later and do not expose their event types. */
public final class ListenerMethods {

    private ListenerMethods() {}

    /** Returns the event types of a method, or none if it does not have the annotation. */
    public static List<Class<?>> eventsOf(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (listener == null) {
            return List.of();
        }
        return listener.classes().length > 0 ? List.of(listener.classes()) : parameters(method);
    }

    /** Returns the parameter types without the continuation of a suspending function. */
    public static List<Class<?>> parameters(Method method) {
        List<Class<?>> all = List.of(method.getParameterTypes());
        return KotlinDetector.isSuspendingFunction(method) ? all.subList(0, all.size() - 1) : all;
    }
}
