package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.reflection.ListenerMethods;
import io.omnipaxos.spring.LeaderChangedEvent;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.NamedLeaderChangedEvent;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import io.omnipaxos.spring.NamedLeaderRevokedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.context.ApplicationListener;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ReflectionUtils;

/**
 * Makes beans with callbacks at start-up in an application of lazy beans as well: nobody else may ask for them, and a
 * bean that is not there is not told. Listeners of the events too: they would be made on the thread of the callbacks while
 * the start makes others. One that is annotated as lazy itself stays lazy. For a {@code @Bean} method,
 * the classes that it may return count as well.
 */
public final class EagerCallbackBeans implements LazyInitializationExcludeFilter {

    private static final List<Class<?>> EVENTS = List.of(
            LeaderElectedEvent.class,
            LeaderRevokedEvent.class,
            LeaderChangedEvent.class,
            NamedLeaderElectedEvent.class,
            NamedLeaderRevokedEvent.class,
            NamedLeaderChangedEvent.class);

    @Override
    public boolean isExcluded(String beanName, BeanDefinition definition, Class<?> beanType) {
        if (isNeeded(beanType)) {
            return true;
        }
        MethodMetadata factory =
                definition instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        return factory != null
                && (factory.isAnnotated(LeaderLifecycle.class.getName())
                        || BeanMethodResults.of(factory.getDeclaringClassName(), factory.getMethodName(), beanType)
                                .stream()
                                .anyMatch(EagerCallbackBeans::isNeededBehindDeclaredType));
    }

    /** Spring does not see the scheduled methods, listeners or lifecycle of such a class either. */
    private static boolean isNeededBehindDeclaredType(Class<?> type) {
        try {
            return OwnAnnotations.mayBeOn(type)
                    || AnnotatedElementUtils.hasAnnotation(type, LeaderLifecycle.class)
                    || isNeeded(type);
        } catch (OmniPaxosStartupException classMissing) {
            // The method may choose this class only if the application has the library that the class needs.
            return false;
        }
    }

    private static boolean isNeeded(Class<?> beanType) {
        return !CallbackMethods.of(beanType).isEmpty() || isListener(beanType);
    }

    private static boolean isListener(Class<?> beanType) {
        try {
            return isEvent(GenericTypeResolver.resolveTypeArgument(beanType, ApplicationListener.class))
                    || Stream.of(ReflectionUtils.getUniqueDeclaredMethods(
                                    beanType, ReflectionUtils.USER_DECLARED_METHODS))
                            .anyMatch(EagerCallbackBeans::listens);
        } catch (IllegalStateException | LinkageError | TypeNotPresentException classMissing) {
            // Spring finds no listeners in such a class either.
            return false;
        }
    }

    private static boolean listens(Method method) {
        return ListenerMethods.eventsOf(method).stream().anyMatch(EVENTS::contains);
    }

    private static boolean isEvent(@Nullable Class<?> type) {
        return type != null && EVENTS.contains(type);
    }
}
