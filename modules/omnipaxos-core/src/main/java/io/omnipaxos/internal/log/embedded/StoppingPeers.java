package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.node.runtime.NodeRuntime;
import io.omnipaxos.internal.node.runtime.SessionExpiry;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.message.LearningMessage.Stopping;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.transport.PeerConnection;
import io.omnipaxos.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Keeps the log available for names and locks while so many nodes shut down that the others have no quorum. Each of them keeps
 * voting while any of them drains, and stands as a last resort, because renewals and writes need a leader. Nothing is delayed
 * while the other members have a quorum, as in a rolling update. Thread-safe.
 *
 * <p>While the cluster has sessions, a node that shuts down sends {@code Stopping} to its peers with each tick, and
 * says whether it still has names or locks. Admission stays closed, so a stopping node that leads only commits and
 * renews. Safety does not depend on these messages.
 */
final class StoppingPeers {

    private final NodeRuntime runtime;
    private final NodeSettings settings;
    private final ReplicaView view;
    private final SessionExpiry expiry;
    private final Transport transport;
    private final BiConsumer<Long, Stopping> sender;
    private final long noticeNanos;
    private final long limitNanos;
    private final Map<Long, Heard> stoppingPeers = new TreeMap<>();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    private boolean begun;
    private long beganNanos;
    private boolean draining;
    private boolean closed;

    private record Heard(boolean draining, long atNanos) {}

    StoppingPeers(
            NodeRuntime runtime,
            ReplicaView view,
            SessionExpiry expiry,
            Transport transport,
            BiConsumer<Long, Stopping> sender) {
        this.runtime = runtime;
        this.settings = runtime.node().settings();
        this.view = view;
        this.expiry = expiry;
        this.transport = transport;
        this.sender = sender;
        this.noticeNanos = LeaderDrainWait.noticeNanos(settings);
        this.limitNanos = LeaderDrainWait.limitNanos(settings) + noticeNanos;
    }

    /** Sets whether this node's names or locks need the log. The first call begins the shutdown, and returns true. */
    synchronized boolean draining(boolean needsLog, long nowNanos) {
        draining = needsLog;
        if (begun) {
            return false;
        }
        begun = true;
        beganNanos = nowNanos;
        return true;
    }

    /** Completes with the first tick at which no drain needs this node, or the time for it is over. */
    synchronized CompletableFuture<Void> drained() {
        if (!begun || closed) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> drained = new CompletableFuture<>();
        waiting.add(drained);
        return drained;
    }

    synchronized void received(long from, Stopping message, long nowNanos) {
        if (view.configuration().contains(from)) {
            stoppingPeers.put(from, new Heard(message.draining(), nowNanos));
        }
    }

    /** Called on the loop's thread. */
    synchronized void tick(long nowNanos) {
        if (!begun) {
            return;
        }
        stoppingPeers.values().removeIf(heard -> nowNanos - heard.atNanos() >= noticeNanos);
        ClusterConfiguration configuration = view.configuration();
        boolean together = !stoppingPeers.isEmpty();
        boolean othersHaveSessions = othersHaveSessions();
        Leader leader = view.leader();
        if (draining || together || othersHaveSessions) {
            configuration.peersOf(settings.pid()).forEach(pid -> sender.accept(pid, new Stopping(draining)));
        } else if (leader != null && leader.pid() != settings.pid()) {
            // It may be putting off a membership change that needs this node's vote.
            sender.accept(leader.pid(), new Stopping(false));
        }
        boolean needed = isNeededForQuorum(configuration);
        // A node that stops alone does not wait for its own locks, which may be held until its application is
        // destroyed.
        boolean anyDraining =
                (draining && together) || stoppingPeers.values().stream().anyMatch(Heard::draining);
        if (anyDraining || !needed) {
            runtime.lastResort().jointShutdown(needed);
        }
        long waited = nowNanos - beganNanos;
        boolean drainMayBegin = othersHaveSessions && waited < noticeNanos;
        if (!needed || !(anyDraining || drainMayBegin) || waited >= limitNanos) {
            completeWaiting();
        }
    }

    private boolean othersHaveSessions() {
        return expiry.openSessions().values().stream().anyMatch(session -> session.pid() != settings.pid());
    }

    /** Returns whether this node is a member, and the peers that are neither stopping nor unreachable cannot elect a leader. */
    private boolean isNeededForQuorum(ClusterConfiguration configuration) {
        Map<Long, PeerConnection> connections = transport.connections();
        long remaining = configuration.peersOf(settings.pid()).stream()
                .filter(pid -> !stoppingPeers.containsKey(pid))
                .filter(pid ->
                        connections.getOrDefault(pid, PeerConnection.UNTRIED).error() == null)
                .count();
        return configuration.contains(settings.pid())
                && remaining < configuration.quorums().read();
    }

    /** Stops waiting, because the node has ended. */
    synchronized void close() {
        closed = true;
        completeWaiting();
    }

    private void completeWaiting() {
        waiting.forEach(drained -> runtime.threads().answers().execute(() -> drained.complete(null)));
        waiting.clear();
    }
}
