package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Which methods {@code @LeaderOnly} on a class covers: the work, and not what sets up a node or asks for its state. */
public final class ClassCoverage {

    private static final List<String> NEVER_COVERED_BY_CLASS = List.of(
            OnLeaderElected.class.getName(),
            OnLeaderRevoked.class.getName(),
            OnLeaderChanged.class.getName(),
            WhileLeader.class.getName(),
            "org.springframework.web.bind.annotation.ExceptionHandler",
            "org.springframework.web.bind.annotation.ModelAttribute",
            "org.springframework.web.bind.annotation.InitBinder",
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy");

    /** What the container calls on every node. A {@code stop()} that a follower refuses would hang its shutdown. */
    private static final List<Class<?>> CONTAINER_INTERFACES = List.of(
            Aware.class,
            InitializingBean.class,
            DisposableBean.class,
            SmartInitializingSingleton.class,
            Lifecycle.class,
            Phased.class,
            Ordered.class);

    /** Interfaces of Spring by which beans set up a node or tell its state, by the end of their names. */
    private static final List<String> SET_UP = List.of(
            "Configurer", "Customizer", "Initializer", "PostProcessor", "Registrar", "Indicator", "Contributor");

    /** What each class that is written in Groovy has, for its callers. */
    private static final String GROOVY = "groovy.lang.GroovyObject";

    private static final String METERS = "io.micrometer.core.instrument.binder.MeterBinder";

    private ClassCoverage() {}

    static boolean covers(CandidateMethod candidate) {
        Method method = candidate.method();
        int modifiers = method.getModifiers();
        return !Modifier.isStatic(modifiers)
                && !Modifier.isPrivate(modifiers)
                && (!Modifier.isProtected(modifiers) || candidate.isQuartzJob())
                && !(method.getName().equals("close") && method.getParameterCount() == 0)
                && !candidate.takesJobData()
                && !candidate.isToldOfRevocation()
                && !ReflectionUtils.isObjectMethod(method)
                && NEVER_COVERED_BY_CLASS.stream().noneMatch(candidate.annotations()::isPresent)
                && !(candidate.isFinal() && isOfSpring(method.getDeclaringClass()))
                && !(candidate.isHidden() && !candidate.isBegunByNode())
                && !isCalledByContainer(candidate);
    }

    private static boolean isCalledByContainer(CandidateMethod candidate) {
        if (candidate.isApplicationListener()) {
            return candidate.raised() == Raised.BY_EVERY_NODE;
        }
        Method method = candidate.method();
        return Supertypes.of(candidate.type()).stream()
                .filter(type -> type.isInterface() && isOfContainer(type))
                .anyMatch(container -> ClassUtils.hasMethod(container, method.getName(), method.getParameterTypes()));
    }

    private static boolean isOfContainer(Class<?> container) {
        String name = container.getName();
        return name.equals(METERS)
                || name.equals(GROOVY)
                || name.startsWith("org.springframework.aop.")
                || (isOfSpring(container)
                        && (SET_UP.stream().anyMatch(name::endsWith)
                                || CONTAINER_INTERFACES.stream().anyMatch(base -> base.isAssignableFrom(container))));
    }

    private static boolean isOfSpring(Class<?> type) {
        return isOfSpring(type.getName());
    }

    /** Returns whether a class belongs to Spring itself. Spring's sample projects count as applications. */
    public static boolean isOfSpring(String className) {
        return className.startsWith("org.springframework.") && !className.startsWith("org.springframework.samples.");
    }
}
