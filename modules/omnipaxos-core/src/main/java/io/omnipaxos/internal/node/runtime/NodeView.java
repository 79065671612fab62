package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeEvent;
import io.omnipaxos.node.NodeEvent.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The known leader and the recent events of a node. Mostly written by the loop, read by any thread. */
public final class NodeView {

    private static final int MAX_CHANGES = 50;
    private static final int MAX_EVENTS = 100;

    private final Host host;
    private volatile @Nullable ClusterIdentity clusterIdentity;
    private volatile @Nullable Leader leader;
    private volatile long leaderlessSinceNanos;
    private volatile boolean everLed;

    /** Guards the three below. */
    private final Object monitor = new Object();

    private long changeCount;
    private final Deque<LeaderChange> changes = new ArrayDeque<>();
    private final Deque<NodeEvent> events = new ArrayDeque<>();

    public NodeView(Host host) {
        this.host = host;
        this.leaderlessSinceNanos = host.nanos();
    }

    public void clusterIdentity(@Nullable ClusterIdentity identity) {
        clusterIdentity = identity;
    }

    public @Nullable ClusterIdentity clusterIdentity() {
        return clusterIdentity;
    }

    LeaderChange leaderChanged(@Nullable Ballot ballot, String reason) {
        Leader newLeader = ballot == null ? null : new Leader(ballot.pid(), ballot);
        if (newLeader != null) {
            everLed = true;
        } else if (leader != null) {
            leaderlessSinceNanos = host.nanos();
        }
        leader = newLeader;
        LeaderChange change = new LeaderChange(wallTime(), newLeader, reason);
        synchronized (monitor) {
            changeCount++;
            changes.addLast(change);
            while (changes.size() > MAX_CHANGES) {
                changes.removeFirst();
            }
        }
        happened(Kind.LEADER, newLeader == null ? "no leader: " + reason : reason);
        return change;
    }

    /** Keeps it for those who ask later. Any thread. */
    public void happened(Kind kind, String reason) {
        Instant at = wallTime();
        synchronized (monitor) {
            events.addLast(new NodeEvent(at, kind, reason));
            while (events.size() > MAX_EVENTS) {
                events.removeFirst();
            }
        }
    }

    private Instant wallTime() {
        return Instant.ofEpochMilli(host.now().wallMillis());
    }

    public @Nullable Leader leader() {
        return leader;
    }

    public boolean everLed() {
        return everLed;
    }

    /** For how long no leader has been known, null while one is. */
    public @Nullable Duration leaderless() {
        return leader != null ? null : Duration.ofNanos(host.nanos() - leaderlessSinceNanos);
    }

    long changeCount() {
        synchronized (monitor) {
            return changeCount;
        }
    }

    List<LeaderChange> changes() {
        synchronized (monitor) {
            return List.copyOf(changes);
        }
    }

    List<NodeEvent> events() {
        synchronized (monitor) {
            return List.copyOf(events);
        }
    }
}
