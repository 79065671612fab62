package io.omnipaxos.internal.aot;

import io.omnipaxos.internal.actuate.Boot3HealthIndicator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;

/** Registers the health types that are used reflectively, because they moved between Spring Boot 3 and 4. */
final class HealthHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        for (String location : List.of("actuate.health.", "health.actuate.endpoint.", "health.contributor.")) {
            for (String type : List.of(
                    "HealthEndpoint",
                    "HealthEndpointGroups",
                    "HealthComponent",
                    "HealthDescriptor",
                    "Health",
                    "Health$Builder",
                    "Status")) {
                String name = "org.springframework.boot." + location + type;
                hints.reflection().registerTypeIfPresent(loader, name, MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
        if (ClassUtils.isPresent(Boot3HealthIndicator.TYPE, loader)) {
            Class<?> indicator = ClassUtils.resolveClassName(Boot3HealthIndicator.TYPE, loader);
            hints.proxies().registerJdkProxy(AopProxyUtils.completeJdkProxyInterfaces(indicator));
        }
    }
}
