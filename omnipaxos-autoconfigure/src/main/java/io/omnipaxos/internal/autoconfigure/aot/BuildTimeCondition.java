package io.omnipaxos.internal.autoconfigure.aot;

import java.util.List;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The outcome of a condition during AOT processing. Public for generated code.
 *
 * @param source the configuration class, followed by {@code #} and a name if the condition is on a bean method
 * @param type the class name of the condition, a {@link SpringBootCondition}
 * @param matched whether it matched
 * @param message its explanation of the outcome
 */
public record BuildTimeCondition(String source, String type, boolean matched, String message) {

    /** Evaluates the condition with the current properties. */
    ConditionOutcome evaluate(ConditionContext context) {
        SpringBootCondition condition = BeanUtils.instantiateClass(load(type), SpringBootCondition.class);
        return condition.getMatchOutcome(context, metadata());
    }

    /** Registers the reflection that {@link #evaluate} needs in a native image. */
    void registerHints(ReflectionHints hints) {
        hints.registerType(load(type), MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        hints.registerType(configuration());
        ReflectionUtils.doWithLocalMethods(configuration(), method -> {
            if (method.getName().equals(methodName())) {
                hints.registerMethod(method, ExecutableMode.INVOKE);
            }
        });
    }

    private AnnotatedTypeMetadata metadata() {
        AnnotationMetadata configuration = AnnotationMetadata.introspect(configuration());
        if (methodName().isEmpty()) {
            return configuration;
        }
        return configuration.getAnnotatedMethods(Bean.class.getName()).stream()
                .filter(method -> method.getMethodName().equals(methodName()))
                .findFirst()
                .orElseThrow();
    }

    private Class<?> configuration() {
        return load(sourceParts().getFirst());
    }

    private String methodName() {
        return sourceParts().size() > 1 ? sourceParts().get(1) : "";
    }

    private List<String> sourceParts() {
        return List.of(source.split("#", 2));
    }

    private static Class<?> load(String name) {
        return ClassUtils.resolveClassName(name, BuildTimeCondition.class.getClassLoader());
    }
}
