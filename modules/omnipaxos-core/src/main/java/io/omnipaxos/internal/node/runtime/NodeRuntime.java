package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.Failover;
import io.omnipaxos.internal.leadership.tenure.Eligibility;
import io.omnipaxos.internal.leadership.tenure.LeadershipContext;
import io.omnipaxos.internal.leadership.tenure.Observations;
import io.omnipaxos.internal.node.apply.AppliedState;
import io.omnipaxos.internal.protocol.wire.MessageLimits;
import io.omnipaxos.internal.support.concurrent.ResumeWatch;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node between its start and its end, on any {@link Log}. It owns the threads, the pending calls, the snapshots and the feature
 * level, passes its life cycle on to the session service, and defines the order of the shutdown. Thread-safe.
 */
public final class NodeRuntime implements AppliedState.Results {

    /** How many appends, and how many reads, may wait at once. */
    private static final int MAX_PENDING = 10_000;

    private final NodeContext node;
    private final NodeSettings settings;
    private final ClusterLeadership leadership;
    private final Optional<SessionService> sessions;
    private final AppliedState state;
    private final NodeThreads threads;
    private final Observations observations;
    private final PendingAppends appends;
    private final PendingReads reads;
    private final FeatureLevels features;
    private final SnapshotTaker snapshots;
    private final Backups backups;
    private final LastResort lastResort;
    private final ResumeWatch resumeWatch;
    private final Log log;
    private final Eligibility eligibility;

    /** @param opener creates the log, which may keep the runtime's components but must not use them before its start */
    public NodeRuntime(NodeContext node, Log.Parameters parameters, Function<NodeRuntime, Log> opener) {
        this.node = node;
        this.settings = node.settings();
        this.leadership = node.leadership();
        this.eligibility = leadership.eligibility();
        this.sessions = Optional.ofNullable(SessionService.of(node.services()));
        this.resumeWatch = new ResumeWatch(settings.tickInterval());
        this.lastResort = new LastResort(this);
        this.state = new AppliedState(node.services());
        this.threads = NodeThreads.start(node.host(), settings.pid());
        Executor answers = threads.answers();
        long timeout = settings.appendTimeout().toNanos();
        long resend = parameters.resend().toNanos();
        long leaderWait = parameters.leaderWait().toNanos();
        this.observations = new Observations(node.observers(), answers);
        this.appends = new PendingAppends(
                settings.pid(),
                parameters.boot(),
                MAX_PENDING,
                MessageLimits.pendingBytes(settings.maxMessageBytes()),
                timeout,
                resend,
                parameters.lostAfter().toNanos(),
                leaderWait,
                answers);
        this.reads = new PendingReads(MAX_PENDING, timeout, resend, leaderWait, answers);
        this.features = new FeatureLevels(state, parameters.members(), this::propose, this::readBarrier, answers);
        this.snapshots = new SnapshotTaker(
                settings,
                (index, configuration) -> log().applier().beginSnapshot(index, configuration),
                threads.snapshots(),
                answers,
                index -> log().applier().snapshotStored(index),
                reason -> node.view().happened(NodeEvent.Kind.SNAPSHOT_FAILURE, reason));
        this.backups = new Backups(
                settings.clusterId(),
                () -> log().applier().storedSnapshots(),
                node.view(),
                node.host(),
                this::snapshot);
        try {
            this.log = opener.apply(this);
        } catch (RuntimeException | Error failure) {
            threads.shutdown();
            throw failure;
        }
    }

    // components

    public NodeContext node() {
        return node;
    }

    public Log log() {
        return log;
    }

    public AppliedState state() {
        return state;
    }

    public NodeThreads threads() {
        return threads;
    }

    public NodeObserver observer() {
        return observations;
    }

    public PendingAppends appends() {
        return appends;
    }

    public PendingReads reads() {
        return reads;
    }

    public FeatureLevels features() {
        return features;
    }

    public SnapshotTaker snapshots() {
        return snapshots;
    }

    public Backups backups() {
        return backups;
    }

    public LastResort lastResort() {
        return lastResort;
    }

    // life cycle

    public void start() {
        leadership.start(
                log,
                new LeadershipContext(
                        settings,
                        log.loop(),
                        threads.callbacks(),
                        threads.answers(),
                        observations,
                        node.view()::happened,
                        node.directory(),
                        lastResort::isStopping));
        eligibility.watchDisk(log.sessions()::hasSlowDisk);
        eligibility.announce();
        log.start();
        sessions.ifPresent(service -> service.attach(log.sessions(), settings, node.environment()));
    }

