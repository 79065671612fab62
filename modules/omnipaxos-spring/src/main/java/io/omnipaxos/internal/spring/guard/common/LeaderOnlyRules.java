package io.omnipaxos.internal.spring.guard.common;

import io.omnipaxos.internal.spring.checks.GuardedMethods;
import io.omnipaxos.internal.spring.timers.ScheduledMethod;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.MethodIntrospector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Which methods of which class are leader-only. Looks at each class once, whatever the number of these objects; safe for use
 * by any thread.
 */
public final class LeaderOnlyRules {

    private static final ClassValue<GuardedMethods> KNOWN = new ClassValue<>() {
        @Override
        protected GuardedMethods computeValue(Class<?> type) {
            return GuardedMethods.of(type);
        }
    };

    private static final ClassValue<List<ScheduledMethod>> SCHEDULED = new ClassValue<>() {
        @Override
        protected List<ScheduledMethod> computeValue(Class<?> type) {
            ReflectionUtils.MethodFilter isLeaderOnly =
                    method -> KNOWN.get(type).otherwise(method) != null;
            return MethodIntrospector.selectMethods(type, isLeaderOnly).stream()
                    .map(method -> ScheduledMethod.of(type, method))
                    .filter(method -> !method.schedules().isEmpty())
                    .toList();
        }
    };

    /**
     * What happens elsewhere to calls of a method, never {@link Otherwise#AUTO}.
     *
     * @param type the class of the bean
     * @return null if the method is not leader-only
     */
    public @Nullable Otherwise otherwise(Class<?> type, Method method) {
        return isCandidate(type) ? of(type).otherwise(method) : null;
    }

    /** Returns the leader-only scheduled methods of a class, selected in the same way as Spring selects scheduled methods. */
    public List<ScheduledMethod> scheduled(Class<?> type) {
        return isCandidate(type) ? SCHEDULED.get(ClassUtils.getUserClass(type)) : List.of();
    }

    /** Returns the unresolved {@code name} attributes of the leader-only methods of a class. */
    public Stream<String> names(Class<?> type) {
        return isCandidate(type) ? of(type).leaderOnly().stream().map(of(type)::name) : Stream.empty();
    }

    /** Whether a class has leader-only methods that receive messages. */
    public boolean hasMessageListeners(Class<?> type) {
        return isCandidate(type) && of(type).hasMessageListeners();
    }

    public GuardedMethods of(Class<?> type) {
        return KNOWN.get(ClassUtils.getUserClass(type));
    }

    /** Those of the proxy itself where it has no target. */
    public GuardedMethods of(MethodInvocation invocation) {
        return of(
                invocation.getThis() == null && invocation instanceof ProxyMethodInvocation ofProxy
                        ? ofProxy.getProxy().getClass()
                        : typeOf(invocation));
    }

    public static Class<?> typeOf(MethodInvocation invocation) {
        Object target = invocation.getThis();
        return target == null ? invocation.getMethod().getDeclaringClass() : target.getClass();
    }

    /**
     * Returns the {@code name} attribute that applies to a method, with its placeholders unresolved.
     *
     * @return empty if the method is not leader-only or requires the cluster's leadership
     */
    public String name(Class<?> type, Method method) {
        return isCandidate(type) ? of(type).name(method) : "";
    }

    /** Whether it is worth a look. */
    public static boolean isCandidate(Class<?> type) {
        return OwnAnnotations.mayBeOn(type);
    }
}
