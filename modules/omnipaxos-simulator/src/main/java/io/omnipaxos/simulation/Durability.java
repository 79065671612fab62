package io.omnipaxos.simulation;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.Membership;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.identity.StoredIdentity;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LeaseMessage.HeartbeatAnswer;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.Message;
import io.omnipaxos.message.ReplicationMessage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks that nothing is sent, counted or applied that a power failure at this instant would lose. This finds a missing wait
 * for the disk without the rare sequence of failures that would turn it into data loss.
 */
final class Durability {

    private final Invariants invariants;

    /** The highest index that each node has had on its disk, by round and pid. */
    private final Map<Ballot, Map<Long, Long>> accepted = new HashMap<>();

    /** By ballot and round: the duration of a grant. */
    private final Map<Ballot, Map<Long, Long>> leaseNanos = new HashMap<>();

    /** The highest index that a write quorum has had on its disks in one round. */
    private long committed;

    Durability(Invariants invariants) {
        this.invariants = invariants;
    }

    /** Observes the state that a starting node finds, which may come from an earlier release. */
    void opened(long pid, DurableState state, ClusterConfiguration initial) {
        committed = Math.max(committed, state.decidedIndex());
        stored(pid, state, initial);
    }

    /** Observes a completed write. */
    void stored(long pid, DurableState state, ClusterConfiguration initial) {
        // A restore or recovery begins a log with a snapshot.
        committed = Math.max(committed, state.compactedIndex());
        Map<Long, Long> indexes = accepted.computeIfAbsent(state.acceptedRound(), round -> new HashMap<>());
        indexes.merge(pid, state.acceptedIndex(), Math::max);
        Membership membership = state.membership();
        ClusterConfiguration members = membership == null ? initial : membership.configuration();
        if (members.id() == state.acceptedRound().configurationId()) {
            long[] sorted = members.nodes().stream()
                    .mapToLong(member -> indexes.getOrDefault(member, 0L))
                    .sorted()
                    .toArray();
            committed =
                    Math.max(committed, sorted[sorted.length - members.quorums().write()]);
        }
    }

    /** Observes the files before and after a write, when the storage relies on all of them. */
    void betweenWrites(long pid, SimulatedDisk disk) {
        List<Path> unsynced = disk.unsyncedFiles();
        if (!unsynced.isEmpty()) {
            invariants.broken("node " + pid + " relies on " + unsynced + " before it is durable");
        }
    }

    /**
     * Observes the next write after the log was read during a write. A simulated read returns at once, but a real one blocks the
     * loop until the sync ends. Only a step for whose write the loop pauses anyway may do that.
     */
    void readDuringWrite(long pid, WriteBatch next) {
        if (!next.changesPromises()) {
            invariants.broken("node " + pid + " has read its log while a write was in progress");
        }
    }

    /** Observes a node that applies a command, or leads under the token of this index. */
    void usesEntry(long pid, long index, DurableState stored) {
        if (index > committed || index > stored.acceptedIndex()) {
            invariants.broken("node " + pid + " acts on index " + index + " before it is durable: a write quorum has "
                    + committed + ", its own disk " + stored.acceptedIndex());
        }
    }

    /** Observes a message, with the durable state of its sender. */
    void sent(Envelope envelope, DurableState stored) {
        if (envelope.message() instanceof LeaderHeartbeat heartbeat) {
            leaseNanos
                    .computeIfAbsent(heartbeat.ballot(), ballot -> new HashMap<>())
                    .put(heartbeat.round(), heartbeat.leaseNanos());
        }
        if (!isBackedByTheDisk(envelope, stored)) {
            invariants.broken(envelope + " is sent before it is durable: the disk has " + stored);
        } else if (decidedIndex(envelope.message()) > committed) {
            invariants.broken(envelope + " announces a decision before it is durable: a write quorum has " + committed);
        }
    }

    private boolean isBackedByTheDisk(Envelope envelope, DurableState stored) {
        long pid = envelope.from();
        Message message = envelope.message();
        return switch (message) {
            case ReplicationMessage.Prepare prepare -> hasPromised(stored, prepare.ballot());
            case ReplicationMessage.Promise promise -> hasPromised(stored, promise.ballot());
            case ReplicationMessage.NotAccepted refusal -> hasPromised(stored, refusal.promise());
            case ReplicationMessage.Accepted acknowledgement ->
                hasAccepted(pid, acknowledgement.ballot(), acknowledgement.acceptedIndex());
            case HeartbeatAnswer answer ->
                hasAccepted(pid, answer.ballot(), answer.acceptedIndex())
                        && (!answer.granted() || hasGranted(stored, answer));
            case LearningMessage.Fetch fetch -> fetch.nextIndex() - 1 <= stored.acceptedIndex();
            case LearningMessage.IntroductionAnswer answer ->
                !answer.asked().equals(answer.known())
                        || knows(stored.membership(), answer.known())
                        || hasJoinedSince(envelope, stored.membership());
            default -> true;
        };
    }

    /**
     * A node that joins a cluster replaces the storages that it knew with those that the cluster knows. If one write covers both
     * a confirmation and the join, the disk never shows the confirmation. Separate writes and a slow link lead to the same
     * state, because the message carries the origin from before the join.
     */
    private static boolean hasJoinedSince(Envelope envelope, @Nullable Membership stored) {
        return envelope.origin() < 0
                && stored != null
                && StoredIdentity.of(stored).identity() != null;
    }

    private static boolean knows(@Nullable Membership membership, UUID storage) {
        return membership != null
                && (membership.identities().containsValue(storage)
                        || membership.configuration().storages().containsValue(storage));
    }

    private static boolean hasPromised(DurableState stored, Ballot ballot) {
        return !ballot.isAbove(stored.promise());
    }

    private boolean hasGranted(DurableState stored, HeartbeatAnswer answer) {
        long asked = leaseNanos.getOrDefault(answer.ballot(), Map.of()).getOrDefault(answer.round(), 0L);
        return hasPromised(stored, answer.ballot()) && stored.largestGrantNanos() >= asked;
    }

    private boolean hasAccepted(long pid, Ballot round, long index) {
        return index <= accepted.getOrDefault(round, Map.of()).getOrDefault(pid, 0L);
    }

    private static long decidedIndex(Message message) {
        return switch (message) {
            case LeaderHeartbeat heartbeat -> heartbeat.decidedIndex();
            case ReplicationMessage.AcceptDecide accept -> accept.decidedIndex();
            case ReplicationMessage.Decide decide -> decide.decidedIndex();
            case ReplicationMessage.ReadIndexAnswer answer -> answer.index();
            default -> 0;
        };
    }
}
