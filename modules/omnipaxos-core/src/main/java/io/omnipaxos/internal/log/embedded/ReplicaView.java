package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.internal.node.runtime.LogStatus;
import io.omnipaxos.internal.node.runtime.NodeView;
import io.omnipaxos.internal.protocol.identity.Clearance;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.replica.ReplicaSettings;
import io.omnipaxos.replica.ReplicaStatus;
import io.omnipaxos.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state of the replica for other threads. Written by the loop, read by any thread. */
final class ReplicaView {

    /** In election timeouts: after this time without a status, the last one is outdated. */
    private static final int MAX_SILENCE = 4;

    private final NodeSettings settings;
    private final Host host;
    private final NodeView node;
    private final Map<Long, LeaderHeartbeat> heartbeats = new ConcurrentHashMap<>();

    private volatile @Nullable ReplicaStatus status;
    private volatile @Nullable Clearance clearance;
    private volatile long publishedNanos;
    private volatile long writingNanos;
    private volatile boolean becameMember;
    private volatile Notice.@Nullable Eligibility eligibility;

    ReplicaView(NodeSettings settings, Host host, NodeView node) {
        this.settings = settings;
        this.host = host;
        this.node = node;
        this.publishedNanos = host.nanos();
    }

    NodeView node() {
        return node;
    }

    @Nullable
    Leader leader() {
        return node.leader();
    }

    void publishCluster(@Nullable ClusterIdentity identity, @Nullable Clearance newClearance) {
        node.clusterIdentity(identity);
        clearance = newClearance;
    }

    void publish(ReplicaStatus newStatus) {
        status = newStatus;
        publishedNanos = host.nanos();
    }

    @Nullable
    Clearance clearance() {
        return clearance;
    }

    /** Records for how long the pending write had waited when the status was published. */
    void writingNanos(long nanos) {
        writingNanos = nanos;
    }

    /**
     * Returns for how long the storage has hung, or null if it does not. It hangs if the loop, which publishes with each tick,
     * is paused by a write, or if the loop continues but one write takes longer than a leader may keep its lease.
     */
    @Nullable
    Duration storageHang() {
        long silence = host.nanos() - publishedNanos;
        long waited = writingNanos + silence;
        long timeout = settings.electionTimeout().toNanos();
        return silence > MAX_SILENCE * timeout || waited > ReplicaSettings.MAX_STALL_TIMEOUTS * timeout
                ? Duration.ofNanos(waited)
                : null;
    }

    @Nullable
    ReplicaStatus status() {
        return status;
    }

    /** The configuration in force, that of the settings as long as the node has not begun. */
    ClusterConfiguration configuration() {
        ReplicaStatus known = status;
        return known == null ? settings.configuration() : known.configuration();
    }

    /** Keeps the latest heartbeat of each member: it arrives before its sender is known to be the leader. */
    void received(LeaderHeartbeat latest) {
        ReplicaStatus known = status;
        long sender = latest.ballot().pid();
        if (known != null && known.configuration().contains(sender)) {
            heartbeats.merge(sender, latest, (kept, next) -> kept.ballot().isAbove(next.ballot()) ? kept : next);
        }
    }

    /** The latest heartbeat of the known leader; null if there is none, or if this node leads. */
    @Nullable
    LeaderHeartbeat leaderHeartbeat() {
        Leader known = leader();
        if (known == null) {
            return null;
        }
        LeaderHeartbeat latest = heartbeats.get(known.pid());
        return latest != null && latest.ballot().equals(known.ballot()) ? latest : null;
    }

    /** How far the leader has decided; empty unless this node votes and either leads or accepts the leader's entries. */
    OptionalLong leaderDecidedIndex() {
        ReplicaStatus known = status;
        if (known == null || !known.eligible() || leader() == null) {
            return OptionalLong.empty();
        }
        if (known.phase() == ReplicaStatus.Phase.LEADING) {
            return OptionalLong.of(known.decidedIndex());
        }
        LeaderHeartbeat latest = leaderHeartbeat();
        return known.phase() == ReplicaStatus.Phase.FOLLOWING && latest != null
                ? OptionalLong.of(latest.decidedIndex())
                : OptionalLong.empty();
    }

    /** What was found out about this node's storage in the present configuration, null if nothing yet. */
    void eligibility(Notice.@Nullable Eligibility found) {
        eligibility = found;
    }

    /** A configuration with this node has come into force. */
    void member() {
        becameMember = true;
    }

    /** @param running false before the start and after the end, when a missing status does not mean that the storage hangs */
    LogStatus logStatus(String election, Transport transport, boolean running) {
        ReplicaStatus replica = status;
        ClusterConfiguration configuration = replica == null ? settings.configuration() : replica.configuration();
        ReplicaStatus.Phase phase = replica == null ? ReplicaStatus.Phase.LEARNING : replica.phase();
        Duration hanging = running ? storageHang() : null;
        Map<Long, LogStatus.Peer> peers = new TreeMap<>();
        if (replica != null) {
            replica.peers().forEach((pid, peer) -> peers.put(pid, new LogStatus.Peer(peer.happy(), peer.leader())));
        }
        return new LogStatus(
                election,
                configuration.nodes(),
                configuration.addresses(),
                replica == null ? Ballot.NONE : replica.promise(),
                phase == ReplicaStatus.Phase.FOLLOWING || phase == ReplicaStatus.Phase.LEADING,
                replica == null ? 0 : replica.decidedIndex(),
                replica == null ? 0 : replica.compactedIndex(),
                transport.connections(),
                new LogStatus.Voting(
                        configuration,
                        phase == ReplicaStatus.Phase.LEARNING,
                        phase == ReplicaStatus.Phase.PROMISING || phase == ReplicaStatus.Phase.PREPARING,
                        replica == null ? 0 : replica.acceptedIndex(),
                        withoutVote(configuration, replica, hanging),
                        hanging,
                        becameMember,
                        transport.messages(),
                        peers));
    }

    private @Nullable String withoutVote(
            ClusterConfiguration configuration, @Nullable ReplicaStatus replica, @Nullable Duration hanging) {
        long pid = settings.pid();
        if (hanging != null) {
            return "this node has waited for its storage for " + hanging.toMillis() + " ms";
        }
        if (!configuration.contains(pid)) {
            return "node " + pid + " is not a member of configuration " + configuration.id() + ", whose nodes are "
                    + configuration.nodes();
        }
        if (replica == null || replica.eligible()) {
            return null;
        }
        Clearance clearance = clearance();
        if (clearance != null && !clearance.mayVote()) {
            return clearance.reason();
        }
        Notice.Eligibility found = eligibility;
        return found != null && !found.eligible()
                ? found.reason()
                : "this node votes once enough other members have confirmed its new storage; start the members that are down";
    }
}
