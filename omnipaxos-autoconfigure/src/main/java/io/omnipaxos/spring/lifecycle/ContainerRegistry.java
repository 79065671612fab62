package io.omnipaxos.spring.lifecycle;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ReflectionUtils;

/**
 * A Kafka, AMQP or JMS registry with leader-only containers. Once the context is refreshed, the start of such a registry
 * ignores {@code autoStartup}. The three have no common type, and no public access to that state.
 */
final class ContainerRegistry {

    private static final String REFRESHED = "contextRefreshed";

    /** Only Kafka's registry has this setting. */
    private static final String ALWAYS_STARTS = "alwaysStartAfterRefresh";

    private final SmartLifecycle registry;
    private final Set<SmartLifecycle> excluded = ConcurrentHashMap.newKeySet();

    ContainerRegistry(SmartLifecycle registry) {
        this.registry = registry;
    }

    void exclude(SmartLifecycle container) {
        excluded.add(container);
    }

    /** Starts the registry and the containers that it would start, except for the excluded ones. */
    void startOthers() {
        DirectFieldAccessor fields = new DirectFieldAccessor(registry);
        Method containers = ReflectionUtils.findMethod(registry.getClass(), "getListenerContainers");
        if (containers == null || !flag(fields, REFRESHED, false) || !flag(fields, ALWAYS_STARTS, true)) {
            registry.start();
            return;
        }
        fields.setPropertyValue(REFRESHED, false);
        try {
            registry.start();
        } finally {
            fields.setPropertyValue(REFRESHED, true);
        }
        ReflectionUtils.makeAccessible(containers);
        for (Object each : (Collection<?>) Objects.requireNonNull(ReflectionUtils.invokeMethod(containers, registry))) {
            if (each instanceof SmartLifecycle container
                    && !container.isAutoStartup()
                    && !excluded.contains(container)) {
                container.start();
            }
        }
    }

    private static boolean flag(DirectFieldAccessor fields, String name, boolean ifMissing) {
        return fields.isReadableProperty(name) ? Boolean.TRUE.equals(fields.getPropertyValue(name)) : ifMissing;
    }
}
