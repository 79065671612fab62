package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.leadership.Leader;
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

    private static final String REASON = "reason";

    private final Supplier<Optional<NodeStatus>> status;
    private final Supplier<Optional<String>> joining;
    private final Supplier<Optional<String>> notStarted;
    private final Duration leaderlessAfter;
    private final boolean singleNodeConfirmed;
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
        this.status = status;
        this.joining = joining;
        this.notStarted = notStarted;
        this.leaderlessAfter = leaderlessAfter;
        this.singleNodeConfirmed = singleNodeConfirmed;
    }

    @Override
    protected void doHealthCheck(Health.Builder report) {
        // Before the status: a node that becomes a member in this moment was not removed.
        Optional<String> doing = joining.get();
        status.get()
                .ifPresentOrElse(
                        present -> describe(report, present, doing), () -> describeBeforeTheStart(report, doing));
        coordination.check(report);
        components.check(report);
        jobs.check(report);
    }

    private void describeBeforeTheStart(Health.Builder report, Optional<String> joins) {
        Optional<String> failure = notStarted.get();
        if (failure.isPresent()) {
            report.down().withDetail(REASON, failure.get());
            return;
        }
        joins.ifPresentOrElse(
                doing -> report.outOfService().withDetail(REASON, "joins the cluster: " + doing),
                () -> report.unknown().withDetail(REASON, "the node has not started yet"));
    }

    private void describe(Health.Builder report, NodeStatus node, Optional<String> joins) {
        report.withDetail("pid", node.pid());
        switch (node.state()) {
            case NEW -> report.unknown().withDetail(REASON, "the node has not started yet");
            case RUNNING -> describeRunning(report, node, joins);
            case STOPPED -> report.outOfService().withDetail(REASON, "the node is stopped");
            case FAILED -> report.down().withDetail(REASON, String.valueOf(node.failure()));
        }
    }

    private void describeRunning(Health.Builder report, NodeStatus node, Optional<String> joins) {
        ClusterConfiguration configuration = node.configuration();
        if (configuration.contains(node.pid())) {
            if (node.withoutVote() != null) {
                report.withDetail("withoutVote", node.withoutVote());
            }
            String features = node.features().message();
            if (features != null) {
                report.withDetail("featureLevel", features);
            }
            if (configuration.nodes().size() == 1 && !singleNodeConfirmed) {
                report.withDetail(
                        "singleNode",
                        "this node is the only member and leads regardless of other replicas; configure a cluster, or"
                                + " confirm a single instance with omnipaxos.single-node=true");
            }
            describeLeader(report, node);
            return;
        }
        String reason = joins.map(doing -> "joins the cluster: " + doing + "; it is not a member of configuration "
                        + configuration.id() + " of the nodes " + configuration.nodes() + " yet")
                .orElseGet(
                        () -> (configuration.id() == 1 ? "follows the log, but is not a member of" : "was removed by")
                                + " configuration " + configuration.id() + ", which has the nodes "
                                + configuration.nodes());
        report.outOfService().withDetail(REASON, reason);
    }

    private void describeLeader(Health.Builder report, NodeStatus node) {
        Leader leader = node.leader();
        if (leader != null) {
            String reason = leader.pid() == node.pid() ? "this node leads" : "node " + leader.pid() + " leads";
            report.up().withDetail("leader", leader.pid()).withDetail(REASON, reason);
            return;
        }
        Duration leaderless = Optional.ofNullable(node.leaderless()).orElse(Duration.ZERO);
        String since = "for " + leaderless.toMillis() + " ms";
        if (leaderless.compareTo(leaderlessAfter) >= 0) {
            report.outOfService().withDetail(REASON, "no leader is known " + since + "; " + reachable(node));
        } else {
            String before = node.everLed() ? "no leader is known " : "the first election has not finished ";
            report.unknown().withDetail(REASON, before + since);
        }
    }

    private static String reachable(NodeStatus node) {
        long reachable =
                node.peers().stream().filter(NodeStatus.PeerStatus::reachable).count();
        return reachable + " of " + node.peers().size() + " peers respond";
    }
}
