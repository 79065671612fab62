package io.omnipaxos.simulation;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.protocol.storage.ForwardingStorage;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.storage.SnapshotWriter;
import io.omnipaxos.storage.Storage;
import java.util.List;

/** Tells of each batch, before and after it is written, and of each read and snapshot. */
final class WatchedStorage extends ForwardingStorage {

    /** Who is told. */
    interface Watcher {
        void writes(WriteBatch batch);

        void wrote(WriteBatch batch, Storage storage);

        /** Entries are about to be read. */
        void reads();

        /** A snapshot of the node's own state is begun, which stands for everything up to an index. */
        void covers(long index, Storage storage);
    }

    private final Storage storage;
    private final Watcher watcher;

    WatchedStorage(Storage storage, Watcher watcher) {
        super(storage);
        this.storage = storage;
        this.watcher = watcher;
    }

    @Override
    public boolean acceptsLowerGrant() {
        return storage.acceptsLowerGrant();
    }

    @Override
    public List<LogEntry> read(long from, long to, long maxBytes) {
        watcher.reads();
        return super.read(from, to, maxBytes);
    }

    @Override
    public void write(WriteBatch batch) {
        watcher.writes(batch);
        super.write(batch);
        watcher.wrote(batch, storage);
    }

    @Override
    public SnapshotWriter beginSnapshot(long index, ClusterConfiguration configuration) {
        watcher.covers(index, storage);
        return super.beginSnapshot(index, configuration);
    }
}
