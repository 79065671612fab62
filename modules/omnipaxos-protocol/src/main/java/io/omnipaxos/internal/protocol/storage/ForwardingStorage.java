package io.omnipaxos.internal.protocol.storage;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.DurableState;
import io.omnipaxos.effect.SnapshotPart;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.checks.StorageChecks;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.SnapshotInfo;
import io.omnipaxos.storage.SnapshotWriter;
import io.omnipaxos.storage.Storage;
import java.util.List;
import java.util.UUID;

/**
 * Delegates to another storage, except for what is overridden. {@link #acceptsLowerGrant} is not delegated, because a subclass
 * may validate or copy batches itself.
 */
public abstract class ForwardingStorage implements Storage {

    private final Storage storage;

    /** @param storage what everything is passed to; closed by this */
    protected ForwardingStorage(Storage storage) {
        this.storage = storage;
    }

    @Override
    public DurableState state() {
        return storage.state();
    }

    @Override
    public UUID identity() {
        return storage.identity();
    }

    @Override
    public void write(WriteBatch batch) {
        storage.write(batch);
    }

    @Override
    public void write(SnapshotPart part) {
        storage.write(part);
    }

    @Override
    public SnapshotWriter beginSnapshot(long index, ClusterConfiguration configuration) {
        return storage.beginSnapshot(index, configuration);
    }

    @Override
    public List<LogEntry> read(long from, long to, long maxBytes) {
        return storage.read(from, to, maxBytes);
    }

    @Override
    public List<SnapshotInfo> snapshots() {
        return storage.snapshots();
    }

    @Override
    public byte[] readSnapshot(long index, long offset, int maxBytes) {
        return storage.readSnapshot(index, offset, maxBytes);
    }

    @Override
    public void check() {
        storage.check();
    }

    @Override
    public boolean allowsCheckDuringWrite() {
        return StorageChecks.isInheritedFrom(ForwardingStorage.class, this) && storage.allowsCheckDuringWrite();
    }

    @Override
    public void condemn(String reason) {
        storage.condemn(reason);
    }

    @Override
    public void close() {
        storage.close();
    }
}