    /** Makes this node a candidate for the cluster's leadership and for its names. */
    public void stand() {
        eligibility.setCandidate(!lastResort.isStopping());
        lastResort.enter(LastResort.Stage.CANDIDATE);
        sessions.ifPresent(SessionService::stand);
    }

    public void stepAsideFromNames(boolean aside) {
        if (aside && !eligibility.stepsAside() && !node.directory().isOnStandby()) {
            leadership.expediteHandover();
        }
        eligibility.setStepsAside(aside);
        sessions.ifPresent(service -> service.stepAside(aside));
    }

    public void stopAdmittingUnderNames() {
        sessions.ifPresent(SessionService::stopAdmitting);
    }

    /** Drains and releases all leaderships. Completes with whether the cluster's was given up. */
    public CompletableFuture<Boolean> handOver() {
        leadership.beginShutdown();
        eligibility.setCandidate(false);
        lastResort.enter(LastResort.Stage.STOPPING);
        CompletableFuture<Void> names =
                sessions.map(SessionService::handOver).orElseGet(() -> CompletableFuture.completedFuture(null));
        if (log.needsLeader()) {
            leadership.awaitNames(names);
        }
        return leadership.local().leave().thenCombine(names, (given, released) -> given);
    }

    /** Ends the leadership and all calls of a node that has stopped itself. Can be repeated after it ran in part. */
    public void abort(String reason, Throwable cause) {
        leadership.failed(reason);
        endCalls(reason);
        observations.failed(cause);
        sessions.ifPresent(service -> service.detach(false));
    }

    /**
     * Stops everything, and waits for each thread within a bound. The leadership and the pending calls end before anything waits
     * for a disk or a database.
     *
     * @param graceful whether the log still works
     */
    public void close(boolean graceful) {
        String reason = "this node was stopped";
        boolean leaseNeeded = sessions.isPresent() && !sessions.get().detach(graceful);
        log.loop().stop();
        leadership.admissions().publish(null);
        threads.stop(threads.loop(), NodeThreads.END_TIMEOUT, false);
        log.loop().awaitRunningTask(NodeThreads.END_TIMEOUT);
        leadership.stop(reason);
        endCalls(reason);
        log.disconnect(leaseNeeded);
        threads.stop(threads.snapshots(), NodeThreads.END_TIMEOUT, true);
        threads.stop(threads.apply(), NodeThreads.END_TIMEOUT, true);
        log.close();
        threads.answers().shutdown();
        if (leadership.local().callbackWaitsForShutdown()) {
            threads.callbacks().shutdown();
        } else {
            threads.stop(threads.callbacks(), settings.revokeTimeout(), true);
        }
    }

    private void endCalls(String reason) {
        log.abort(reason);
        log.applier().stop(reason);
        snapshots.close(reason);
        appends.close(reason);
        reads.close(reason);
    }

    // calls of the application

    private CompletableFuture<Committed> propose(byte[] payload, long token) {
        try {
            return log.propose(payload, token);
        } catch (AppendException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    public CompletableFuture<Long> readBarrier() {
        try {
            return log.requestRead();
        } catch (AppendException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> covered = snapshots.wanted();
        log.applier().offerSnapshotSoon();
        return covered;
    }

    public CompletableFuture<Backup> backup() {
        LogApplier applier = log.applier();
        return applier.supervise(backups.take(readBarrier(), applier::appliedIndex));
    }

    /** Returns whether this process has just been frozen. */
    public boolean isResuming() {
        return resumeWatch.isResuming(node.host().nanos());
    }

    // reports of the log

    /** Called on the loop with each tick. Returns whether any append has timed out. */
    public boolean tick(long nowNanos) {
        resumeWatch.tick(nowNanos);
        boolean expired = appends.expire(nowNanos);
        reads.expire(nowNanos);

        lastResort.tick(nowNanos);
        leadership.tick(nowNanos);
        if (!lastResort.isStopping()) {
            // A node that stops is no candidate anyway, and its announcement would compete with its handover.
            eligibility.announce();
        }
        return expired;
    }

    /**
     * Called on the loop.
     *
     * @param leader null if there is none
     * @param failover null unless the leader replaces one that was lost
     */
    public void leaderChanged(@Nullable Ballot leader, String reason, @Nullable Failover failover) {
        leadership.leaderChanged(leader, reason);
        if (failover != null) {
            observations.failedOver(failover.noticed(), failover.elected(), failover.able());
        }
    }

    @Override
    public void committed(Command command, long index, byte[] result) {
        appends.committed(command.id(), new Committed(index, result));
    }

    @Override
    public void stale(Command command, long newestToken) {
        appends.stale(command.id(), newestToken);
    }

    /** Called under the loop's lock when the loop has stopped itself. */
    public void failed(Throwable failure) {
        node.failed().accept(this, failure);
    }
}
