package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.reflection.ListenerMethods;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;

/**
 * The callbacks of one class.
 *
 * @param kinds what each method is told of
 */
record CallbackMethods(Class<?> type, Map<Method, List<CallbackKind>> kinds) {

    private static final ClassValue<CallbackMethods> KNOWN = new ClassValue<>() {
        @Override
        protected CallbackMethods computeValue(Class<?> type) {
            return find(type);
        }
    };

    /** Looks at each class once. */
    static CallbackMethods of(Class<?> type) {
        return OwnAnnotations.mayBeOn(type) ? KNOWN.get(type) : new CallbackMethods(type, Map.of());
    }

    private static CallbackMethods find(Class<?> type) {
        MetadataLookup<@Nullable List<CallbackKind>> lookup = method -> {
            List<CallbackKind> kinds = CallbackKind.of(method);
            return kinds.isEmpty() ? null : kinds;
        };
        return new CallbackMethods(type, MethodIntrospector.selectMethods(type, lookup));
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }

    boolean hasTasks() {
        return kinds.values().stream().anyMatch(ofMethod -> ofMethod.contains(CallbackKind.TASK));
    }

    /** The parameters that nobody can fill. */
    List<StartupFault> faults() {
        List<StartupFault> faults = new ArrayList<>();
        kinds.forEach((method, kindsOfMethod) ->
                kindsOfMethod.forEach(kind -> ListenerMethods.parameters(method).stream()
                        .filter(parameter -> !kind.accepts(parameter))
                        .forEach(parameter -> faults.add(parameterFault(method, kind, parameter)))));
        kinds.forEach((method, kindsOfMethod) -> {
            if (KotlinDetector.isSuspendingFunction(method) || kindsOfMethod.contains(CallbackKind.TASK)) {
                Execution.of(type, method)
                        .missingLibrary(kindsOfMethod.getFirst().annotationName() + " method " + type.getName() + "."
                                + method.getName() + "()")
                        .ifPresent(faults::add);
            } else if (Execution.of(type, method).isStream()) {
                faults.add(
                        new StartupFault(
                                kindsOfMethod.getFirst().annotationName() + " method " + type.getName() + "."
                                        + method.getName() + "() returns a "
                                        + method.getReturnType().getSimpleName() + ", to which nothing subscribes",
                                "Return void and call block() on it, write a suspending function, or use @WhileLeader instead."));
            }
        });
        return faults;
    }

    /** Returns the methods of one kind. */
    Stream<Method> methods(CallbackKind kind) {
        return kinds.keySet().stream()
                .filter(method -> kinds.getOrDefault(method, List.of()).contains(kind));
    }

    /** Declares the names of the callbacks, and returns what is wrong with them. */
    List<StartupFault> declare(LeadershipNames names) {
        List<StartupFault> faults = new ArrayList<>();
        kinds.forEach((method, kindsOfMethod) -> kindsOfMethod.forEach(kind -> faults.addAll(names.declare(
                kind.nameOn(method),
                kind.annotationName() + " method " + type.getName() + "." + method.getName() + "()"))));
        return faults;
    }

    private StartupFault parameterFault(Method method, CallbackKind kind, Class<?> parameter) {
        return new StartupFault(
                kind.annotationName() + " method " + type.getName() + "." + method.getName() + "() has a parameter of "
                        + parameter.getName() + ", for which there is no argument",
                "Take any of " + kind.parameters() + " in any order, and inject other beans into the class.");
    }

    StartupFault scopeFault(String beanName) {
        Map.Entry<Method, List<CallbackKind>> first =
                kinds.entrySet().iterator().next();
        return new StartupFault(
                first.getValue().getFirst().annotationName() + " method " + type.getName() + "."
                        + first.getKey().getName() + "() belongs to the bean '" + beanName
                        + "', which is not a singleton: the instance to call is ambiguous",
                "Make the bean a singleton, or move the callback to one; a bean of @LeadershipScope has @PostConstruct"
                        + " and @PreDestroy methods instead.");
    }
}
