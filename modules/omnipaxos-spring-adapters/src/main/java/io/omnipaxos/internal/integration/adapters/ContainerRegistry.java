package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ReflectionUtils;

/**
 * A Kafka, AMQP or JMS registry with leader-only containers. Once the context is refreshed, the start of such a registry
 * ignores {@code autoStartup}. The three have no common type, and no public access to that state.
 */
final class ContainerRegistry {

    private final SmartLifecycle registry;
    private final Set<SmartLifecycle> excluded = ConcurrentHashMap.newKeySet();

    ContainerRegistry(SmartLifecycle registry) {
        this.registry = registry;
    }

    /** Whether {@link #startOthers} can leave containers out. */
    boolean canExclude() {
        return containersGetter() != null
                && NonPublicMember.REGISTRY_REFRESHED.isIn(registry)
                && !NonPublicMember.REGISTRY_ALWAYS_STARTS.isMissingIn(registry);
    }

    void exclude(SmartLifecycle container) {
        excluded.add(container);
    }

    /** Starts the registry and the containers that it would start, except for the excluded ones. */
    void startOthers() {
        Method containers = containersGetter();
        if (containers == null
                || !Boolean.TRUE.equals(NonPublicMember.REGISTRY_REFRESHED.read(registry))
                || Boolean.FALSE.equals(NonPublicMember.REGISTRY_ALWAYS_STARTS.read(registry))) {
            registry.start();
            return;
        }
        NonPublicMember.REGISTRY_REFRESHED.write(registry, false);
        try {
            registry.start();
        } finally {
            NonPublicMember.REGISTRY_REFRESHED.write(registry, true);
        }

        for (Object each : (Collection<?>) Objects.requireNonNull(ReflectionUtils.invokeMethod(containers, registry))) {
            if (each instanceof SmartLifecycle container
                    && !container.isAutoStartup()
                    && !excluded.contains(container)) {
                container.start();
            }
        }
    }

    private @Nullable Method containersGetter() {
        return NonPublicMember.methodOf(registry, "getListenerContainers");
    }
}
