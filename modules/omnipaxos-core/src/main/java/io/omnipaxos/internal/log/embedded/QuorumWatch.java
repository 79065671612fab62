package io.omnipaxos.internal.log.embedded;

import io.omnipaxos.internal.support.prose.PeerErrors;
import io.omnipaxos.message.ElectionMessage.HeartbeatReply;
import io.omnipaxos.message.ElectionMessage.Vote;
import io.omnipaxos.message.LearningMessage.Decided;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.message.LearningMessage.Handshake;
import io.omnipaxos.message.LearningMessage.Introduction;
import io.omnipaxos.message.Message;
import io.omnipaxos.replica.ReplicaStatus;
import io.omnipaxos.transport.PeerConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells a lost quorum from one that responds. Reaching a peer does not suffice, because it may have lost its disk. Thread-safe. */
final class QuorumWatch {

    private final long pid;
    private final long recentNanos;

    /** When each peer last responded in an election, which only a voting storage does. */
    private final Map<Long, Long> voted = new ConcurrentHashMap<>();

    private final Map<Long, Long> sentLog = new ConcurrentHashMap<>();

    /** When each peer last asked for the log or for its admission, which one without a vote does all the time. */
    private final Map<Long, Long> asked = new ConcurrentHashMap<>();

    QuorumWatch(long pid, Duration electionTimeout) {
        this.pid = pid;
        this.recentNanos = electionTimeout.multipliedBy(4).toNanos();
    }

    void received(long from, Message message, long now) {
        if (message instanceof HeartbeatReply || message instanceof Vote) {
            voted.put(from, now);
        } else if (message instanceof Decided) {
            sentLog.put(from, now);
        } else if (message instanceof Introduction || message instanceof Fetch || message instanceof Handshake) {
            asked.put(from, now);
        }
    }

    /** A running peer also counts if it rejects this node, or if the log that this node requests goes to another process. */
    boolean responds(ReplicaStatus replica, Map<Long, PeerConnection> connections, long now) {
        boolean learns = replica.phase() == ReplicaStatus.Phase.LEARNING;
        int count = replica.eligible() ? 1 : 0;
        for (long peer : replica.configuration().peersOf(pid)) {
            PeerConnection connection = connections.getOrDefault(peer, PeerConnection.UNTRIED);
            if (PeerErrors.isRefusal(connection.error())
                    || (learns
                            ? connection.reachable() && !isRecent(sentLog, peer, now)
                            : isRecent(voted, peer, now))) {
                count++;
            }
        }
        var quorums = replica.configuration().quorums();
        return count >= Math.max(quorums.read(), quorums.write());
    }

    /** A silent peer may only have stalled. A node that has no vote cannot tell that of the others, because it does not ask for theirs. */
    boolean lacksVote(long node, boolean eligible, long now) {
        return node == pid ? !eligible : eligible && isRecent(asked, node, now) && !isRecent(voted, node, now);
    }

    private boolean isRecent(Map<Long, Long> times, long peer, long now) {
        return now - times.getOrDefault(peer, now - recentNanos) < recentNanos;
    }
}
