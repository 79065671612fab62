package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LeaseMessage;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import io.omnipaxos.replica.Input;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A leader relies only on votes that it has received for its own ballot:
 *
 * <ul>
 *   <li>It leads only after a read quorum has promised, and only in the process that took the ballot. Otherwise it could overlook a
 *       decision, or propose two entries for one index in one ballot.
 *   <li>It announces a new decision only after a write quorum has accepted the entry. It counts itself only with what is on its disk.
 * </ul>
 */
final class LeaderQuorums implements Observer {

    /** What the owner of a ballot has received. */
    private static final class Votes {
        private final Set<Long> promises = new TreeSet<>();
        private final Map<Long, Long> acceptedIndexes = new TreeMap<>();
        private boolean leads;

        /** Up to here, entries are checked or may have been decided in an earlier ballot. */
        private long checkedIndex;
    }

    private final Cluster cluster;
    private final Map<Ballot, Votes> votes = new TreeMap<>();

    /** By pid: up to where another node has reported decisions, which need no acknowledgements. */
    private final Map<Long, Long> fetchedIndexes = new TreeMap<>();

    LeaderQuorums(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void stepping(Node node, List<Input> inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.Received received) {
                count(
                        received.envelope().from(),
                        node.pid(),
                        received.envelope().message());
            }
        }
    }

    private void count(long from, long to, Message message) {
        if (message instanceof ReplicationMessage.Promise promise) {
            votesFor(promise.ballot()).promises.add(from);
        } else if (message instanceof ReplicationMessage.Accepted accepted) {
            votesFor(accepted.ballot()).acceptedIndexes.merge(from, accepted.acceptedIndex(), Math::max);
        } else if (message instanceof LeaseMessage.HeartbeatAnswer answer) {
            votesFor(answer.ballot()).acceptedIndexes.merge(from, answer.acceptedIndex(), Math::max);
        } else if (message instanceof LearningMessage.Decided decided) {
            fetchedIndexes.merge(to, decided.decidedIndex(), Math::max);
        }
    }

    @Override
    public void sent(Node node, Envelope envelope) {
        if (envelope.message() instanceof LeaseMessage.LeaderHeartbeat heartbeat) {
            Votes received = votesFor(heartbeat.ballot());
            if (heartbeat.round() == 1) {
                requireReadQuorum(node, heartbeat.ballot(), received);
                received.leads = true;
                received.checkedIndex = heartbeat.decidedIndex();
            }
            requireWriteQuorum(node, heartbeat.ballot(), heartbeat.decidedIndex());
        } else if (envelope.message() instanceof ReplicationMessage.Decide decide) {
            requireWriteQuorum(node, decide.ballot(), decide.decidedIndex());
        }
    }

    private void requireReadQuorum(Node leader, Ballot ballot, Votes received) {
        Host host = leader.host();
        if (host != null && !ballot.isAbove(host.promiseAtStart())) {
            throw new Violation("Reused ballot: " + leader + " leads " + ballot + ", which is from before its restart");
        }
        int needed = cluster.log().configurationOf(ballot).quorums().read();
        if (received.promises.size() + 1 < needed) {
            throw new Violation("Unprepared leader: " + leader + " leads " + ballot + " with the promises of nodes "
                    + received.promises + " and its own, and a read quorum is " + needed);
        }
    }

    private void requireWriteQuorum(Node leader, Ballot ballot, long index) {
        Votes received = votesFor(ballot);
        if (!received.leads || index <= received.checkedIndex) {
            return;
        }
        DurableState own = leader.disk().state();
        int copies = !ballot.isAbove(own.acceptedRound()) && own.acceptedIndex() >= index ? 1 : 0;
        for (long accepted : received.acceptedIndexes.values()) {
            copies += accepted >= index ? 1 : 0;
        }
        int needed = cluster.log().configurationOf(ballot).quorums().write();
        if (copies < needed && index > fetchedIndexes.getOrDefault(leader.pid(), 0L)) {
            throw new Violation("Unacknowledged decision: " + leader + " announces index " + index + " in ballot "
                    + ballot + " with " + copies + " acknowledgements, and a write quorum is " + needed);
        }
        received.checkedIndex = index;
    }

    private Votes votesFor(Ballot ballot) {
        return votes.computeIfAbsent(ballot, first -> new Votes());
    }
}
