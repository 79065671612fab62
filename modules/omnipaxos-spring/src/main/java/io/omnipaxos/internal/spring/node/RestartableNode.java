package io.omnipaxos.internal.spring.node;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.internal.leadership.tenure.ForwardingLeadership;
import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.internal.node.runtime.ServiceLog;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.node.SnapshotException;
import io.omnipaxos.spring.observation.Activities;
import io.omnipaxos.spring.state.ReplicatedLog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the beans of a context use of its node: the log, the leadership and the status. It stays the same object when {@link NodeLifeCycle}
 * replaces the node. Thread-safe.
 */
public final class RestartableNode implements ReplicatedLog, ServiceLog {

    static final String NOT_STARTED = "this node has not started yet";

    private final NodeLifeCycle lifeCycle;
    private final Activities activities;
    private final Leadership leadershipBeforeStart = new NeverLeader(NOT_STARTED);
    private final ReplicatedLog logBeforeStart = new NoLog(NOT_STARTED);
    private final Leadership leadership = new LeadershipOfCaller();

    /** The node that admitted a thread's work. Work can outlive it, and a node that is started later would not fence that work's writes. */
    private final WorkContext.Key<OmniPaxosNode> admittingNode = new WorkContext.Key<>();

    /** @param activities surround each append */
    public RestartableNode(NodeLifeCycle lifeCycle, Activities activities) {
        this.lifeCycle = lifeCycle;
        this.activities = activities;
    }

    /** The same object over all starts. */
    public Leadership leadership() {
        return leadership;
    }

    /** The node as it is now, empty before its first start. */
    public Optional<NodeStatus> status() {
        return Optional.ofNullable(lifeCycle.node())
                .map(OmniPaxosNode::status)
                .map(status -> status.isLeader() && lifeCycle.isStarting() ? withoutLeadership(status) : status);
    }

    /** The status of a node that leads the log but admits no work. It names the same leader as its peers. */
    private static NodeStatus withoutLeadership(NodeStatus status) {
        return new NodeStatus(
                status.pid(),
                status.clusterId(),
                status.state(),
                status.failure(),
                NodeStatus.Role.FOLLOWER,
                status.phase(),
                false,
                status.leader(),
                status.promise(),
                null,
                null,
                status.leaderless(),
                status.everLed(),
                status.election(),
                status.configuration(),
                status.withoutVote(),
                status.acceptedIndex(),
                status.decidedIndex(),
                status.compactedIndex(),
                status.snapshots(),
                status.messages(),
                status.peers(),
                status.changeCount(),
                status.changes(),
                status.events(),
                status.features(),
                status.cluster());
    }

    /** See {@link OmniPaxosNode#isInSync}. */
    public boolean isInSync() {
        OmniPaxosNode node = lifeCycle.node();
        return node != null && node.isInSync();
    }

    /** The leader-only work that is running here, in words. */
    public List<String> runningWork() {
        return Optional.ofNullable(lifeCycle.node())
                .map(OmniPaxosNode::runningWork)
                .orElse(List.of());
    }

    @Override
    public CompletableFuture<Committed> append(byte[] command) {
        return activities.append(
                command.length,
                () -> lifeCycle.use(() -> {
                    OmniPaxosNode node = nodeOfCaller();
                    return node == null ? logBeforeStart.append(command) : node.append(command);
                }));
    }

    @Override
    public CompletableFuture<Committed> append(int service, byte[] command) {
        return activities.append(
                command.length,
                () -> lifeCycle.use(() -> {
                    OmniPaxosNode node = nodeOfCaller();
                    return node == null ? logBeforeStart.append(command) : node.append(service, command);
                }));
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return lifeCycle.use(() -> {
            OmniPaxosNode node = lifeCycle.node();
            return node == null ? logBeforeStart.readBarrier() : node.readBarrier();
        });
    }

    /** Takes a backup, see {@link OmniPaxosNode#backup}. */
    public CompletableFuture<Backup> backup() {
        OmniPaxosNode node = lifeCycle.node();
        return node == null ? CompletableFuture.failedFuture(new SnapshotException(NOT_STARTED)) : node.backup();
    }

    /** Stores a snapshot of this node's state, see {@link OmniPaxosNode#snapshot}. */
    @Override
    public CompletableFuture<Long> snapshot() {
        OmniPaxosNode node = lifeCycle.node();
        return node == null ? CompletableFuture.failedFuture(new SnapshotException(NOT_STARTED)) : node.snapshot();
    }

    /** Describes the progress of a joining node until it is a member. Empty for a node that began as a member. */
    public Optional<String> joining() {
        return lifeCycle.joining();
    }

    /** Returns why a joining node failed to start after it had received the configuration. */
    public Optional<String> failure() {
        return lifeCycle.failure();
    }

    private Leadership leadershipOfCaller() {
        OmniPaxosNode node = nodeOfLeaderOnlyWork();
        return node == null ? leadershipBeforeStart : node.leadership();
    }

    /** A node may lead the log before its application is ready, but admits no work until then. */
    private @Nullable OmniPaxosNode nodeOfLeaderOnlyWork() {
        return lifeCycle.isStarting() ? admittingNode.get() : nodeOfCaller();
    }

    /** Work that has outlived its node still uses that node, which refuses it. */
    private @Nullable OmniPaxosNode nodeOfCaller() {
        OmniPaxosNode admitting = admittingNode.get();
        return admitting == null ? lifeCycle.node() : admitting;
    }

    private final class LeadershipOfCaller extends ForwardingLeadership {

        LeadershipOfCaller() {
            super(RestartableNode.this::leadershipOfCaller);
        }

        @Override
        protected Admission forwardAdmission(Function<Leadership, Admission> admit) {
            OmniPaxosNode node = nodeOfLeaderOnlyWork();
            if (node == null) {
                return leadershipBeforeStart.admit();
            }
            Admission admission = admit.apply(node.leadership());
            Supplier<Admission.Scope> binding = () -> admittingNode.bind(node);
            if (admission instanceof AdmittedWork work) {
                work.alsoBind(binding);
                return work;
            }
            return new ForeignAdmission(admission, binding);
        }
    }
}
