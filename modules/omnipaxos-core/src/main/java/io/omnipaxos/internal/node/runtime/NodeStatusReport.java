package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.leadership.tenure.LocalLeadership;
import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.node.ClusterStatus;
import io.omnipaxos.node.FeatureStatus;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.NodeStatus.PeerStatus;
import io.omnipaxos.node.NodeStatus.Phase;
import io.omnipaxos.node.NodeStatus.Role;
import io.omnipaxos.node.NodeStatus.State;
import io.omnipaxos.node.SnapshotStatus;
import io.omnipaxos.transport.MessageCounts;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the public status of a node, whose released fields are those of OmniPaxos, from the status of any log. */
public final class NodeStatusReport {

    private NodeStatusReport() {}

    public static NodeStatus of(
            NodeContext node,
            State state,
            @Nullable String failure,
            LogStatus log,
            SnapshotStatus snapshots,
            FeatureStatus features,
            ClusterStatus cluster) {
        NodeSettings settings = node.settings();
        NodeView view = node.view();
        LocalLeadership leadership = node.leadership().local();
        LogStatus.Voting voting = Objects.requireNonNullElseGet(log.voting(), () -> withoutVoting(log));
        Lease lease = leadership.admissions().usableLease();
        Duration hanging = voting.storageHang();
        Leader leader =
                hanging != null && lease == null ? null : leadership.leader().orElse(null);
        return new NodeStatus(
                settings.pid(),
                settings.clusterId(),
                state,
                failure,
                lease != null ? Role.LEADER : Role.FOLLOWER,
                phase(log, voting),
                lease != null,
                leader,
                log.ballot(),
                lease == null ? null : lease.fencingToken(),
                lease == null
                        ? null
                        : Timings.reported(lease.remainingNanos(node.host().now())),
                leader == null ? leaderless(view, hanging) : null,
                view.everLed(),
                log.election(),
                voting.configuration(),
                state == State.FAILED ? failure : voting.withoutVote(),
                voting.acceptedIndex(),
                log.committedIndex(),
                log.compactedIndex(),
                snapshots,
                voting.messages(),
                voting.configuration().peersOf(settings.pid()).stream()
                        .map(pid -> peer(
                                pid,
                                log.connections().getOrDefault(pid, PeerConnection.UNTRIED),
                                voting.peers().get(pid)))
                        .toList(),
                view.changeCount(),
                view.changes(),
                view.events(),
                features,
                cluster);
    }

    /** Returns the values of the voting fields for a log whose nodes do not vote. */
    private static LogStatus.Voting withoutVoting(LogStatus log) {
        ClusterConfiguration members = new ClusterConfiguration(
                1, log.members(), Quorums.majority(log.members().size()), log.urls());
        return new LogStatus.Voting(
                members, false, false, log.committedIndex(), null, null, false, MessageCounts.NONE, Map.of());
    }

    private static Phase phase(LogStatus log, LogStatus.Voting voting) {
        if (log.following()) {
            return Phase.ACCEPT;
        }
        if (voting.preparing()) {
            return Phase.PREPARE;
        }
        return voting.learning() || log.ballot().isNone() ? Phase.NONE : Phase.RECOVER;
    }

    private static PeerStatus peer(long pid, PeerConnection connection, LogStatus.@Nullable Peer heard) {
        return new PeerStatus(
                pid,
                connection.reachable(),
                connection.lastContact(),
                connection.roundTrip(),
                heard == null ? null : heard.happy(),
                heard == null ? null : heard.leader(),
                connection.error(),
                connection.streaming());
    }

    /** @param hanging for how long the storage has hung, null if it does not */
    private static @Nullable Duration leaderless(NodeView view, @Nullable Duration hanging) {
        Duration known = view.leaderless();
        return known == null || (hanging != null && hanging.compareTo(known) > 0) ? hanging : known;
    }
}
