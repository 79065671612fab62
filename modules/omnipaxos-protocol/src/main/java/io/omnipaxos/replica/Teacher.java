package io.omnipaxos.replica;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.internal.protocol.replication.ReplicaLog;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.message.LearningMessage;
import io.omnipaxos.message.LearningMessage.Decided;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.message.LearningMessage.SnapshotPiece;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers who fetches what is decided: with the next piece of the log, or of a snapshot where the log is compacted. */
final class Teacher {

    private final ReplicaLog log;
    private final LogReader stored;
    private final int maxMessageBytes;

    Teacher(ReplicaLog log, LogReader stored, int maxMessageBytes) {
        this.log = log;
        this.stored = stored;
        this.maxMessageBytes = maxMessageBytes;
    }

    /**
     * The next piece.
     *
     * @param leader the ballot of the leader as far as this node knows, {@link Ballot#NONE} if none
     * @return null while the snapshot that the log begins with is still being stored here; the other node asks again
     */
    @Nullable
    LearningMessage answer(Fetch fetch, Ballot leader) {
        long next = Math.max(1, fetch.nextIndex());
        long decided = log.decidedIndex();
        if (next > decided) {
            return new Decided(next, List.of(), decided, leader);
        }
        if (next > log.compactedIndex()) {
            return new Decided(next, log.read(next, decided, maxMessageBytes), decided, leader);
        }
        SnapshotInfo snapshot = snapshotFor(fetch);
        if (snapshot == null) {
            return null;
        }
        long offset = isBegun(snapshot, fetch) ? fetch.snapshotOffset() : 0;
        byte[] bytes = stored.readSnapshot(snapshot.index(), offset, maxMessageBytes);
        return new SnapshotPiece(snapshot, offset, bytes, leader);
    }

    /** The one that is being sent as long as it is there, otherwise the newest, if that is stored already. */
    private @Nullable SnapshotInfo snapshotFor(Fetch fetch) {
        List<SnapshotInfo> snapshots = stored.snapshots();
        for (SnapshotInfo snapshot : snapshots) {
            if (isBegun(snapshot, fetch)) {
                return snapshot;
            }
        }
        SnapshotInfo newest = snapshots.isEmpty() ? null : snapshots.getLast();
        // A received snapshot is in force as soon as its last piece has arrived, and is stored after this step.
        return newest == null || newest.index() < log.compactedIndex() ? null : newest;
    }

    private static boolean isBegun(SnapshotInfo snapshot, Fetch fetch) {
        return snapshot.index() == fetch.snapshotIndex()
                && fetch.snapshotOffset() > 0
                && fetch.snapshotOffset() < snapshot.length();
    }
}
