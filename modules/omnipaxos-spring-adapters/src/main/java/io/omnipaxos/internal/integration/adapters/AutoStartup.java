package io.omnipaxos.internal.integration.adapters;

import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import java.lang.reflect.Method;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ReflectionUtils;

/** The {@code autoStartup} property, which most of Spring's components have but no interface declares. */
final class AutoStartup {

    private AutoStartup() {}

    /** Disables automatic startup if the component has a setter for it, and returns whether it is now disabled. */
    static boolean disable(SmartLifecycle component) {
        Method setter = NonPublicMember.methodOf(component, "setAutoStartup", boolean.class);
        if (setter != null) {

            ReflectionUtils.invokeMethod(setter, component, false);
        }
        return !component.isAutoStartup();
    }
}
