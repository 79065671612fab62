package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.transport.MessageCounts;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a log, in terms that apply to every log.
 *
 * @param election names the way in which a leader is chosen
 * @param members the pids of all nodes, in ascending order
 * @param urls the known URLs of the members
 * @param ballot the newest leadership that this node follows or has promised to follow
 * @param following whether this node receives the entries of that leadership
 * @param voting null unless the nodes vote among themselves
 */
public record LogStatus(
        String election,
        List<Long> members,
        SortedMap<Long, String> urls,
        Ballot ballot,
        boolean following,
        long committedIndex,
        long compactedIndex,
        Map<Long, PeerConnection> connections,
        @Nullable Voting voting) {

    /**
     * What a log with voting members adds.
     *
     * @param preparing whether the leader of the ballot is still collecting promises
     * @param withoutVote why this node does not vote, or null
     * @param storageHang for how long the storage has hung, or null
     * @param becameMember whether a configuration with this node has come into force since its start
     */
    public record Voting(
            ClusterConfiguration configuration,
            boolean learning,
            boolean preparing,
            long acceptedIndex,
            @Nullable String withoutVote,
            @Nullable Duration storageHang,
            boolean becameMember,
            MessageCounts messages,
            Map<Long, Peer> peers) {}

    /** What a peer reported in the last heartbeat round. */
    public record Peer(boolean happy, Ballot leader) {}
}
