package io.omnipaxos.internal.spring.callback;

import static io.omnipaxos.internal.spring.callback.CallbackKind.REVOKED;

import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.NamedLeaderRevokedEvent;
import io.omnipaxos.spring.StartupFault;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.core.NativeDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Finds the revoked callbacks and listeners beside leader-only work that do not state their order. No default is right for all: before
 * the work, one clears state under a job, and after it, another stops a consumer too late.
 */
final class RevocationOrders {

    private static final String STATE_ORDER =
            "@OnLeaderRevoked(usedByWork = true) if it closes or clears something, so that it is called"
                    + " after the running work. Write @OnLeaderRevoked(stopsWork = true) if it stops work or a source of work, such as a"
                    + " consumer, so that it is called at once. Split a method that does both.";

    private RevocationOrders() {}

    /** The names of the callbacks must be valid. */
    static List<StartupFault> faults(ConfigurableListableBeanFactory beans, LeadershipNames names) {
        Collection<Class<?>> types = OwnAnnotations.beansIn(beans).values();
        Set<String> withWork = types.stream()
                .flatMap(type -> Stream.concat(
                        new LeaderOnlyRules().names(type),
                        CallbackMethods.of(type).methods(CallbackKind.TASK).map(CallbackKind.TASK::nameOn)))
                .filter(name -> names.declare(name, "").isEmpty())
                .map(names::resolve)
                .collect(Collectors.toSet());
        List<StartupFault> faults = new ArrayList<>();
        types.stream()
                .flatMap(type -> CallbackMethods.of(type).methods(REVOKED))
                .filter(method -> REVOKED.stopsWork(method)
                        ? REVOKED.isUsedByWork(method)
                        : !REVOKED.isUsedByWork(method) && withWork.contains(names.resolve(REVOKED.nameOn(method))))
                .forEach(method -> add(faults, "@OnLeaderRevoked method ", method, "Write "));
        for (String name : withWork) {
            Class<?> event = name.isEmpty() ? LeaderRevokedEvent.class : NamedLeaderRevokedEvent.class;
            Stream.concat(ListenerCollector.listenersOf(event, beans).stream(), listenerBeansOf(event, beans))
                    .forEach(method ->
                            add(faults, "The listener of the revoked event ", method, "Replace the listener with "));
        }
        return faults;
    }

    /** Returns the method of each {@link ApplicationListener} for the event, except those of infrastructure beans. */
    private static Stream<Method> listenerBeansOf(Class<?> event, ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(ApplicationListener.class, true, false))
                .filter(beans::containsBeanDefinition)
                .filter(name -> beans.getBeanDefinition(name).getRole() != BeanDefinition.ROLE_INFRASTRUCTURE)
                .flatMap(name -> {
                    Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
                    // A lambda's class has no type arguments, but its bean method has.
                    return type != null
                                    && (event == payloadOf(ResolvableType.forClass(type))
                                            || event
                                                    == payloadOf(beans.getMergedBeanDefinition(name)
                                                            .getResolvableType()))
                            ? Stream.of(ClassUtils.getMethod(
                                    ClassUtils.getUserClass(type), "onApplicationEvent", ApplicationEvent.class))
                            : Stream.empty();
                });
    }

    private static @Nullable Class<?> payloadOf(ResolvableType listener) {
        return listener.as(ApplicationListener.class)
                .getGeneric()
                .as(PayloadApplicationEvent.class)
                .getGeneric()
                .resolve();
    }

    /** A native image has no class files to read, and has passed this check on the JVM. */
    private static void add(List<StartupFault> faults, String kind, Method method, String verb) {
        if (!NativeDetector.inNativeImage() && !LoggingCode.onlyLogs(method)) {
            faults.add(new StartupFault(
                    kind + method.getDeclaringClass().getName() + "." + method.getName()
                            + "() does not state whether it must run before or after the running leader-only work",
                    verb + STATE_ORDER));
        }
    }
}
