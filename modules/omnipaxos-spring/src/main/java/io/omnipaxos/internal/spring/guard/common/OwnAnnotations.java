package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.internal.spring.checks.ClassCoverage;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.WhileLeader;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the classes and beans that have annotations of this library. Every scan of the application's beans begins here, and
 * inspects only those further: merging the annotations of all methods is slow, and fails for a class that mentions an absent
 * one. Looks at each class once. Thread-safe.
 */
public final class OwnAnnotations {

    private static final Logger LOGGER = LoggerFactory.getLogger(OwnAnnotations.class);

    private static final List<Class<? extends Annotation>> OWN = List.of(
            LeaderOnly.class,
            Exclusive.class,
            RunOnce.class,
            OnLeaderElected.class,
            OnLeaderRevoked.class,
            OnLeaderChanged.class,
            WhileLeader.class);

    private static final ClassValue<Finding> FINDINGS = new ClassValue<>() {
        @Override
        protected Finding computeValue(Class<?> type) {
            return look(type);
        }
    };

    private static final ClassValue<Boolean> ARE_OWN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> annotation) {
            MergedAnnotations ofAnnotation = MergedAnnotations.from(annotation);
            for (Class<? extends Annotation> own : OWN) {
                if (annotation == own || ofAnnotation.isPresent(own)) {
                    return true;
                }
            }
            return false;
        }
    };

    /** @param failure why reflection fails on the class or a supertype, or null if it works */
    private record Finding(boolean isAnnotated, @Nullable String failure) {

        static final Finding NONE = new Finding(false, null);

        Finding plus(Finding other) {
            return new Finding(isAnnotated || other.isAnnotated, failure != null ? failure : other.failure);
        }
    }

    private OwnAnnotations() {}

    /** Returns the beans for whose class {@link #mayBeOn} holds, each with the class that the application has written. */
    public static Map<String, Class<?>> beansIn(ConfigurableListableBeanFactory beanFactory) {
        Map<String, Class<?>> beans = new LinkedHashMap<>();
        for (String beanName : beanFactory.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beanFactory, beanName);
            if (type != null && mayBeOn(type)) {
                beans.put(beanName, ClassUtils.getUserClass(type));
            }
        }
        return beans;
    }

    /**
     * Whether {@link LeaderOnly}, {@link Exclusive}, {@link RunOnce} or a callback's annotation may be on the class, on what it inherits, or on a method of
     * either, directly or through another annotation.
     *
     * @throws OmniPaxosStartupException if the class has one, but its methods cannot be inspected
     */
    public static boolean mayBeOn(@Nullable Class<?> type) {
        Finding finding = findingOf(type);
        if (type != null && finding.isAnnotated() && finding.failure() != null) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The OmniPaxos annotations of " + type.getName()
                            + " cannot take effect, because its methods cannot be inspected: " + finding.failure(),
                    "Add the missing class to the class path, or move the annotated methods to another bean.")));
        }
        return finding.isAnnotated();
    }

    private static Finding findingOf(@Nullable Class<?> type) {
        return type == null || isOfPlatform(type) ? Finding.NONE : FINDINGS.get(type);
    }

    private static Finding look(Class<?> type) {
        Finding finding = lookAtDeclarations(type).plus(findingOf(type.getSuperclass()));
        for (Class<?> parent : type.getInterfaces()) {
            finding = finding.plus(findingOf(parent));
        }
        return finding;
    }

    private static Finding lookAtDeclarations(Class<?> type) {
        try {
            boolean isAnnotated =
                    Stream.of(ReflectionUtils.getDeclaredMethods(type)).anyMatch(OwnAnnotations::areDeclaredOn)
                            || areDeclaredOn(type);
            return new Finding(isAnnotated, null);
        } catch (IllegalStateException | LinkageError classMissing) {
            String failure =
                    NestedExceptionUtils.getMostSpecificCause(classMissing).toString();
            return new Finding(areInClassFileOf(type, failure), failure);
        }
    }

    /** Unlike reflection, this does not load the classes that the methods mention. */
    private static boolean areInClassFileOf(Class<?> type, String failure) {
        try {
            AnnotationMetadata metadata = new SimpleMetadataReaderFactory(type.getClassLoader())
                    .getMetadataReader(type.getName())
                    .getAnnotationMetadata();
            return OWN.stream()
                    .map(Class::getName)
                    .anyMatch(own -> metadata.isAnnotated(own) || metadata.hasAnnotatedMethods(own));
        } catch (IOException | RuntimeException | LinkageError unreadable) {
            LOGGER.warn(
                    "If {} has OmniPaxos annotations, they have no effect: its methods cannot be inspected ({}), and its"
                            + " class file cannot be read ({}). In that case, add the missing class to the class path",
                    type.getName(),
                    failure,
                    unreadable.toString());
            return false;
        }
    }

    private static boolean areDeclaredOn(AnnotatedElement element) {
        for (Annotation annotation : element.getDeclaredAnnotations()) {
            Class<?> type = annotation.annotationType();
            if (!isOfPlatform(type) && ARE_OWN.get(type)) {
                return true;
            }
        }
        return false;
    }

    /** Classes of Spring and of the JDK cannot have the annotations of this library. */
    private static boolean isOfPlatform(Class<?> type) {
        String name = type.getName();
        return ClassCoverage.isOfSpring(name) || name.startsWith("java.");
    }
}
