package io.omnipaxos.internal.spring.candidacy;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.spring.candidacy.StepAsidePolicy.Check;
import io.omnipaxos.internal.spring.candidacy.StepAsidePolicy.Decision;
import io.omnipaxos.internal.spring.candidacy.StepAsidePolicy.Leader;
import io.omnipaxos.internal.spring.node.NodeLifeCycle;
import io.omnipaxos.internal.support.concurrent.Daemons;
import io.omnipaxos.internal.support.prose.Escapes;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.node.OmniPaxosNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Checks the application's health and the node's standby periodically, and applies the {@link StepAsidePolicy} to the node. Without health
 * checks, it has a thread only from the first standby on.
 */
public final class StepAside implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    private static final Logger LOG = LoggerFactory.getLogger(StepAside.class);

    private final NodeLifeCycle node;
    private final Leadership leadership;
    private final Settings settings;
    private final Supplier<Optional<String>> problem;
    private final StandbyWatch standby;

    /** Null during startup, which is not a failure: a leader-only runner may be what delays readiness. */
    private volatile @Nullable ReadinessState readiness;

    private volatile @Nullable ScheduledExecutorService threads;

    /**
     * When a node steps aside.
     *
     * @param checksHealth false if only a standby lets the node step aside
     * @param takeover how long a candidate needs to become leader
     */
    public record Settings(
            boolean checksHealth, Duration interval, int failureThreshold, int successThreshold, Duration takeover) {

        /** The other nodes check at other moments, and their reaction takes time to arrive. */
        long grace() {
            return Math.max(3, takeover.multipliedBy(4).dividedBy(interval));
        }
    }

    /** @param problem returns why the application is unhealthy, and may block; null to follow the readiness state */
    public StepAside(
            NodeLifeCycle node,
            Leadership leadership,
            Settings settings,
            @Nullable Supplier<Optional<String>> problem,
            StandbyWatch standby) {
        this.standby = standby;
        this.node = node;
        this.leadership = leadership;
        this.settings = settings;
        if (problem instanceof AdditionalCheck additional) {
            this.problem = () -> readinessProblem().or(additional);
        } else {
            this.problem = problem == null ? this::readinessProblem : problem;
        }
    }

    private Optional<String> readinessProblem() {
        return readiness == ReadinessState.REFUSING_TRAFFIC
                ? Optional.of("the readiness state is REFUSING_TRAFFIC")
                : Optional.empty();
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        readiness = event.getState();
    }

    @Override
    public void start() {
        // A check that hangs occupies one thread, and the other keeps counting.
        ScheduledExecutorService started = Executors.newScheduledThreadPool(2, Daemons.numbered("step-aside"));
        threads = started;
        Monitor monitor = new Monitor(started);
        if (settings.checksHealth()) {
            monitor.schedule(settings.interval().toNanos());
        }
        standby.records().watch(() -> started.execute(() -> monitor.schedule(0)));
    }

    @Override
    public void stop() {
        ScheduledExecutorService started = threads;
        threads = null;
        if (started != null) {
            standby.records().unwatch();
            started.shutdownNow();
        }
    }

    @Override
    public boolean isRunning() {
        return threads != null;
    }

    private final class Monitor implements Runnable {

        private final StepAsidePolicy policy =
                new StepAsidePolicy(settings.failureThreshold(), settings.successThreshold(), settings.grace());
        private final ScheduledExecutorService checks;
        private @Nullable Future<?> schedule;
        private @Nullable CompletableFuture<Void> offers;
        private CompletableFuture<Optional<String>> check = CompletableFuture.completedFuture(Optional.empty());
        private Decision decision = Decision.CANDIDATE;
        private @Nullable String lastProblem;

        Monitor(ScheduledExecutorService checks) {
            this.checks = checks;
        }

        /** Begins the intervals anew. */
        synchronized void schedule(long delayNanos) {
            cancel();
            schedule = checks.scheduleWithFixedDelay(
                    this, delayNanos, settings.interval().toNanos(), TimeUnit.NANOSECONDS);
        }

        private void cancel() {
            if (schedule != null) {
                schedule.cancel(false);
            }
        }

        @Override
        public synchronized void run() {
            try {
                // A handover can outlast the standby, and its withdrawal must then be undone.
                boolean steppedAside = policy.stepsAside() || offers != null;
                offers = offers == null || offers.isDone() ? null : offers;
                policy.setStandby(standby.check());
                if (settings.checksHealth() && readiness != null) {
                    decide(poll());
                } else if (steppedAside || policy.stepsAside()) {
                    decide(Check.PASSED);
                } else if (!settings.checksHealth()) {
                    cancel();
                }
            } catch (RuntimeException | Error failure) {
                // The schedule would end, and the node might never be a candidate again.
                if (isRunning()) {
                    LOG.error("The candidacy could not be updated", failure);
                }
            }
        }

        private Check poll() {
            if (!check.isDone()) {
                return Check.PENDING;
            }
            lastProblem = check.join().orElse(null);
            check = CompletableFuture.supplyAsync(problem, checks)
                    .exceptionally(failure -> Optional.of("the health check failed with " + failure.getCause()));
            return lastProblem == null ? Check.PASSED : Check.FAILED;
        }

        private void decide(Check result) {
            boolean wasHealthy = policy.isHealthy();
            Leader leader = leader();
            Decision next = policy.next(result, leader);
            if (wasHealthy && !policy.isHealthy()) {
                LOG.warn(
                        "This node steps aside, and leads only if no healthy node can: {}",
                        lastProblem == null ? "the health check does not return" : Escapes.printable(lastProblem));
            } else if (!wasHealthy && policy.isHealthy()) {
                LOG.info("This node is healthy and a candidate again");
            } else if (policy.stepsAside() && decision == Decision.NO_CANDIDATE && next == Decision.CANDIDATE) {
                LOG.warn(
                        "This node is a candidate although it is {}, because no other node leads",
                        policy.isHealthy() ? "on standby" : "unhealthy");
            }
            // In every interval, because an accepted offer withdraws the candidacy on another thread.
            node.setCandidate(next != Decision.NO_CANDIDATE);
            if (next == Decision.OFFER_LEADERSHIP) {
                offers = offers == null ? offerLeadership() : CompletableFuture.allOf(offers, offerLeadership());
            }
            Optional.ofNullable(node.node()).ifPresent(present -> present.stepAsideFromNames(policy.stepsAside()));
            decision = next;
        }

        private Leader leader() {
            if (LeadershipView.of(leadership).admitsWork()) {
                return Leader.THIS_NODE;
            }
            // During its own drain the node knows no leader, but must not stand as a last resort.
            boolean draining = leadership.leaseRemaining().isPresent();
            return draining || leadership.leader().isPresent() ? Leader.ANOTHER_NODE : Leader.NONE;
        }
    }

    /** Withdraws as soon as the offer is accepted, so that the successor cannot hand the leadership back. */
    private CompletableFuture<Void> offerLeadership() {
        OmniPaxosNode present = node.node();
        if (present == null) {
            return CompletableFuture.completedFuture(null);
        }
        return present.offerLeadership().thenAccept(handedOver -> {
            if (handedOver) {
                present.withdraw();
            }
        });
    }
}
