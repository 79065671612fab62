package io.omnipaxos.internal.actuate;

import io.omnipaxos.internal.adapters.LeaderLifecycles;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Up while a leader is heard, whether or not it is this node; unknown before the first election and while a leader is
 * missed for a short time, then out of service, as a node is that is no member; down once the node had to stop itself,
 * and while a leader-only component keeps failing.
 */
public final class OmniPaxosHealthIndicator extends AbstractHealthIndicator {

    private final LeaderHealth health;
    private final CoordinationHealth coordination;
    private final ComponentHealth components;
    private final JobHealth jobs;

    /** Creates an indicator whose details also report the jobs that do not run, and unfinished run-once work. */
    public OmniPaxosHealthIndicator(
            Supplier<Optional<NodeStatus>> status,
            Supplier<Optional<String>> joining,
            Supplier<Optional<String>> notStarted,
            Duration leaderlessAfter,
            boolean singleNodeConfirmed,
            @Nullable Coordinator coordinator,
            @Nullable LeaderLifecycles lifecycles,
            @Nullable ScheduledJobs jobs,
            Supplier<List<String>> unfinishedRunOnce) {
        super("The health check of the node failed");
        this.jobs = new JobHealth(jobs, unfinishedRunOnce);
        this.components = new ComponentHealth(lifecycles == null ? List::of : lifecycles::problems);
        this.coordination = new CoordinationHealth(coordinator);
        this.health = new LeaderHealth(status, joining, notStarted, leaderlessAfter, singleNodeConfirmed);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        health.check(builder);
        coordination.check(builder);
        components.check(builder);
        jobs.check(builder);
    }
}
