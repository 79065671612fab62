package io.omnipaxos.internal.protocol.replication;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.ReplicationMessage.Promise;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log with which a new leader begins: the candidate's own, with everything from an index on replaced.
 *
 * @param firstIndex of the first of {@code entries}
 * @param entries replace the end of the candidate's log
 * @param decidedIndex how much of the result is decided
 */
record Adoption(long firstIndex, List<LogEntry> entries, long decidedIndex) {

    /**
     * Of the logs accepted in the highest round the longest has all that may be decided. Equals keep their own.
     *
     * <p>A node also knows decisions that it fetched, and those may be of a higher ballot than the candidate's. So what a
     * promise says to be decided counts only if the adopted log has those very entries.
     *
     * @param promises of a read quorum without the candidate, each with all that its sender knows to be decided and the
     *     candidate does not
     * @return null if the log would contradict a decision: a higher ballot has decided, and this candidate must not lead
     */
    static @Nullable Adoption of(ReplicaLog log, Collection<Promise> promises) {
        Ballot round = promises.stream().map(Promise::acceptedRound).reduce(log.acceptedRound(), Ballot::max);
        Promise best = null;
        long bestIndex = log.acceptedRound().equals(round) ? log.acceptedIndex() : -1;
        for (Promise promise : promises) {
            if (promise.acceptedRound().equals(round) && promise.acceptedIndex() > bestIndex) {
                best = promise;
                bestIndex = promise.acceptedIndex();
            }
        }
        long firstIndex = best == null ? log.acceptedIndex() + 1 : best.firstIndex();
        List<LogEntry> entries = best == null ? List.of() : best.entries();
        if (log.contradictsDecided(firstIndex, entries)) {
            return null;
        }
        long decided = log.decidedIndex();
        for (Promise promise : promises) {
            if (promise.decidedIndex() > log.decidedIndex()) {
                if (!has(log, firstIndex, entries, promise)) {
                    return null;
                }
                decided = Math.max(decided, promise.decidedIndex());
            }
        }
        return new Adoption(firstIndex, entries, decided);
    }

    /** Whether the log, with its end replaced, has everything that a promise shows to be decided. */
    private static boolean has(ReplicaLog log, long firstIndex, List<LogEntry> entries, Promise promise) {
        List<LogEntry> decided = promise.decidedEntries();
        long replaced = firstIndex - promise.firstIndex();
        int own = Math.clamp(replaced, 0, decided.size());
        int offset = (int) Math.max(0, -replaced);
        int end = offset + decided.size() - own;
        return log.contains(promise.firstIndex(), decided.subList(0, own))
                && end <= entries.size()
                && entries.subList(offset, end).equals(decided.subList(own, decided.size()));
    }
}
