package io.omnipaxos.internal.spring.web;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.ControllerAdviceBean;

/** Whether the application itself handles an exception: its type, not one above it. */
public final class ApplicationHandlers {

    private final Map<Class<?>, Set<Class<?>>> byType = new ConcurrentHashMap<>();
    private final Supplier<List<ControllerAdviceBean>> advices;

    public ApplicationHandlers(ListableBeanFactory beanFactory) {
        this.advices = SingletonSupplier.of(() -> ControllerAdviceBean.findAnnotatedBeans(beanFactory));
    }

    /**
     * Whether it does for this handler.
     *
     * @param controller the class of the handler, null for a handler that is no method of a controller
     */
    boolean handle(@Nullable Class<?> controller, Class<?> exception) {
        return (controller != null && handledBy(controller).contains(exception))
                || advices.get().stream()
                        .filter(advice -> advice.isApplicableToBeanType(controller))
                        .map(ControllerAdviceBean::getBeanType)
                        .anyMatch(type -> type != null && handledBy(type).contains(exception));
    }

    private Set<Class<?>> handledBy(Class<?> type) {
        return byType.computeIfAbsent(
                ClassUtils.getUserClass(type),
                userType -> MethodIntrospector.selectMethods(userType, (MethodIntrospector.MetadataLookup<Class<?>[]>)
                                ApplicationHandlers::handledBy)
                        .values()
                        .stream()
                        .flatMap(Arrays::stream)
                        .collect(Collectors.toSet()));
    }

    /** The types of the annotation, or those of the parameters where it names none. */
    private static Class<?> @Nullable [] handledBy(Method method) {
        ExceptionHandler annotation = AnnotatedElementUtils.findMergedAnnotation(method, ExceptionHandler.class);
        if (annotation == null) {
            return null;
        }
        return annotation.exception().length == 0 ? method.getParameterTypes() : annotation.exception();
    }
}
