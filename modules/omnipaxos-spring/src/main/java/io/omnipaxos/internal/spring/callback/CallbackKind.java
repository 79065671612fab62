package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.leadership.tenure.CallbackStep;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** What a callback is told of, and what it may take as arguments. */
enum CallbackKind {
    ELECTED(OnLeaderElected.class, Tenure.class),
    REVOKED(OnLeaderRevoked.class, Tenure.class),
    CHANGED(OnLeaderChanged.class, LeaderChange.class),
    TASK(WhileLeader.class, Tenure.class);

    private final Class<? extends Annotation> annotation;
    private final Class<?> fact;

    CallbackKind(Class<? extends Annotation> annotation, Class<?> fact) {
        this.annotation = annotation;
        this.fact = fact;
    }

    static List<CallbackKind> of(Method method) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return Arrays.stream(values())
                .filter(kind -> annotations.isPresent(kind.annotation))
                .toList();
    }

    /** Returns the unresolved {@code name} attribute of this kind's annotation on a method. */
    String nameOn(Method method) {
        return on(method).getString("name");
    }

    boolean isUsedByWork(Method method) {
        return (this == ELECTED || this == REVOKED) && on(method).getBoolean("usedByWork");
    }

    boolean stopsWork(Method method) {
        return this == REVOKED && on(method).getBoolean("stopsWork");
    }

    /** Returns whether a callback of this kind may open, close or stop something that belongs to the work. */
    boolean affectsWork(Method method) {
        return (this == ELECTED || this == REVOKED)
                && (isUsedByWork(method) || stopsWork(method) || !LoggingCode.onlyLogs(method));
    }

    private MergedAnnotation<?> on(Method method) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(annotation);
    }

    boolean accepts(Class<?> parameter) {
        return parameter == Leadership.class || parameter == fact;
    }

    CallbackStep.Kind step() {
        return switch (this) {
            case ELECTED -> CallbackStep.Kind.ELECTED;
            case REVOKED -> CallbackStep.Kind.REVOKED;
            case CHANGED, TASK -> CallbackStep.Kind.OTHER;
        };
    }

    String observedName() {
        return name().toLowerCase(Locale.ROOT);
    }

    String annotationName() {
        return "@" + annotation.getSimpleName();
    }

    String parameters() {
        return List.of(Leadership.class, fact).stream()
                .map(Class::getSimpleName)
                .collect(Collectors.joining(" and "));
    }
}
