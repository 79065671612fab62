package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.util.ClassUtils;

/** Checks a group of the health endpoint. */
public final class HealthGroup implements Supplier<Optional<String>> {

    private final String name;
    private final HealthEndpoint endpoint;

    /** @throws OmniPaxosStartupException if the application has no such group */
    public HealthGroup(String name, BeanFactory beans) {
        boolean present = ClassUtils.isPresent(
                "org.springframework.boot.health.actuate.endpoint.HealthEndpoint", HealthGroup.class.getClassLoader());
        HealthEndpoint found =
                present ? beans.getBeanProvider(HealthEndpoint.class).getIfAvailable() : null;
        HealthEndpointGroups groups =
                present ? beans.getBeanProvider(HealthEndpointGroups.class).getIfAvailable() : null;
        if (found == null || groups == null) {
            throw fault(
                    name,
                    "the application has no health endpoint",
                    "Add spring-boot-starter-actuator and expose the health endpoint, or remove the property to follow the"
                            + " readiness state.");
        }
        Collection<String> names = groups.getNames();
        if (!names.contains(name)) {
            throw fault(
                    name,
                    "the health groups are " + new TreeSet<>(names),
                    "Use one of these names, or define the group with management.endpoint.health.group." + name
                            + ".include.");
        }
        this.name = name;
        this.endpoint = found;
    }

    /** Returns why the group is unhealthy. A group without contributors is healthy. */
    @Override
    public Optional<String> get() {
        return Optional.ofNullable(endpoint.healthForPath(name))
                .map(health -> health.getStatus().getCode())
                .filter(status -> status.equals("DOWN") || status.equals("OUT_OF_SERVICE"))
                .map(status -> "the health group '" + name + "' is " + status);
    }

    private static OmniPaxosStartupException fault(String name, String cause, String action) {
        return new OmniPaxosStartupException(
                List.of(new StartupFault("omnipaxos.step-aside.health-group is '" + name + "', but " + cause, action)));
    }
}
