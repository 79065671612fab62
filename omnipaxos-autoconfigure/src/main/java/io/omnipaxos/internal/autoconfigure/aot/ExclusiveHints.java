package io.omnipaxos.internal.autoconfigure.aot;

import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.RunOnce;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Registers the members that the key of an exclusive method can reach from the declared types of its parameters. It goes by the
 * words of the key, which cannot be parsed before its placeholders are resolved.
 */
final class ExclusiveHints implements BeanRegistrationAotProcessor {

    private static final Pattern NO_WORD = Pattern.compile("\\P{javaJavaIdentifierPart}+");
    private static final Pattern TYPE = Pattern.compile("(?:T\\(|new )\\s*([\\p{javaJavaIdentifierPart}.]+)");

    @Override
    public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
        Class<?> type = ClassUtils.getUserClass(bean.getBeanClass());
        if (!OwnAnnotations.mayBeOn(type)) {
            return null;
        }
        return (generation, code) -> ReflectionUtils.doWithMethods(
                type, method -> register(generation.getRuntimeHints().reflection(), type, method));
    }

    private static void register(ReflectionHints hints, Class<?> type, Method method) {
        if (AnnotatedElementUtils.hasAnnotation(method, RunOnce.class)) {
            hints.registerMethod(method, ExecutableMode.INVOKE);
        }
        Exclusive annotation = AnnotatedElementUtils.findMergedAnnotation(method, Exclusive.class);
        if (annotation == null) {
            return;
        }
        hints.registerMethod(method, ExecutableMode.INVOKE);
        Members members = new Members(hints, annotation.key());
        members.register(ResolvableType.forClass(String.class));
        for (int index = 0; index < method.getParameterCount(); index++) {
            members.register(ResolvableType.forMethodParameter(method, index, type));
        }
        TYPE.matcher(annotation.key())
                .results()
                .flatMap(match -> Stream.of(match.group(1), "java.lang." + match.group(1)))
                .filter(name -> ClassUtils.isPresent(name, type.getClassLoader()))
                .map(name -> ClassUtils.resolveClassName(name, type.getClassLoader()))
                .forEach(named -> {
                    Stream.of(named.getConstructors())
                            .forEach(constructor -> hints.registerConstructor(constructor, ExecutableMode.INVOKE));
                    members.register(ResolvableType.forClass(named));
                });
    }

    private static final class Members {

        private final ReflectionHints hints;
        private final Set<String> names = new HashSet<>();
        private final Set<String> seen = new HashSet<>();

        Members(ReflectionHints hints, String key) {
            this.hints = hints;
            NO_WORD.splitAsStream(key).filter(StringUtils::hasText).forEach(word -> {
                String capitalized = StringUtils.capitalize(word);
                names.addAll(List.of(word, "get" + capitalized, "is" + capitalized));
            });
        }

        void register(ResolvableType type) {
            register(type, names.size());
        }

        /** @param steps bounds the search in generic types that return ever deeper ones */
        private void register(ResolvableType type, int steps) {
            Class<?> resolved = type.resolve();
            if (resolved == null || steps == 0 || !seen.add(type.toString())) {
                return;
            }
            Class<?> owner = ClassUtils.resolvePrimitiveIfNecessary(resolved);
            for (Method method : owner.getMethods()) {
                if (names.contains(method.getName())) {
                    hints.registerType(owner).registerMethod(method, ExecutableMode.INVOKE);
                    register(ResolvableType.forMethodReturnType(method, owner), steps - 1);
                }
            }
            for (Field field : owner.getFields()) {
                if (names.contains(field.getName())) {
                    hints.registerType(owner).registerField(field);
                    register(ResolvableType.forField(field, owner), steps - 1);
                }
            }
            register(type.getComponentType(), steps - 1);
            for (ResolvableType generic : type.getGenerics()) {
                register(generic, steps - 1);
            }
        }
    }
}
