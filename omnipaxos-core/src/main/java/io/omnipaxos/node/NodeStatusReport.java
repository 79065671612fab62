package io.omnipaxos.node;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.effect.Notice;
import io.omnipaxos.election.Election;
import io.omnipaxos.internal.tenure.LocalLeadership;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.node.NodeStatus.PeerStatus;
import io.omnipaxos.node.NodeStatus.Phase;
import io.omnipaxos.node.NodeStatus.Role;
import io.omnipaxos.node.NodeStatus.State;
import io.omnipaxos.replica.Clearance;
import io.omnipaxos.replica.ReplicaStatus;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Puts together what is known of a node into one answer. */
final class NodeStatusReport {

    private NodeStatusReport() {}

    static NodeStatus of(
            NodeSettings settings,
            State state,
            @Nullable String failure,
            Host host,
            NodeView view,
            LocalLeadership leadership,
            SnapshotStatus snapshots,
            RunningLog.Source source,
            FeatureStatus features,
            ClusterStatus cluster) {
        ReplicaStatus replica = view.status();
        Lease lease = leadership.admissions().usableLease();
        Duration hanging = state == State.RUNNING ? view.storageHang(settings.electionTimeout()) : null;
        Leader leader =
                hanging != null && lease == null ? null : leadership.leader().orElse(null);
        ClusterConfiguration configuration = view.configuration(settings);
        return new NodeStatus(
                settings.pid(),
                settings.clusterId(),
                state,
                failure,
                lease != null ? Role.LEADER : Role.FOLLOWER,
                replica == null ? Phase.NONE : phase(replica),
                lease != null,
                leader,
                replica == null ? Ballot.NONE : replica.promise(),
                lease == null ? null : lease.fencingToken(),
                lease == null ? null : Duration.ofNanos(lease.remainingNanos(host.now())),
                leader == null ? leaderless(view, hanging) : null,
                view.everLed(),
                source.election(),
                configuration,
                state == State.FAILED ? failure : withoutVote(settings.pid(), configuration, replica, view, hanging),
                replica == null ? 0 : replica.acceptedIndex(),
                replica == null ? 0 : replica.decidedIndex(),
                replica == null ? 0 : replica.compactedIndex(),
                snapshots,
                source.messages(),
                peers(configuration.peersOf(settings.pid()), replica, source.connections()),
                view.changeCount(),
                view.changes(),
                view.events(),
                features,
                cluster);
    }

    /** @param hanging for how long the storage has hung, null if it does not */
    private static @Nullable Duration leaderless(NodeView view, @Nullable Duration hanging) {
        Duration known = view.leaderless();
        return known == null || (hanging != null && hanging.compareTo(known) > 0) ? hanging : known;
    }

    private static @Nullable String withoutVote(
            long pid,
            ClusterConfiguration configuration,
            @Nullable ReplicaStatus replica,
            NodeView view,
            @Nullable Duration hanging) {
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
        Clearance clearance = view.clearance();
        if (clearance != null && !clearance.mayVote()) {
            return clearance.reason();
        }
        Notice.Eligibility found = view.eligibility();
        return found != null && !found.eligible()
                ? found.reason()
                : "this node votes once enough other members have confirmed its new storage; start the members that are down";
    }

    private static Phase phase(ReplicaStatus replica) {
        return switch (replica.phase()) {
            case LEARNING -> Phase.NONE;
            case RECOVERING -> replica.promise().isNone() ? Phase.NONE : Phase.RECOVER;
            case PROMISING, PREPARING -> Phase.PREPARE;
            case FOLLOWING, LEADING -> Phase.ACCEPT;
        };
    }

    private static List<PeerStatus> peers(
            List<Long> pids, @Nullable ReplicaStatus replica, Map<Long, PeerConnection> connections) {
        return pids.stream()
                .map(pid -> peer(
                        pid,
                        connections.getOrDefault(pid, PeerConnection.UNTRIED),
                        replica == null ? null : replica.peers().get(pid)))
                .toList();
    }

    private static PeerStatus peer(long pid, PeerConnection connection, Election.@Nullable PeerView heard) {
        return new PeerStatus(
                pid,
                connection.reachable(),
                connection.lastContact(),
                connection.roundTrip(),
                heard == null ? null : heard.happy(),
                heard == null ? null : heard.leader(),
                connection.error());
    }
}
