package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.StringValueResolver;

/**
 * How a leader-only scheduled method is declared.
 *
 * @param annotation of the method, or else of its class
 * @param name of the job
 * @param hasStatedName whether the annotation states that name
 */
public record JobMethod(LeaderOnly annotation, String name, boolean hasStatedName) {

    public static JobMethod of(String bean, Class<?> type, Method method, StringValueResolver resolver) {
        LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        if (annotation == null) {
            annotation = Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class));
        }
        String stated = resolver.resolveStringValue(annotation.job());
        if (stated != null && !stated.isBlank()) {
            return new JobMethod(annotation, stated.strip(), true);
        }
        String owner = ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean;
        return new JobMethod(annotation, owner + "." + method.getName(), false);
    }
}
