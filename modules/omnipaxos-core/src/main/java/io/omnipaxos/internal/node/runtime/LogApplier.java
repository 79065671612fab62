package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.storage.SnapshotWriter;
import java.util.concurrent.CompletableFuture;

/** Passes the committed entries of a {@link Log} to the services, and stores their snapshots. Thread-safe. */
public interface LogApplier {

    long appliedIndex();

    /** Offers the state to the {@link SnapshotTaker} soon, on the applying thread. */
    void offerSnapshotSoon();

    /** Called on the snapshot thread. */
    SnapshotWriter beginSnapshot(long index, ClusterConfiguration configuration);

    /** Called on the snapshot thread once a snapshot up to this index is durable. */
    default void snapshotStored(long index) {}

    LogReader storedSnapshots();

    /** Returns the result of a backup, or an earlier failure if its storage does not respond. */
    default CompletableFuture<Backup> supervise(CompletableFuture<Backup> backup) {
        return backup;
    }

    /** Applies nothing more. */
    void stop(String reason);
}
