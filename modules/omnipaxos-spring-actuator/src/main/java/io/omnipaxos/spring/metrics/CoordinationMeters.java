package io.omnipaxos.spring.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.SessionStatus;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.operations.overview.StuckLocks;
import io.omnipaxos.internal.spring.node.NodeStart;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.spring.NamedLeaderChangedEvent;
import io.omnipaxos.spring.node.Standby;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** The meters of names and locks, registered while the node runs. Each declared name has a gauge; lock keys have none. */
public final class CoordinationMeters implements SmartLifecycle {

    private final MeterRegistry registry;
    private final Coordinator coordinator;
    private final List<Meter> meters = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    private @Nullable StuckLocks stuckLocks;
    private @Nullable Standby standby;

    /**
     * For the library only.
     *
     * @hidden
     */
    public CoordinationMeters(MeterRegistry registry, Coordinator coordinator) {
        this.registry = registry;
        this.coordinator = coordinator;
    }

    /** Also reaches a bean that the application has defined itself. */
    @Autowired(required = false)
    synchronized void connect(StuckLocks omniPaxosStuckLocks, Standby omniPaxosStandby) {
        this.standby = omniPaxosStandby;
        this.stuckLocks = omniPaxosStuckLocks;
    }

    @Override
    public synchronized void start() {
        gauge("omnipaxos.names.held", "Named leaderships that this node holds", SessionStatus::namesHeld);
        gauge("omnipaxos.locks.held", "Locks that this node holds", SessionStatus::locksHeld);
        gauge("omnipaxos.locks.waiting", "Unfinished lock requests of this node", SessionStatus::locksWaiting);
        meters.add(Gauge.builder("omnipaxos.locks.taken", coordinator, Coordinator::countLocks)
                .description("Locks that are taken in the cluster")
                .register(registry));
        if (stuckLocks != null) {
            register(stuckLocks);
        }
        if (standby != null) {
            meters.add(Gauge.builder("omnipaxos.standby", standby, CoordinationMeters::secondsOnStandby)
                    .description("For how long this node has been on standby, or 0")
                    .baseUnit("seconds")
                    .register(registry));
        }
        long before = coordinator.status().sessionsLost();
        meters.add(FunctionCounter.builder(
                        "omnipaxos.sessions.lost",
                        coordinator,
                        source -> source.status().sessionsLost() - before)
                .description("Sessions of this node that ended unplanned, with their names and locks")
                .register(registry));
        coordinator.leaderships().status().stream().filter(NameStatus::declared).forEach(name -> register(name.name()));
    }

    /** At least one, because the time comes from the clock of the node that took the request. */
    private static double secondsOnStandby(Standby standby) {
        return standby.nodes().stream()
                .filter(node -> node.pid() == standby.ownPid())
                .mapToLong(node -> Math.max(
                        1, Duration.between(node.since(), Instant.now()).toSeconds()))
                .sum();
    }

    private void gauge(String name, String description, ToIntFunction<SessionStatus> value) {
        meters.add(Gauge.builder(name, coordinator, source -> value.applyAsInt(source.status()))
                .description(description)
                .register(registry));
    }

    private void register(StuckLocks locks) {
        for (StuckLocks.Reason reason : StuckLocks.Reason.values()) {
            meters.add(Gauge.builder("omnipaxos.locks.stuck", locks, source -> source.oldestSeconds(reason))
                    .description("Age of the oldest stuck lock that this node knows of, or 0")
                    .baseUnit("seconds")
                    .tag("reason", reason.name().toLowerCase(Locale.ROOT))
                    .register(registry));
        }
    }

    /** Covers names that are declared after the start. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @EventListener
    synchronized void holderChanged(NamedLeaderChangedEvent event) {
        if (isRunning()) {
            register(event.name());
        }
    }

    private void register(String name) {
        // The event of a child context's node also arrives here.
        coordinator
                .leaderships()
                .find(name)
                .filter(leadership -> names.add(name))
                .ifPresent(leadership -> meters.add(Gauge.builder(
                                "omnipaxos.name.leader",
                                leadership,
                                source -> LeadershipView.of(source).admitsWork() ? 1 : 0)
                        .description("1 while this node holds the name and admits work")
                        .tag("name", name)
                        .register(registry)));
    }

    @Override
    public synchronized void stop() {
        meters.forEach(registry::remove);
        meters.clear();
        names.clear();
    }

    @Override
    public synchronized boolean isRunning() {
        return !meters.isEmpty();
    }

    @Override
    public int getPhase() {
        return NodeStart.PHASE + 1;
    }
}
