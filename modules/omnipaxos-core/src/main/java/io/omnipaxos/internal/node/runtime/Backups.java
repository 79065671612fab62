package io.omnipaxos.internal.node.runtime;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.node.apply.SnapshotSource;
import io.omnipaxos.log.LogReader;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.SnapshotException;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Takes backups. A backup is streamed from a stored snapshot, so a slow download holds no state in memory. */
public final class Backups {

    private final String clusterId;
    private final Supplier<LogReader> storage;
    private final NodeView view;
    private final Host host;
    private final Supplier<CompletableFuture<Long>> snapshot;

    /** @param snapshot stores a snapshot and completes with its index */
    Backups(
            String clusterId,
            Supplier<LogReader> storage,
            NodeView view,
            Host host,
            Supplier<CompletableFuture<Long>> snapshot) {
        this.clusterId = clusterId;
        this.storage = storage;
        this.view = view;
        this.host = host;
        this.snapshot = snapshot;
    }

    /**
     * Takes a backup.
     *
     * @param barrier a read barrier; if it fails, the backup has what this node has applied and is marked as possibly stale
     */
    CompletableFuture<Backup> take(CompletableFuture<Long> barrier, LongSupplier appliedIndex) {
        return barrier.handle((index, failure) -> failure != null)
                .thenCompose(stale ->
                        snapshotIncluding(appliedIndex.getAsLong()).thenApply(stored -> backupOf(stored, stale)));
    }

    /** Stores a snapshot that includes an applied index. One that is already being written may end before that index. */
    public CompletableFuture<SnapshotInfo> snapshotIncluding(long index) {
        if (index == 0) {
            return CompletableFuture.failedFuture(
                    new SnapshotException("This node has no state yet; take the backup from another node"));
        }
        return snapshot.get()
                .thenCompose(_ -> storage.get().snapshots().stream()
                        .filter(stored -> stored.index() >= index)
                        .max(Comparator.comparingLong(SnapshotInfo::index))
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> snapshotIncluding(index)));
    }

    private Backup backupOf(SnapshotInfo stored, boolean stale) {
        ClusterIdentity identity = view.clusterIdentity();
        BackupHeader header = new BackupHeader(
                clusterId,
                identity == null ? 0 : identity.id(),
                stored.index(),
                Instant.ofEpochMilli(host.now().wallMillis()),
                stale,
                stored.length(),
                stored.checksum());
        LogReader reader = storage.get();
        return new Backup(header, () -> new SnapshotSource(reader, stored, () -> false));
    }
}
