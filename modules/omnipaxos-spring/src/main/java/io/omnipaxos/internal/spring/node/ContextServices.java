package io.omnipaxos.internal.spring.node;

import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.node.apply.Services;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.internal.service.map.MapService;
import io.omnipaxos.node.Committed;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.state.MapStateMachine;
import io.omnipaxos.spring.state.ReplicatedLog;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Collects the services of an application context for whichever log runs them: the maps, the application's
 * {@link StateMachine}, and every {@link Service} bean.
 */
public final class ContextServices {

    private static final String AUTO_CONFIGURED_MAPS = "omniPaxosReplicatedMaps";

    private final ListableBeanFactory beans;
    private final @Nullable Integer featureLevel;

    /** The maps next to a custom state machine. Not a bean, so that the application's stays the only one of its type. */
    private final MapStateMachine additionalMaps = new MapStateMachine();

    /** Looks up no bean yet: a state machine may depend on the log. */
    public ContextServices(ListableBeanFactory beans, @Nullable Integer featureLevel) {
        this.beans = beans;
        this.featureLevel = featureLevel;
    }

    /**
     * Returns the services for one start of a log.
     *
     * @throws OmniPaxosStartupException if they do not support the configured feature level
     */
    public Services forStart() {
        StateMachine machine = beans.getBeanProvider(StateMachine.class).getObject();
        List<Service> builtIn = new ArrayList<>();
        builtIn.add(
                machine instanceof MapStateMachine maps
                        ? new MapService(maps.store(), true)
                        : new MapService(additionalMaps.store(), !embedsMaps(machine)));
        builtIn.addAll(beans.getBeansOfType(Service.class, false, false).values());
        Services services = new Services(machine instanceof MapStateMachine ? null : machine, builtIn, featureLevel);
        if (featureLevel != null
                && (featureLevel < Services.OPERATIONS_LEVEL || featureLevel > Services.TICKETS_LEVEL)) {
            throw new OmniPaxosStartupException(
                    List.of(
                            new StartupFault(
                                    "omnipaxos.feature-level is " + featureLevel
                                            + ", which this release does not support.",
                                    "Remove the property. The stored data is then raised to level 3, or to level 5 with the ticket table. The changelog says which releases can still read it.")));
        }
        return services;
    }

    /** Before there were services, an application could only have both by delegating to maps that it assembled itself. */
    private boolean embedsMaps(StateMachine machine) {
        return hasMapsBean()
                || Arrays.stream(beans.getBeanNamesForType(ReplicatedMaps.class, true, false))
                        .anyMatch(name -> !name.equals(AUTO_CONFIGURED_MAPS))
                || ReflectionUtils.findField(AopUtils.getTargetClass(machine), null, MapStateMachine.class) != null;
    }

    private boolean hasMapsBean() {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, MapStateMachine.class, true, false).length
                > 0;
    }

    /** The state that {@link ReplicatedMaps} reads. */
    public MapStateMachine maps() {
        return hasMapsBean() ? beans.getBean(MapStateMachine.class) : additionalMaps;
    }

    /** The log that {@link ReplicatedMaps} writes to. Next to a custom state machine, it addresses the map service. */
    public ReplicatedLog mapLog(ReplicatedLog log) {
        ServiceLog services = log instanceof ServiceLog same
                ? same
                : beans.getBeanProvider(ServiceLog.class).getIfUnique();
        return services == null || hasMapsBean() ? log : new AddressedLog(services, MapService.ID);
    }

    private record AddressedLog(ServiceLog log, int service) implements ReplicatedLog {

        @Override
        public CompletableFuture<Committed> append(byte[] command) {
            return log.append(service, command);
        }

        @Override
        public CompletableFuture<Long> readBarrier() {
            return log.readBarrier();
        }
    }
}
