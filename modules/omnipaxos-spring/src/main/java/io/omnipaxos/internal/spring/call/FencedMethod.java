package io.omnipaxos.internal.spring.call;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.WhileLeader;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * What the annotations of a guarded method say about fencing.
 *
 * @param asLeader whether {@code @LeaderOnly} or {@code @WhileLeader} asks for strict fencing. The class's annotation counts too, so that no method loses it by accident
 * @param withLock whether {@code @Exclusive} or {@code @RunOnce} asks for it
 * @param isUnfenced whether the method or its class opts out
 * @param keyedJob the job whose handler this stands for, or null. Its options take the place of the annotations
 * @param isTransactionalHandler whether that job calls the handler in a transaction
 * @param hasWarned whether a call that was not protected has been reported
 */
public record FencedMethod(
        Class<?> type,
        Method method,
        boolean asLeader,
        boolean withLock,
        boolean isUnfenced,
        @Nullable String keyedJob,
        boolean isTransactionalHandler,
        AtomicBoolean hasWarned) {

    private static final ClassValue<Map<Method, FencedMethod>> KNOWN = new ClassValue<>() {
        @Override
        protected Map<Method, FencedMethod> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    public static FencedMethod of(MethodInvocation invocation) {
        Object target = invocation.getThis();
        Object typed = target == null ? ((ProxyMethodInvocation) invocation).getProxy() : target;
        return of(typed.getClass(), invocation.getMethod());
    }

    public static FencedMethod of(Class<?> beanType, Method called) {
        Class<?> type = ClassUtils.getUserClass(beanType);
        Map<Method, FencedMethod> known = KNOWN.get(type);
        FencedMethod found = known.get(called);
        if (found == null) {
            // One instance, whether the method is called through an interface or its class.
            found = known.computeIfAbsent(
                    AopUtils.getMostSpecificMethod(called, type),
                    method -> new FencedMethod(
                            type,
                            method,
                            isFenced(method, LeaderOnly.class)
                                    || isFenced(type, LeaderOnly.class)
                                    || isFenced(method, WhileLeader.class),
                            isFenced(method, Exclusive.class) || isFenced(method, RunOnce.class),
                            optsOut(method) || optsOut(type),
                            null,
                            false,
                            new AtomicBoolean()));
            known.put(called, found);
        }
        return found;
    }

    private static boolean isFenced(AnnotatedElement element, Class<? extends Annotation> annotation) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                .get(annotation)
                .getValue("fenced", Boolean.class)
                .orElse(false);
    }

    private static boolean optsOut(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(Unfenced.class);
    }

    /** Whether an annotation asks for strict fencing. */
    public boolean isExplicit() {
        return asLeader || withLock;
    }

    /** Returns this method as if no annotation asked for strict fencing. */
    public FencedMethod withoutRequest() {
        return new FencedMethod(type, method, false, false, isUnfenced, keyedJob, isTransactionalHandler, hasWarned);
    }

    /** Returns how the application asks for fencing, for a message. */
    public String declaration() {
        return keyedJob == null ? "fenced = true" : isTransactionalHandler ? "transactional()" : "fenced()";
    }

    public StartupFault withoutJdbc() {
        return new StartupFault(
                this + " is fenced, but fenced transactions need Spring JDBC",
                "Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa, or remove " + declaration() + ".");
    }

    @Override
    public String toString() {
        return keyedJob != null
                ? "KeyedJobs.Handler.run() of the job " + keyedJob
                : type.getName() + "." + method.getName() + "()";
    }
}
